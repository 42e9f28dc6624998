using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Swim.Host;

/// <summary>
/// What a node tells of itself, counted for its statistics and measured for its meter. The other parts of the node report
/// here what happens, on any thread. It costs almost nothing while the meter has no listener.
/// </summary>
internal sealed class NodeTelemetry(IMeterFactory? factory, string? nodeName, TimeProvider clock)
    : IInstanceWatcher<NodeIdentity>,
        IDisposable
{
    private const int MaxRecentProbes = 128;
    private const string DirectionAttribute = "network.io.direction";
    private static readonly MessageKind[] Kinds = Enum.GetValues<MessageKind>();

    private readonly SwimMeter _meter = SwimMeter.Of(factory);
    private readonly KeyValuePair<string, object?>[] _node = nodeName is null
        ? []
        : [new("swim.node.name", nodeName)];
    private readonly long[] _refused = new long[Enum.GetValues<SwimError>().Length];
    private readonly long[] _probes = new long[Enum.GetValues<ProbeResult>().Length];
    private readonly Traffic[] _sent = new Traffic[Kinds.Length];
    private readonly Traffic[] _received = new Traffic[Kinds.Length];
    private readonly Queue<SwimProbe> _recentProbes = new(MaxRecentProbes);
    private Traffic _datagramsSent;
    private Traffic _datagramsReceived;
    private long _queueDrops;
    private long _sendFailures;
    private long _receiveFailures;
    private long _incompleteCycles;
    private long _resynchronized;
    private NodeGauges? _gauges;
    private (long Timestamp, DateTimeOffset Time, int PingBytes) _probe;

    public SwimNodeStatistics Statistics =>
        new(
            _datagramsReceived.Packets,
            _datagramsReceived.Bytes,
            _datagramsSent.Packets,
            _datagramsSent.Bytes,
            QueueDrops,
            Volatile.Read(ref _sendFailures),
            Volatile.Read(ref _receiveFailures),
            Enum.GetValues<SwimError>()
                .Where(reason => _refused[(int)reason] > 0)
                .ToDictionary(reason => reason, reason => Volatile.Read(ref _refused[(int)reason])),
            Volatile.Read(ref _incompleteCycles),
            Volatile.Read(ref _resynchronized),
            Volatile.Read(ref _probes[(int)ProbeResult.Direct]),
            Volatile.Read(ref _probes[(int)ProbeResult.Indirect]),
            Volatile.Read(ref _probes[(int)ProbeResult.Failed]),
            [.. Kinds.Select(CountOf)]
        );

    /// <summary>The datagrams that were dropped because the queue of the loop was full.</summary>
    public long QueueDrops => Volatile.Read(ref _queueDrops);

    /// <summary>Called when a probe ended.</summary>
    public Action<SwimProbe>? Probed { get; set; }

    /// <summary>The last probes that ended, the latest last.</summary>
    public SwimProbe[] RecentProbes()
    {
        lock (_recentProbes)
        {
            return [.. _recentProbes];
        }
    }

    /// <summary>Begins to report the figures that are read at collection, until this is disposed.</summary>
    public void Observe(
        Func<SwimSnapshot<NodeIdentity>> snapshot,
        Func<int> queued,
        Func<int> streams,
        Func<(string Kind, int Count)[]> hints,
        Func<bool> isAdmitted,
        Func<SwimSnapshot<NodeIdentity>, NodeIdentity, bool>? isRemoved = null
    ) => _meter.Add(_gauges = new NodeGauges(_node, snapshot, queued, streams, isRemoved, hints, isAdmitted));

    public void Dispose() => _meter.Remove(_gauges);

    /// <summary>A datagram was read from the socket.</summary>
    public void Received(int bytes) => _datagramsReceived.Add(bytes);

    /// <summary>A datagram was given to the socket.</summary>
    public void Sent(int bytes) => _datagramsSent.Add(bytes);

    public void Dropped()
    {
        Interlocked.Increment(ref _queueDrops);
        _meter.Drops.Add(1, _node);
    }

    public void SendFailed() => Interlocked.Increment(ref _sendFailures);

    public void ReceiveFailed() => Interlocked.Increment(ref _receiveFailures);

    public void Refused(SwimError reason)
    {
        Interlocked.Increment(ref _refused[(int)reason]);
        Count(_meter.Refused, "error.type", reason);
    }

    public void StreamRefused(StreamRefusal reason) => Count(_meter.StreamsRefused, "error.type", reason);

    public void StreamBytes(int bytes, bool isSent) =>
        _meter.StreamBytes.Add(bytes, Tagged(DirectionAttribute, isSent ? "transmit" : "receive"));

    /// <summary>A timer fired that long after it was due.</summary>
    public void Late(TimeSpan lateness) => _meter.Lateness.Record(lateness.TotalSeconds, _node);

    /// <summary>This process begins to run late (R14.4).</summary>
    public void Impaired(HostSign sign) => Count(_meter.Impairments, "swim.host.sign", sign);

    /// <summary>The core reported a fault when a timer fired.</summary>
    public void TimerFault(SwimError fault) =>
        Interlocked.Add(ref _incompleteCycles, fault == SwimError.IncompleteProbeCycle ? 1 : 0);

    /// <summary>A slow reader of events lost its queue.</summary>
    public void Resynchronized() => Interlocked.Increment(ref _resynchronized);

    public void Received(MessageKind kind, int bytes) => CountPacket(_received, kind, bytes, "receive");

    public void Sent(MessageKind kind, int bytes)
    {
        CountPacket(_sent, kind, bytes, "transmit");

        // A probe sends its own first.
        if (kind == MessageKind.Ping && _probe.PingBytes == 0)
        {
            _probe.PingBytes = bytes;
        }
    }

    public void ProbeStarted() => _probe = (clock.GetTimestamp(), clock.GetUtcNow(), 0);

    public void ProbeEnded(NodeIdentity target, ProbeResult result)
    {
        var isIndirect = result == ProbeResult.Indirect;
        TimeSpan? roundTrip =
            isIndirect || result == ProbeResult.Direct ? clock.GetElapsedTime(_probe.Timestamp) : null;
        Interlocked.Increment(ref _probes[(int)result]);
        Count(_meter.Probes, "swim.probe.result", result);

        if (roundTrip is { TotalSeconds: var seconds } && _meter.RoundTrip.Enabled)
        {
            _meter.RoundTrip.Record(seconds, Tagged("swim.probe.result", AttributeValues.Of(result)));
        }

        if (result != ProbeResult.Incomplete)
        {
            Keep(new SwimProbe(target, _probe.Time, roundTrip, isIndirect, _probe.PingBytes));
        }
    }

    /// <summary>An event of the node.</summary>
    public void Occurred(in SwimEvent<NodeIdentity> occurred)
    {
        if (occurred.IsAboutMember)
        {
            Count(_meter.Suspicions, "swim.suspicion.event", SuspicionOf(occurred));
        }
        else if (occurred.IsAboutLink)
        {
            var change = occurred.Kind == SwimEventKind.LinkImpaired ? "impaired" : "restored";
            Count(_meter.Links, "swim.link.event", change);
        }
        else if (occurred.Kind == SwimEventKind.SelfRefuted)
        {
            _meter.Refutations.Add(1, _node);
        }
        else
        {
            Count(_meter.Lifecycle, "swim.lifecycle.event", LifecycleOf(occurred));
        }
    }

    private static string? SuspicionOf(in SwimEvent<NodeIdentity> occurred) =>
        occurred switch
        {
            { HasAfter: true, After.Status: MemberStatus.Suspect, Cause: ChangeCause.Probe } => "raised",
            { HasAfter: true, After.Status: MemberStatus.Suspect } => "learned",
            not { HasBefore: true, Before.Status: MemberStatus.Suspect } => null,
            { Kind: SwimEventKind.MemberRefuted } => "refuted",
            { Cause: ChangeCause.Timer or ChangeCause.Probe or ChangeCause.ClosedPort } => "expired",
            _ => null,
        };

    private static string? LifecycleOf(in SwimEvent<NodeIdentity> occurred) =>
        occurred.Kind switch
        {
            SwimEventKind.Active => "join",
            // Others did not hear the refutation in time, or follow foca's rules, where a Down is final (R12.1, R19.3).
            SwimEventKind.Rejoined when occurred.Before.Incarnation > 0 => "rejoin_after_refutation",
            SwimEventKind.Rejoined => "rejoin",
            SwimEventKind.AddressConflict => "address_conflict",
            SwimEventKind.Defunct => occurred.Cause == ChangeCause.Leave ? "leave" : "defunct",
            _ => null,
        };

    private void Keep(SwimProbe probe)
    {
        lock (_recentProbes)
        {
            if (_recentProbes.Count == MaxRecentProbes)
            {
                _recentProbes.Dequeue();
            }

            _recentProbes.Enqueue(probe);
        }

        Probed?.Invoke(probe);
    }

    private void CountPacket(Traffic[] traffic, MessageKind kind, int bytes, string direction)
    {
        traffic[(int)kind].Add(bytes);

        if (_meter.Packets.Enabled || _meter.Bytes.Enabled)
        {
            var tags = Tagged("swim.message.kind", AttributeValues.Of(kind));
            tags.Add(DirectionAttribute, direction);
            _meter.Packets.Add(1, tags);
            _meter.Bytes.Add(bytes, tags);
        }
    }

    private void Count<T>(Counter<long> counter, string attribute, T value)
        where T : struct, Enum =>
        Count(counter, attribute, counter.Enabled ? AttributeValues.Of(value) : null);

    private void Count(Counter<long> counter, string attribute, string? value)
    {
        if (value is not null && counter.Enabled)
        {
            counter.Add(1, Tagged(attribute, value));
        }
    }

    private TagList Tagged(string attribute, string value) => new(_node) { { attribute, value } };

    private SwimMessageCount CountOf(MessageKind kind, int at) =>
        new(kind, _sent[at].Packets, _sent[at].Bytes, _received[at].Packets, _received[at].Bytes);

    private struct Traffic
    {
        private long _packets;
        private long _bytes;

        public long Packets => Volatile.Read(ref _packets);

        public long Bytes => Volatile.Read(ref _bytes);

        public void Add(int bytes)
        {
            Interlocked.Increment(ref _packets);
            Interlocked.Add(ref _bytes, bytes);
        }
    }
}
