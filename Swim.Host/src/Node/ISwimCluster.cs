using System.Net;

namespace Swim.Host;

/// <summary>
/// A member of a cluster as the service around it sees it: the other members, their changes, and its own operations.
/// </summary>
/// <remarks>Safe for use by any thread. Properties read a snapshot, which is consistent and costs nothing.</remarks>
public interface ISwimCluster
{
    /// <summary>
    /// The identity of this member. It changes when the member is declared Down and rejoins (R5.3).
    /// </summary>
    NodeIdentity Identity { get; }

    /// <summary>The endpoint at which this member listens.</summary>
    IPEndPoint LocalEndPoint { get; }

    /// <summary>Whether this member is Idle, Active or Defunct (R4.1).</summary>
    ConnectionState ConnectionState { get; }

    /// <inheritdoc cref="SwimNode.IsJoining"/>
    bool IsJoining => false;

    /// <summary>The other active members, in no particular order.</summary>
    IReadOnlyList<MemberRecord<NodeIdentity>> Members { get; }

    /// <summary>All that this member knows at this moment.</summary>
    SwimSnapshot<NodeIdentity> Snapshot { get; }

    /// <summary>The figures of this member since it started.</summary>
    SwimNodeStatistics Statistics { get; }

    /// <inheritdoc cref="SwimNode.Keys"/>
    ISwimKeys Keys { get; }

    /// <summary>The last probes that ended, at most 128, the latest last (R7).</summary>
    IReadOnlyList<SwimProbe> RecentProbes { get; }

    /// <summary>
    /// What this member noticed that can explain why others, or itself, went down: at most 4,096 pieces, the latest last. In a
    /// quiet cluster they reach back for hours. <see cref="SwimExplanation"/> makes sense of them.
    /// </summary>
    IReadOnlyList<SwimEvidence> Evidence { get; }

    /// <summary>
    /// The troubles that this member notices now and that a person has to end, each with what to do; the oldest first. Empty
    /// while all is well.
    /// </summary>
    IReadOnlyList<SwimHint> Hints { get; }

    /// <summary>Gives a hint about this member, or withdraws it. For what builds on a member, such as jobs.</summary>
    /// <param name="kind">The trouble.</param>
    /// <param name="subject">Tells hints of one kind apart, as the name of a job does.</param>
    /// <param name="text">What is wrong and what to do; null once it is over.</param>
    void SetHint(SwimHintKind kind, string subject, string? text) { }

    /// <inheritdoc cref="SwimNode.WaitUntilActiveAsync"/>
    Task WaitUntilActiveAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SwimNode.WaitWhileJoiningAsync"/>
    Task WaitWhileJoiningAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;

    /// <inheritdoc cref="SwimNode.WatchAsync"/>
    IAsyncEnumerable<WatchedEvent> WatchAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SwimNode.BroadcastAsync"/>
    Task<bool> BroadcastAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SwimNode.GetMetadata"/>
    MemberMetadata GetMetadata(NodeIdentity member);

    /// <inheritdoc cref="SwimNode.UpdateTagsAsync"/>
    Task UpdateTagsAsync(
        IReadOnlyDictionary<string, string> tags,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SwimNode.PublishAsync"/>
    Task PublishAsync(
        string name,
        ReadOnlyMemory<byte> payload = default,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SwimNode.SubscribeAsync"/>
    IAsyncEnumerable<ClusterEvent> SubscribeAsync(
        string? name = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SwimNode.SubscribeWithGapsAsync"/>
    IAsyncEnumerable<ClusterEvent> SubscribeWithGapsAsync(
        string? name = null,
        CancellationToken cancellationToken = default
    ) => SubscribeAsync(name, cancellationToken);

    /// <inheritdoc cref="SwimNode.SetStateAsync(string, ReadOnlyMemory{byte}, CancellationToken)"/>
    Task SetStateAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SwimNode.SetStateAsync(string, ReadOnlyMemory{byte}, TimeSpan, CancellationToken)"/>
    Task SetStateAsync(
        string key,
        ReadOnlyMemory<byte> value,
        TimeSpan lifetime,
        CancellationToken cancellationToken = default
    ) => Task.FromException(new NotSupportedException($"{GetType()} has no keys with a lifetime."));

    /// <inheritdoc cref="SwimNode.RemoveStateAsync"/>
    Task RemoveStateAsync(string key, CancellationToken cancellationToken = default) =>
        Task.FromException(new NotSupportedException($"{GetType()} cannot remove keys."));

    /// <inheritdoc cref="SwimNode.TryGetState"/>
    bool TryGetState(string key, out ReadOnlyMemory<byte> value);

    /// <inheritdoc cref="SwimNode.QueryAsync"/>
    IAsyncEnumerable<QueryAnswer> QueryAsync(
        string name,
        ReadOnlyMemory<byte> payload = default,
        TimeSpan? timeout = null,
        MemberFilter? filter = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SwimNode.LeaveAsync"/>
    Task LeaveAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SwimNode.RejoinAsync"/>
    Task RejoinAsync(CancellationToken cancellationToken = default);
}
