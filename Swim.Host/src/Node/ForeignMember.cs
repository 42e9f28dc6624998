namespace Swim.Host;

/// <summary>
/// Adapts a cluster that the application has implemented, such as a fake in a test, to a <see cref="MemberContext"/>. Such a cluster has no channels for
/// messages.
/// </summary>
/// <param name="cluster">The cluster, which has started.</param>
/// <param name="ended">Is called when the cluster's stream of events ends.</param>
internal sealed class ForeignMember(ISwimCluster cluster, Action ended) : IContextMember
{
    private volatile bool _hasJoined;

    public SwimNodeOptions? Options => null;

    public DateTimeOffset? LastAnsweredProbe => null;

    public SwimSnapshot<NodeIdentity> Snapshot => cluster.Snapshot;

    public MemberView ReadView()
    {
        var hasJoined = _hasJoined;
        var isJoining = cluster.IsJoining;
        var snapshot = cluster.Snapshot;
        var areOthersGone = cluster.Hints.Any(hint => hint.Kind == SwimHintKind.OthersGone);
        var phase =
            snapshot.ConnectionState == ConnectionState.Defunct ? MemberPhase.Left
            : isJoining ? MemberPhase.Seeking
            : hasJoined ? MemberPhase.Joined
            : MemberPhase.Fetching;
        return new MemberView(phase, snapshot) { Reach = areOthersGone ? Reach.OthersGone : Reach.Normal };
    }

    public void Feed(AttachedExtensions extensions)
    {
        _ = ReportChangesAsync(extensions);
        _ = JoinAsync(extensions);
    }

    public void CheckPortOf(NodeIdentity process) { }

    public void SetHint(SwimHintKind kind, string subject, string? text) =>
        cluster.SetHint(kind, subject, text);

    public async Task SetStateAsync(
        string key,
        ReadOnlyMemory<byte> value,
        Func<ReadOnlyMemory<byte>, bool>? mayReplace
    ) => await cluster.SetStateAsync(key, value).ConfigureAwait(false);

    public void EditMetadata(Action<OwnMetadata> edit) { }

    private async Task ReportChangesAsync(AttachedExtensions extensions)
    {
        try
        {
            await foreach (var watched in cluster.WatchAsync().ConfigureAwait(false))
            {
                extensions.Tell(watched.Event is { } occurred ? [occurred.Identity] : []);
            }
        }
        finally
        {
            ended();
        }
    }

    private async Task JoinAsync(AttachedExtensions extensions)
    {
        await cluster.WaitWhileJoiningAsync().ConfigureAwait(false);
        _hasJoined = true;
        extensions.Tell([]);
    }
}
