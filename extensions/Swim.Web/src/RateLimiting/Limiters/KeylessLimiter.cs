using System.Collections.Concurrent;

namespace Swim.Web.RateLimiting;

/// <summary>The limiters without a key that use the counts of one limit.</summary>
internal sealed class KeylessUsers
{
    /// <summary>For each count, the one limiter that uses it as a whole partition.</summary>
    public ConcurrentDictionary<LimitKey, KeylessLimiter> Partitions { get; } = [];

    /// <summary>For each count, the latest limiters that were created outside of partitions. Each list is its own lock.</summary>
    public ConcurrentDictionary<LimitKey, List<KeylessLimiter>> Others { get; } = [];
}

/// <summary>
/// R27.12: a limiter that was created without a key. Such limiters share one count. That is right for a total in each user's chain and for a few
/// pipelines, and is refused where each limiter seems meant for its own user.
/// </summary>
internal sealed class KeylessLimiter : CreatedLimiter
{
    private const int MaxOutsidePartitions = 4;

    // Microsoft's partitioned limiter drops and disposes a partition that has been idle for longer.
    private static readonly TimeSpan DropTime = TimeSpan.FromSeconds(10);

    // An HttpClient replaces its handlers every two minutes, and disposes the old handlers only after a garbage collection.
    private static readonly TimeSpan UnusedTime = TimeSpan.FromMinutes(1);

    // Null for a limiter that a partitioned limiter has created, until its first request shows whether it is in a chain.
    private bool? _isWholePartition;
    private long _usedAt;

    /// <exception cref="InvalidOperationException">Too many limiters outside of partitions have this count.</exception>
    public KeylessLimiter(LimitSource source, LimiterOptions options)
        : base(source, "", options)
    {
        if (Callers.IsPartitionedLimiter())
        {
            return;
        }

        (_isWholePartition, _usedAt) = (false, Source.Driver.ReadTicks());
        var others = Source.Keyless.Others.GetOrAdd(Key, _ => []);

        lock (others)
        {
            others.RemoveAll(other => other.IsDisposed || _usedAt - other._usedAt > UnusedTime.Ticks);
            others.Add(
                others.Count < MaxOutsidePartitions
                    ? this
                    : throw SharedCount($"More than {MaxOutsidePartitions} limiters")
            );
        }
    }

    // The drop of a chain need not dispose its limiters, so a limiter that is idle for so long counts as dropped.
    private bool MayBeDropped => base.IdleDuration > DropTime;

    public override TimeSpan? IdleDuration
    {
        get
        {
            // The chain may be dropped because its other limiters are idle, and then disposes this limiter, which other chains still use.
            var idle = base.IdleDuration;
            IsDropped |= idle > DropTime;
            return idle;
        }
    }

    protected override void Require(int permitCount)
    {
        base.Require(permitCount);
        _usedAt = Source.Driver.ReadTicks();

        if ((_isWholePartition ??= !Callers.IsChain()) && ClaimCount() != this)
        {
            throw SharedCount("Several partitions");
        }
    }

    protected override void Dispose(bool disposing)
    {
        Source.Keyless.Partitions.TryRemove(new(Key, this));
        base.Dispose(disposing);
    }

    private InvalidOperationException SharedCount(string users) =>
        new(
            $"{users} of the rate limit {Source.Limit.Name} were created without a key, so all would share one count. Pass each one's key to the Create method, as in CreateFixedWindowLimiter(key, options). If they should share the count, pass \"\" as the key."
        );

    /// <summary>Returns the partition that has the count, which is this partition unless another is in use.</summary>
    private KeylessLimiter ClaimCount() =>
        Source.Keyless.Partitions.AddOrUpdate(
            Key,
            static (_, own) => own,
            static (_, holder, own) => holder == own || holder.MayBeDropped ? own : holder,
            this
        );
}
