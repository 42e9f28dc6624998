namespace Swim.Host;

/// <summary>Brings the steps of operators to the loop.</summary>
/// <param name="loop">The loop of the member.</param>
/// <param name="parts">The member.</param>
internal sealed class NodeKeys(NodeLoop loop, AssembledMember parts) : ISwimKeys
{
    private readonly ClusterKeys _keys = parts.Keys;

    public IReadOnlyList<SwimKeyUse> Uses => _keys.Uses;

    public IReadOnlyList<NodeIdentity> Awaited => _keys.Awaited;

    public IReadOnlyList<NodeIdentity> UnableToSave => _keys.UnableToSave;

    public Task<string> RotateAsync(SwimKey? key = null, CancellationToken cancellationToken = default) =>
        ProposeWhenJoinedAsync((key ??= SwimKey.Create()).Id, () => [key], cancellationToken);

    public Task<string> InstallAsync(SwimKey? key = null, CancellationToken cancellationToken = default) =>
        ProposeAsync((key ??= SwimKey.Create()).Id, () => _keys.Rotation.Install(key), cancellationToken);

    public Task UseAsync(string keyId, CancellationToken cancellationToken = default) =>
        ProposeWhenJoinedAsync(
            keyId,
            () => _keys.Rotation.Use(keyId, parts.Member.Snapshot),
            cancellationToken
        );

    public Task RemoveAsync(string keyId, CancellationToken cancellationToken = default) =>
        ProposeWhenJoinedAsync(
            keyId,
            () => _keys.Rotation.Remove(keyId, parts.Member.Snapshot),
            cancellationToken
        );

    /// <summary>
    /// A member that is alone takes all steps of a change at once. If it only had not reached its cluster yet, it would drop the key that
    /// it needs to join. So the change waits for the member's admission, unless that depends on an operator.
    /// </summary>
    /// <exception cref="InvalidOperationException">The member is not admitted.</exception>
    private async Task<string> ProposeWhenJoinedAsync(
        string keyId,
        Func<IReadOnlyList<SwimKey>> ring,
        CancellationToken stop
    )
    {
        if (parts.Member.Options.HasKeys)
        {
            var decided = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            loop.Post(() => parts.Admitter.WhenDecided(() => Pool.Complete(decided)));
            await Task.WhenAny(decided.Task, loop.Completion).WaitAsync(stop).ConfigureAwait(false);

            if (parts.Permit is { MayChangeKeys: false, Obstacle: { } obstacle })
            {
                throw new InvalidOperationException(
                    $"The keys cannot change before this member is admitted. {obstacle}"
                );
            }
        }

        await ProposeAsync(keyId, ring, stop).ConfigureAwait(false);

        if (parts.Permit.Admission == Admission.Assumed)
        {
            Log.KeysChangedAlone(parts.Member.Logger);
        }

        return keyId;
    }

    /// <summary>Ends when the provider has the keys, as a caller may read a new one there.</summary>
    private async Task<string> ProposeAsync(
        string keyId,
        Func<IReadOnlyList<SwimKey>> ring,
        CancellationToken stop
    )
    {
        var saved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await StateWrites
            .RunAsync(loop, parts, gate: null, () => _keys.Propose(ring(), () => Pool.Complete(saved)), stop)
            .ConfigureAwait(false);
        await saved.Task.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return keyId;
    }
}
