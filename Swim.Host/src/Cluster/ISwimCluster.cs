using System.Net;

namespace Swim.Host;

/// <summary>
/// The application's access to its cluster: the current members, membership events, shared state, cluster
/// events and queries.
/// </summary>
/// <remarks>
/// The interface is thread-safe. Successive reads may see different states, so read <see cref="Snapshot"/>
/// once if several values must be consistent. With <c>AddSwim</c>, the member starts after the other hosted
/// services. Until then, most properties may block for up to ten seconds, and throw
/// <see cref="InvalidOperationException"/> if the member has not started.
/// </remarks>
public interface ISwimCluster
{
    /// <summary>The identity of the local member: its endpoint and generation.</summary>
    /// <remarks>
    /// By default, a member that is wrongly declared Down keeps its identity; with
    /// <see cref="SwimConfig.DownIsFinal"/> it gets a new one. The identity also changes when, for example,
    /// the member rejoins after leaving, or its address changes.
    /// </remarks>
    NodeIdentity Identity { get; }

    /// <summary>The endpoint on which the local member listens.</summary>
    IPEndPoint LocalEndPoint { get; }

    /// <summary>
    /// The local member's connection to the cluster: Idle (alone), Active (knows other members) or Defunct
    /// (left or was declared Down).
    /// </summary>
    ConnectionState ConnectionState { get; }

    /// <inheritdoc cref="SwimNode.IsJoining"/>
    bool IsJoining { get; }

    /// <summary>
    /// The other members that are active (Alive or Suspect), in no particular order. The local member is not
    /// included.
    /// </summary>
    IReadOnlyList<MemberRecord<NodeIdentity>> Members { get; }

    /// <summary>An immutable snapshot of the local member's current view of the cluster.</summary>
    SwimSnapshot<NodeIdentity> Snapshot { get; }

    /// <summary>The local member's packet and probe counters since it started.</summary>
    SwimNodeStatistics Statistics { get; }

    /// <inheritdoc cref="SwimNode.Keys"/>
    ISwimKeys Keys { get; }

    /// <summary>The results of the local member's latest probes, at most 128, oldest first.</summary>
    IReadOnlyList<SwimProbe> RecentProbes { get; }

    /// <summary>
    /// The local member's latest observations that can explain why a member went Down, at most 4,096, oldest
    /// first. Pass them to <see cref="SwimExplanation.Of"/>.
    /// </summary>
    /// <remarks>In a quiet cluster they cover several hours.</remarks>
    IReadOnlyList<SwimEvidence> Evidence { get; }

    /// <summary>
    /// The current problems that an operator must fix, each with advice, oldest first. The list is empty if
    /// there are none.
    /// </summary>
    IReadOnlyList<SwimHint> Hints { get; }

    /// <summary>
    /// Adds a problem of the local member to <see cref="Hints"/>, or removes it. This is for features that
    /// are built on the member, such as jobs.
    /// </summary>
    /// <param name="kind">The kind of the problem.</param>
    /// <param name="subject">Distinguishes hints of the same kind, such as the name of a job.</param>
    /// <param name="text">What is wrong and how to fix it, or null to remove the hint.</param>
    void SetHint(SwimHintKind kind, string subject, string? text);

    /// <inheritdoc cref="SwimNode.WaitUntilActiveAsync"/>
    Task WaitUntilActiveAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SwimNode.WaitWhileJoiningAsync"/>
    Task WaitWhileJoiningAsync(CancellationToken cancellationToken = default);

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

    /// <inheritdoc cref="ISwimControl.ChangeTagsAsync"/>
    Task<IReadOnlyDictionary<string, string>> ChangeTagsAsync(
        IReadOnlyDictionary<string, string> added,
        IReadOnlyCollection<string> deleted,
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
    );

    /// <inheritdoc cref="SwimNode.SetStateAsync(string, ReadOnlyMemory{byte}, CancellationToken)"/>
    Task SetStateAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SwimNode.SetStateAsync(string, ReadOnlyMemory{byte}, TimeSpan, CancellationToken)"/>
    Task SetStateAsync(
        string key,
        ReadOnlyMemory<byte> value,
        TimeSpan lifetime,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SwimNode.RemoveStateAsync"/>
    Task RemoveStateAsync(string key, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SwimNode.TryGetState"/>
    bool TryGetState(string key, out ReadOnlyMemory<byte> value);

    /// <inheritdoc cref="SwimNode.WatchSharedKeyAsync"/>
    IAsyncEnumerable<SwimSharedValue> WatchSharedKeyAsync(
        string key,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SwimNode.WatchSharedPrefixAsync"/>
    IAsyncEnumerable<SwimSharedValue> WatchSharedPrefixAsync(
        string prefix,
        CancellationToken cancellationToken = default
    );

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
