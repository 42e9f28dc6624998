using System.Diagnostics.Metrics;

namespace Swim.Host.Telemetry;

/// <summary>
/// What a node tells of itself, counted for its statistics and measured for its meter. The other parts of the node report
/// here what happens, and know nothing else of counters and instruments.
/// </summary>
internal sealed class NodeTelemetry : IInstanceWatcher<NodeIdentity>, IDisposable
{
    private readonly NodeCounters _counters = new();
    private readonly ProbeLog _probes = new();
    private readonly Instruments _instruments;
    private readonly TimeProvider _clock;
    private long _probeBegan;
    private DateTimeOffset _probeBeganAt;
    private int _pingBytes;

    public NodeTelemetry(IMeterFactory? factory, string? nodeName, TimeProvider clock)
    {
        _instruments = new Instruments(factory, nodeName);
        _clock = clock;
    }

    public SwimNodeStatistics Statistics => _counters.Read();

    /// <summary>The datagrams that were dropped because the queue of the loop was full.</summary>
    public long QueueDrops => _counters.QueueDrops;

    /// <summary>Called on the loop when a probe ended.</summary>
    public Action<SwimProbe>? Probed { get; set; }

    /// <summary>Called on any thread when the machine of a member refused a connection.</summary>
    public Action<NodeIdentity>? ConnectionRefused { get; set; }

    /// <summary>Called on the loop when the system has no route for a datagram to a member, or forbids it.</summary>
    public Action<NodeIdentity>? SendRefused { get; set; }

    /// <summary>The last probes that ended, the latest last.</summary>
    public SwimProbe[] RecentProbes => _probes.Read();

    /// <summary>Begins to report the figures that are read at collection, until this is disposed.</summary>
    public void Observe(
        Func<SwimSnapshot<NodeIdentity>> snapshot,
        Func<int> queueLength,
        Func<int> openStreams
    ) => _instruments.Observe(snapshot, queueLength, openStreams);

    public void Dispose() => _instruments.Dispose();

    /// <summary>A datagram was read from the socket.</summary>
    public void Received(int bytes) => _counters.Received(bytes);

    /// <summary>A datagram was given to the socket.</summary>
    public void Sent(int bytes) => _counters.Sent(bytes);

    /// <summary>A datagram was dropped because the queue of the loop was full.</summary>
    public void Dropped()
    {
        _counters.Dropped();
        _instruments.Dropped();
    }

    public void SendFailed() => _counters.SendFailed();

    public void ReceiveFailed() => _counters.ReceiveFailed();

    /// <summary>The protocol refused a datagram.</summary>
    public void Refused(SwimError reason)
    {
        _counters.Refused(reason);
        _instruments.Refused(reason);
    }

    /// <summary>A connection was refused or closed for a fault of its other end, or a frame was refused.</summary>
    public void StreamRefused(StreamRefusal reason) => _instruments.StreamRefused(reason);

    /// <summary>Bytes were read from a TCP connection, or given to it.</summary>
    public void StreamBytes(int bytes, bool isSent) => _instruments.StreamBytes(bytes, isSent);

    /// <summary>A timer fired that long after it was due.</summary>
    public void Late(TimeSpan lateness) => _instruments.Late(lateness);

    /// <summary>This process begins to run late (R14.4).</summary>
    public void Impaired(HostSign sign) => _instruments.Impaired(sign);

    /// <summary>The core reported a fault when a timer fired.</summary>
    public void TimerFault(SwimError fault) => _counters.TimerFault(fault);

    /// <summary>A slow reader of events lost its queue.</summary>
    public void Resynchronized() => _counters.Resynchronized();

    public void Received(MessageKind kind, int bytes)
    {
        _counters.Received(kind, bytes);
        _instruments.Packet(kind, bytes, isSent: false);
    }

    public void Sent(MessageKind kind, int bytes)
    {
        _counters.Sent(kind, bytes);
        _instruments.Packet(kind, bytes, isSent: true);

        // A probe sends its own first.
        if (kind == MessageKind.Ping && _pingBytes == 0)
        {
            _pingBytes = bytes;
        }
    }

    public void ProbeStarted()
    {
        _probeBegan = _clock.GetTimestamp();
        _probeBeganAt = _clock.GetUtcNow();
        _pingBytes = 0;
    }

    public void ProbeEnded(NodeIdentity target, ProbeResult result)
    {
        TimeSpan? roundTrip = result is ProbeResult.Direct or ProbeResult.Indirect
            ? _clock.GetElapsedTime(_probeBegan)
            : null;
        _counters.ProbeEnded(result);
        _instruments.ProbeEnded(result, roundTrip);

        if (result != ProbeResult.Incomplete)
        {
            var isIndirect = result == ProbeResult.Indirect;
            var probe = new SwimProbe(target, _probeBeganAt, roundTrip, isIndirect, _pingBytes);
            _probes.Add(probe);
            Probed?.Invoke(probe);
        }
    }

    /// <summary>An event of the node.</summary>
    public void Occurred(in SwimEvent<NodeIdentity> occurred)
    {
        if (occurred.IsAboutMember)
        {
            CountSuspicion(occurred);
        }
        else if (occurred.IsAboutLink)
        {
            _instruments.Link(
                occurred.Kind == SwimEventKind.LinkImpaired ? LinkEvent.Impaired : LinkEvent.Restored
            );
        }
        else if (occurred.Kind == SwimEventKind.SelfRefuted)
        {
            _instruments.Refuted();
        }
        else if (LifecycleOf(occurred) is { } lifecycle)
        {
            _instruments.Lifecycle(lifecycle);
        }
    }

    private void CountSuspicion(in SwimEvent<NodeIdentity> occurred)
    {
        var wasSuspect = occurred is { HasBefore: true, Before.Status: MemberStatus.Suspect };
        var isSuspect = occurred is { HasAfter: true, After.Status: MemberStatus.Suspect };

        if (isSuspect)
        {
            _instruments.Suspicion(
                occurred.Cause == ChangeCause.Probe ? SuspicionEvent.Raised : SuspicionEvent.Learned
            );
        }
        else if (wasSuspect && occurred.Kind == SwimEventKind.MemberRefuted)
        {
            _instruments.Suspicion(SuspicionEvent.Refuted);
        }
        else if (wasSuspect && occurred.Cause is ChangeCause.Timer or ChangeCause.Probe)
        {
            _instruments.Suspicion(SuspicionEvent.Expired);
        }
    }

    private static LifecycleEvent? LifecycleOf(in SwimEvent<NodeIdentity> occurred) =>
        occurred.Kind switch
        {
            SwimEventKind.Active => LifecycleEvent.Join,
            SwimEventKind.Rejoined when occurred.Before.Incarnation > 0 =>
                LifecycleEvent.RejoinAfterRefutation,
            SwimEventKind.Rejoined => LifecycleEvent.Rejoin,
            SwimEventKind.AddressConflict => LifecycleEvent.AddressConflict,
            SwimEventKind.Defunct when occurred.Cause == ChangeCause.Leave => LifecycleEvent.Leave,
            SwimEventKind.Defunct => LifecycleEvent.Defunct,
            _ => null,
        };
}
