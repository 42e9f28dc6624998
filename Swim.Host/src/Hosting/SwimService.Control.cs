namespace Swim.Host;

/// <content>The operations of an operator. Each waits until the member has started.</content>
internal sealed partial class SwimService : ISwimControl
{
    public async Task<IReadOnlyDictionary<string, string>> ChangeTagsAsync(
        IReadOnlyDictionary<string, string> added,
        IReadOnlyCollection<string> deleted,
        CancellationToken cancellationToken = default
    )
    {
        var node = await NodeAsync(cancellationToken).ConfigureAwait(false);
        return await _tags.ChangeAsync(node, added, deleted, cancellationToken).ConfigureAwait(false);
    }

    public async Task<IReadOnlyList<JoinResult>> JoinAsync(
        IReadOnlyList<SeedAddress> seeds,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    )
    {
        var node = await NodeAsync(cancellationToken).ConfigureAwait(false);
        return await node.JoinAsync(seeds, timeout, cancellationToken).ConfigureAwait(false);
    }

    public async Task<NodeIdentity> RemoveMemberAsync(
        string member,
        CancellationToken cancellationToken = default
    )
    {
        var node = await NodeAsync(cancellationToken).ConfigureAwait(false);
        return await node.RemoveMemberAsync(member, cancellationToken).ConfigureAwait(false);
    }
}
