namespace Swim.Host;

/// <summary>Brings the steps of operators to the loop.</summary>
internal sealed class NodeKeys(NodeLoop loop, AssembledMember parts, Func<bool> isOutside) : ISwimKeys
{
    private readonly ClusterKeys _keys = parts.Keys;

    public IReadOnlyList<SwimKeyUse> Uses => _keys.Uses;

    public IReadOnlyList<NodeIdentity> Awaited => _keys.Awaited;

    public IReadOnlyList<NodeIdentity> UnableToSave => _keys.UnableToSave;

    public Task<string> RotateAsync(SwimKey? key = null, CancellationToken cancellationToken = default) =>
        ProposeAsync((key ??= SwimKey.Create()).Id, () => UnlessOutside([key]), cancellationToken);

    public Task<string> InstallAsync(SwimKey? key = null, CancellationToken cancellationToken = default) =>
        ProposeAsync((key ??= SwimKey.Create()).Id, () => _keys.Rotation.Install(key), cancellationToken);

    public Task UseAsync(string keyId, CancellationToken cancellationToken = default) =>
        ProposeAsync(
            keyId,
            () => UnlessOutside(_keys.Rotation.Use(keyId, parts.Member.Snapshot)),
            cancellationToken
        );

    public Task RemoveAsync(string keyId, CancellationToken cancellationToken = default) =>
        ProposeAsync(
            keyId,
            () => UnlessOutside(_keys.Rotation.Remove(keyId, parts.Member.Snapshot)),
            cancellationToken
        );

    /// <summary>A member that is alone takes all steps at once, also if it only has not reached its cluster yet.</summary>
    private IReadOnlyList<SwimKey> UnlessOutside(IReadOnlyList<SwimKey> ring) =>
        isOutside()
            ? throw new InvalidOperationException(
                "No seed has let this member in yet, so other keys would lock it out. Change them at a member of the cluster. If there is none, write them into the file of keys and restart this one."
            )
            : ring;

    /// <summary>Ends when the provider has the keys, as a caller may read a new one there.</summary>
    private async Task<string> ProposeAsync(
        string keyId,
        Func<IReadOnlyList<SwimKey>> ring,
        CancellationToken stop
    )
    {
        var saved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await StateWrites
            .RunAsync(loop, parts, () => _keys.Propose(ring(), saved.SetResult), stop)
            .ConfigureAwait(false);
        await saved.Task.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return keyId;
    }
}
