namespace Swim.Web.RateLimiting;

/// <summary>
/// R27.11: the locks of the keys, one for each shard.
/// <para>
/// A request that needs no message is decided under the lock of its key alone. That lock therefore guards what such a decision uses: the key's
/// <see cref="KnownPermits"/>, its <see cref="PermitCount"/>, and the removal of that count from its table. The extension's lock guards all else.
/// A thread takes a key's lock after the extension's, and never holds those of two shards.
/// </para>
/// </summary>
internal static class KeyLocks
{
    private static readonly Lock[] Locks = [.. Enumerable.Range(0, LimitKey.Shards).Select(_ => new Lock())];

    public static Lock.Scope Enter(LimitKey key) => Locks[key.Shard].EnterScope();
}
