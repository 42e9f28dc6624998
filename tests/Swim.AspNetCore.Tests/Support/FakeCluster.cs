using System.Threading.Channels;

namespace Swim.AspNetCore.Tests.Support;

/// <summary>
/// A member that knows what it is told, without a network: any number of others, and events at any moment.
/// </summary>
internal sealed class FakeCluster(ulong generation = 1) : ISwimCluster
{
    private readonly Channel<WatchedEvent> _published = Channel.CreateUnbounded<WatchedEvent>();
    private readonly AccumulatingRuntime<NodeIdentity> _runtime = new();
    private readonly SwimInstance<NodeIdentity> _instance = new(
        IdentityOf(0, generation),
        SwimConfig.Local(),
        NodeIdentityCodec.Instance,
        randomSeed: 1
    );

    /// <summary>The member of that number, in its first generation unless said otherwise.</summary>
    public static NodeIdentity IdentityOf(int number, ulong generation = 1) =>
        new(
            new IPEndPoint(new IPAddress([10, 1, (byte)(number / 250), (byte)(1 + number % 250)]), 7946),
            generation
        );

    public NodeIdentity Identity => _instance.Identity;

    public IPEndPoint LocalEndPoint { get; init; } = new(IPAddress.Loopback, 7946);

    public ConnectionState ConnectionState => _instance.ConnectionState;

    public IReadOnlyList<MemberRecord<NodeIdentity>> Members => _instance.Members;

    public SwimSnapshot<NodeIdentity> Snapshot => _instance.Snapshot;

    public SwimNodeStatistics Statistics { get; set; } =
        new(0, 0, 0, 0, 0, 0, 0, new Dictionary<SwimError, long>(), 0, 0, 0, 0, 0, []);

    public IReadOnlyList<SwimProbe> RecentProbes { get; set; } = [];

    public IReadOnlyList<SwimEvidence> Evidence { get; set; } = [];

    public IReadOnlyList<SwimHint> Hints { get; set; } = [];

    public ISwimKeys Keys { get; } = new FakeKeys();

    /// <summary>What other members answer when they are asked what they believe.</summary>
    public IReadOnlyList<SwimBeliefs> Beliefs { get; set; } = [];

    /// <summary>How often members were asked.</summary>
    public int Questions { get; private set; }

    public bool IsJoining => false;

    public bool HasLeft { get; private set; }

    /// <summary>The resynchronization with which a reader would begin now.</summary>
    public WatchedEvent Resynchronization => new(null, Snapshot);

    /// <summary>Learns that of a member.</summary>
    /// <returns>The events of it, which no reader of <see cref="WatchAsync"/> gets.</returns>
    public List<WatchedEvent> Learn(NodeIdentity identity, MemberStatus status, ushort incarnation = 0) =>
        Learn([new MemberRecord<NodeIdentity>(identity, incarnation, status, null)]);

    /// <summary>Learns that of many members at once.</summary>
    /// <inheritdoc cref="Learn(NodeIdentity, MemberStatus, ushort)"/>
    public List<WatchedEvent> Learn(IEnumerable<MemberRecord<NodeIdentity>> records)
    {
        _instance.ApplyMany(records, disseminate: false, _runtime);
        return TakeEvents();
    }

    /// <summary>Hears what a member that it knows says of itself, or says it of this one. Those who watch are not told.</summary>
    public void Describe(NodeIdentity member, string? name, params (string Key, string Value)[] tags)
    {
        var metadata = MetadataFormat.Encode(
            name,
            tags.ToDictionary(tag => tag.Key, tag => tag.Value),
            Guid.NewGuid(),
            KeyClaim.None,
            publicKey: default,
            nameof(tags)
        );

        if (member == Identity)
        {
            _instance.SetMetadata(metadata, _runtime);
            return;
        }

        var speaker = new SwimInstance<NodeIdentity>(
            member,
            SwimConfig.Local(),
            NodeIdentityCodec.Instance,
            randomSeed: 1
        );
        var said = new AccumulatingRuntime<NodeIdentity>();
        speaker.ApplyMany([new(Identity, 0, MemberStatus.Alive, null)], disseminate: false, said);
        speaker.SetMetadata(metadata, said);

        while (said.TryTakePacket(out var packet))
        {
            _instance.HandleData(packet.Data.Span, _runtime);
        }
    }

    /// <summary>Stores an operator's removal of a member that is down at its first incarnation.</summary>
    public void Remove(NodeIdentity member) =>
        _instance.SetState(MemberRemovals.KeyOf(member), MemberRemovals.Encode([new(member, 0)]), _runtime);

    /// <summary>The time of all timers that were set until now is over.</summary>
    /// <returns>The events of it, which no reader of <see cref="WatchAsync"/> gets.</returns>
    public List<WatchedEvent> ExpireTimers()
    {
        var due = new List<SwimTimer<NodeIdentity>>();

        while (_runtime.TryTakeTimer(out var scheduled))
        {
            due.Add(scheduled.Timer);
        }

        foreach (var timer in due.Order())
        {
            _instance.HandleTimer(timer, _runtime);
        }

        return TakeEvents();
    }

    /// <summary>Learns that of a member, and gives the events of it to those who watch.</summary>
    public void Publish(NodeIdentity identity, MemberStatus status, ushort incarnation = 0) =>
        Learn(identity, status, incarnation).ForEach(watched => _published.Writer.TryWrite(watched));

    /// <summary>Learns that a member is up, and gives the event of it to those who watch.</summary>
    public void Join(NodeIdentity identity) => Publish(identity, MemberStatus.Alive);

    /// <summary>Gives all that it knows to those who watch.</summary>
    public void Resynchronize() => _published.Writer.TryWrite(Resynchronization);

    public async IAsyncEnumerable<WatchedEvent> WatchAsync(
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        yield return Resynchronization;

        await foreach (var watched in _published.Reader.ReadAllAsync(cancellationToken))
        {
            yield return watched;
        }
    }

    public Task LeaveAsync(CancellationToken cancellationToken = default)
    {
        HasLeft = true;
        return Task.CompletedTask;
    }

    public Task WaitUntilActiveAsync(CancellationToken _) => Task.CompletedTask;

    public Task WaitWhileJoiningAsync(CancellationToken _) => Task.CompletedTask;

    public void SetHint(SwimHintKind kind, string subject, string? text) { }

    public IAsyncEnumerable<ClusterEvent> SubscribeWithGapsAsync(string? name, CancellationToken _) =>
        SubscribeAsync(name, _);

    public Task SetStateAsync(
        string key,
        ReadOnlyMemory<byte> value,
        TimeSpan lifetime,
        CancellationToken _
    ) => throw new NotSupportedException();

    public Task RemoveStateAsync(string key, CancellationToken _) => throw new NotSupportedException();

    public IAsyncEnumerable<SwimSharedValue> WatchSharedKeyAsync(string key, CancellationToken _) =>
        throw new NotSupportedException();

    public IAsyncEnumerable<SwimSharedValue> WatchSharedPrefixAsync(string prefix, CancellationToken _) =>
        throw new NotSupportedException();

    public Task<bool> BroadcastAsync(ReadOnlyMemory<byte> data, CancellationToken _) =>
        Task.FromResult(false);

    public Task RejoinAsync(CancellationToken _) => Task.CompletedTask;

    public MemberMetadata GetMetadata(NodeIdentity member) => Snapshot.GetMetadata(member);

    public Task UpdateTagsAsync(IReadOnlyDictionary<string, string> tags, CancellationToken _) =>
        Task.CompletedTask;

    public Task<IReadOnlyDictionary<string, string>> ChangeTagsAsync(
        IReadOnlyDictionary<string, string> added,
        IReadOnlyCollection<string> deleted,
        CancellationToken _
    ) => Task.FromResult(added);

    public Task PublishAsync(string name, ReadOnlyMemory<byte> payload, CancellationToken _) =>
        Task.CompletedTask;

    public IAsyncEnumerable<ClusterEvent> SubscribeAsync(string? name, CancellationToken _) =>
        AsyncEnumerable.Empty<ClusterEvent>();

    public Task SetStateAsync(string key, ReadOnlyMemory<byte> value, CancellationToken _) =>
        Task.CompletedTask;

    public bool TryGetState(string key, out ReadOnlyMemory<byte> value) =>
        Snapshot.TryGetState(key, out value);

    public IAsyncEnumerable<QueryAnswer> QueryAsync(
        string name,
        ReadOnlyMemory<byte> payload,
        TimeSpan? timeout,
        MemberFilter? filter,
        CancellationToken _
    )
    {
        Questions++;
        return Beliefs
            .Select(beliefs => new QueryAnswer(
                beliefs.Observer,
                BeliefsFormat.Encode(beliefs),
                TimeSpan.FromMilliseconds(1)
            ))
            .ToAsyncEnumerable();
    }

    private List<WatchedEvent> TakeEvents()
    {
        var events = new List<WatchedEvent>();

        while (_runtime.TryTakeEvent(out var occurred))
        {
            events.Add(new WatchedEvent(occurred, Snapshot));
        }

        while (_runtime.TryTakePacket(out _)) { }

        return events;
    }
}
