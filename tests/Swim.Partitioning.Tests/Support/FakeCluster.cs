using System.Net;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Swim.Host;

namespace Swim.Partitioning.Tests.Support;

/// <summary>A member whose others come and go when the test says so. It sends nothing.</summary>
internal sealed class FakeCluster : ISwimCluster
{
    private readonly Channel<WatchedEvent> _events = Channel.CreateUnbounded<WatchedEvent>();
    private readonly AccumulatingRuntime<NodeIdentity> _runtime = new();
    private readonly SwimInstance<NodeIdentity> _instance;

    public FakeCluster(NodeIdentity identity, params IEnumerable<NodeIdentity> others)
    {
        _instance = new SwimInstance<NodeIdentity>(identity, SwimConfig.Lan(), NodeIdentityCodec.Instance, 1);
        Join([.. others]);
    }

    public NodeIdentity Identity => _instance.Identity;

    public SwimSnapshot<NodeIdentity> Snapshot => _instance.Snapshot;

    public void Join(params NodeIdentity[] members) => Apply(members, MemberStatus.Alive);

    public void Lose(params NodeIdentity[] members) => Apply(members, MemberStatus.Down);

    public void Leave()
    {
        _instance.LeaveCluster(_runtime);
        Tell();
    }

    /// <summary>Ends the events, as when a node is disposed.</summary>
    public void End() => _events.Writer.Complete();

    public async IAsyncEnumerable<WatchedEvent> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        await foreach (var watched in _events.Reader.ReadAllAsync(cancellationToken))
        {
            yield return watched;
        }
    }

    private void Apply(NodeIdentity[] members, MemberStatus status)
    {
        var records = members.Select(member => new MemberRecord<NodeIdentity>(member, 0, status, null));
        _instance.ApplyMany(records, disseminate: false, _runtime);
        Tell();
    }

    private void Tell()
    {
        _events.Writer.TryWrite(new WatchedEvent(null, Snapshot));
    }

    // No part of what is tested uses these.
    public IPEndPoint LocalEndPoint => throw new NotSupportedException();

    public ConnectionState ConnectionState => throw new NotSupportedException();

    public IReadOnlyList<MemberRecord<NodeIdentity>> Members => throw new NotSupportedException();

    public SwimNodeStatistics Statistics => throw new NotSupportedException();

    public ISwimKeys Keys => throw new NotSupportedException();

    public IReadOnlyList<SwimProbe> RecentProbes => throw new NotSupportedException();

    public IReadOnlyList<SwimEvidence> Evidence => [];

    public IReadOnlyList<SwimHint> Hints => [];

    public Task WaitUntilActiveAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public Task<bool> BroadcastAsync(
        ReadOnlyMemory<byte> data,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException();

    public MemberMetadata GetMetadata(NodeIdentity member) => throw new NotSupportedException();

    public Task UpdateTagsAsync(
        IReadOnlyDictionary<string, string> tags,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException();

    public Task PublishAsync(
        string name,
        ReadOnlyMemory<byte> payload = default,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException();

    public IAsyncEnumerable<ClusterEvent> SubscribeAsync(
        string? name = null,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException();

    public IAsyncEnumerable<QueryAnswer> QueryAsync(
        string name,
        ReadOnlyMemory<byte> payload = default,
        TimeSpan? timeout = null,
        MemberFilter? filter = null,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException();

    public Task LeaveAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public Task RejoinAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public Task SetStateAsync(
        string key,
        ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException();

    public bool TryGetState(string key, out ReadOnlyMemory<byte> value) => throw new NotSupportedException();
}
