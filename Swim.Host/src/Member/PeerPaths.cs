namespace Swim.Host;

/// <summary>The ways that a packet takes for which the core has chosen a datagram.</summary>
[Flags]
internal enum Carriers
{
    Datagram = 1,
    Stream = 2,
    Both = Datagram | Stream,
}

/// <summary>What the channel to a member has seen of TCP.</summary>
internal enum TcpSign
{
    /// <summary>A connection has opened.</summary>
    Connected,

    /// <summary>An open connection does not advance.</summary>
    Stuck,

    /// <summary>Only datagrams have passed for a long time.</summary>
    Blocked,
}

/// <summary>
/// Owns what a member knows of its paths to others: whether datagrams pass (R16.8), whether streams pass (R16.9), what a closed port proves
/// (R16.10), and whether long packets pass (R16.11).
/// <para>
/// Only an answer by datagram shows that datagrams get to a member, because a port can be closed in one direction. A <i>TCP fallback</i> is a
/// packet that usually is a datagram and has come over a stream. It puts UDP between the two members in doubt. A wrong doubt costs only copies.
/// </para>
/// </summary>
internal sealed class PeerPaths : Feature
{
    // A member whose datagrams get through receives two in a probe period, and at least one in eight (R14.1).
    private const int SilentPeriods = 8;

    // Each greeting takes a connection. The members of a larger cluster learn from their probes.
    private const int MaxGreetedMembers = 64;

    // A feature may repeat its request when it hears of the failure, so time must pass in between.
    private static readonly TimeSpan FailureDelay = TimeSpan.FromMilliseconds(1);

    private readonly HostedMember _member;
    private readonly PathTable _table = new();
    private readonly PortChecks _ports;
    private readonly LongPacketTrials _trials;
    private readonly Queue<(NodeIdentity To, StreamPurpose? Over)> _pings = [];
    private readonly HashSet<NodeIdentity> _unsent = [];
    private long? _lastDatagramAt;
    private long? _lastFrameAt;

    public PeerPaths(HostedMember member)
    {
        _member = member;
        _ports = new(member, this, _table);
        _trials = new(member, _table);
    }

    public Feature[] Features => [this, _ports, _trials];

    /// <summary>Whether no datagram has come for a long time. The others may also be gone, or cut off.</summary>
    public bool HearsNoDatagrams => !HeardDatagramShortlyBefore(Now);

    /// <summary>Whether packets came over streams while no datagram came.</summary>
    public bool HearsOnlyStreams => _lastFrameAt is { } last && !HeardDatagramShortlyBefore(last);

    private long Now => _member.Clock.Now;

    /// <summary>Returns false if that member is known to be reached over streams only.</summary>
    public bool PassesDatagrams(NodeIdentity other) =>
        _table.Find(other) is not { Dials.Any: false } path || !IsBlocked(path);

    /// <inheritdoc cref="PortChecks.CheckEnded"/>
    public void CheckEnded(NodeIdentity other, Action ended) => _ports.CheckEnded(other, ended);

    /// <inheritdoc cref="PortChecks.CheckCrashed"/>
    public void CheckCrashed(NodeIdentity other, long probedAt, Action crashed) =>
        _ports.CheckCrashed(other, probedAt, crashed);

    /// <inheritdoc cref="PortChecks.CheckPort"/>
    public void CheckPort(NodeIdentity other, Action<PortVerdict> judged) => _ports.CheckPort(other, judged);

    /// <inheritdoc cref="PortChecks.CheckVacant"/>
    public void CheckVacant(IReadOnlyList<NodeIdentity> seeds, Action<bool> judged) =>
        _ports.CheckVacant(seeds, judged);

    /// <summary>R16.10: where datagrams do not pass, the port of a running member may be reported as closed.</summary>
    /// <param name="other">The member.</param>
    /// <param name="wasConnected">Whether a TCP connection to it was open until now, so that its datagrams should have come too.</param>
    public bool TrustsClosedPort(NodeIdentity other, bool wasConnected) =>
        _lastDatagramAt is not null
        && !(wasConnected ? HearsNoDatagrams : HearsOnlyStreams)
        && !(_table.Find(other) is { } path && IsBlocked(path));

    public void NoteChannel(NodeIdentity other, TcpSign sign)
    {
        if (sign == TcpSign.Connected)
        {
            _table.Find(other)?.Dials.Clear();
        }
        else if (sign == TcpSign.Stuck)
        {
            _trials.Doubt(other);
        }

        _trials.Remind(other);
    }

    /// <summary>R16.9: a stream could not be connected.</summary>
    public void NoteFailure(DialFailure failure)
    {
        var other = failure.Member;

        // No member may run at the address of an Announce, so that failure is remembered only for a check that waits for it.
        var path = failure.Purpose == StreamPurpose.Announce ? _table.Find(other) : _table.FindOrAdd(other);

        if (failure.IsRefusal)
        {
            path?.OnRefusal(Now);
            _ports.LookAgain();
            _member.Notice(new Finding.SocketFault(EvidenceKind.OwnConnectionRefused, other));
        }

        if (
            path is null
            || failure.Purpose == StreamPurpose.Announce
            || other.Generation < path.Peer.Generation
        )
        {
            return;
        }

        path.OnFailedDial(Now, failure.IsRefusal);

        if (failure.Purpose != StreamPurpose.Copy && path.TryWarn(Now))
        {
            var advice = failure.IsRefusal
                ? "Its process has ended, or a proxy or a firewall refuses the connection."
                : "If it is up, do firewalls let TCP through to its port?";
            Log.Unreachable(_member.Logger, other, failure.Reason, advice);
        }
    }

    /// <summary>When a frame for that member is worth sending again, after one has failed.</summary>
    public long RetryAt(NodeIdentity other) => Math.Max(Now, _table.Find(other)?.Dials.RetryAt ?? 0);

    public void NoteDatagram() => _lastDatagramAt = Now;

    /// <summary>The instance has accepted a packet, which came as a datagram or over that connection.</summary>
    public void NotePacket(ReadOnlySpan<byte> packet, StreamConnection? connection)
    {
        if ((connection is null && _table.IsEmpty) || SigningCodec.HeaderOf(packet) is not { } header)
        {
            return;
        }

        if (connection is not null)
        {
            NoteFrame(header, connection);
        }
        else if (ProvesDatagrams(header.Kind) && _table.Find(header.Source) is { } path)
        {
            path.OnDatagramAnswer(quietUntil: _member.Clock.After(_member.Options.Config.ProbeRtt));
        }
    }

    /// <summary>R16.8: chooses the ways of a packet for which the core has chosen a datagram.</summary>
    public Carriers CarriersOf(NodeIdentity to, ReadOnlySpan<byte> packet)
    {
        var path = _table.Find(to);
        var isDoubted = path is { TcpFallbacks: > 0 } or { IsSilent: true };

        if (
            !(isDoubted || (HearsOnlyStreams && (_member.IsDefunct || _member.IsActive(to))))
            || !_member.CanDoWithoutDatagrams
            || SigningCodec.HeaderOf(packet) is not { Kind: var kind }
        )
        {
            return Carriers.Datagram;
        }

        // An answer returns the way its question came, and a sync takes datagrams only after its stream has failed.
        if (IsAnswer(kind) || kind == MessageKind.SyncDigest)
        {
            return Carriers.Datagram;
        }

        // If a datagram with the leave overtook earlier copies, the receiver would refuse those as packets of a member that is Down.
        return _member.IsDefunct && path is { IsSilent: false } && !PassesDatagrams(to)
            ? Carriers.Stream
            : Carriers.Both;
    }

    /// <summary>R16.9: returns whether a frame may open a connection now. If not, the member hears of its failure in a moment.</summary>
    public bool TryDial(NodeIdentity to, StreamPurpose purpose)
    {
        var path = _table.Find(to);

        if (
            Now >= (path?.Dials.RetryAt ?? 0)
            || purpose is not (StreamPurpose.Exchange or StreamPurpose.Copy)
        )
        {
            path?.OnFrameSent(Now);
            return true;
        }

        if (purpose == StreamPurpose.Exchange && _unsent.Add(to))
        {
            DueAt = Math.Min(DueAt, _member.Clock.After(FailureDelay));
        }

        return false;
    }

    /// <summary>Whether the latest attempt to connect to that member has failed.</summary>
    public bool FailsToDial(NodeIdentity other) => _table.Find(other) is { Dials.Any: true };

    /// <summary>Whether a dial is likely to get no answer, so that a sync should not wait for it.</summary>
    public bool IgnoresDials(NodeIdentity other) =>
        _table.Find(other) is { Dials.Any: true, WasIgnored: true };

    /// <inheritdoc cref="LongPacketTrials.NoteRequest"/>
    public void NoteRequest(NodeIdentity to) => _trials.NoteRequest(to);

    public LongPackets LongPacketsTo(NodeIdentity other) =>
        _table.Find(other)?.LongPackets ?? LongPackets.Pass;

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind is SwimEventKind.MemberUp or SwimEventKind.MemberRefuted)
        {
            _table.Find(occurred.Identity)?.Dials.Clear();
        }

        // The other member would send its gossip and its answers in vain, until one of the two probes the other.
        if (
            occurred.Kind is SwimEventKind.MemberUp or SwimEventKind.MemberRenamed
            && HearsNoDatagrams
            && _member.CanDoWithoutDatagrams
            && snapshot.Members.Count <= MaxGreetedMembers
        )
        {
            Ping(occurred.Identity, StreamPurpose.Copy);
        }
    }

    public override void Tick()
    {
        while (_pings.TryDequeue(out var ping))
        {
            // A greeting is needless if the member has come over a stream meanwhile, and a Ping if it has answered a datagram.
            var hasFallenBack = _table.Find(ping.To) is { TcpFallbacks: > 0 };
            var isNeeded = ping.Over is null ? hasFallenBack : !hasFallenBack && HearsOnlyStreams;

            if (isNeeded && _member.IsActive(ping.To) && !_member.IsDefunct)
            {
                new PathPacket(_member, ping.To) { Purpose = ping.Over }.Send();
            }
        }

        NodeIdentity[] unsent = [.. _unsent];
        _unsent.Clear();
        Array.ForEach(unsent, _member.ReportFailedStream);
    }

    private static bool IsAnswer(MessageKind kind) =>
        kind is MessageKind.Ack or MessageKind.Feed or MessageKind.SyncRecords;

    /// <summary>Whether packets of this kind take streams on a healthy network too.</summary>
    private static bool IsExchange(MessageKind kind) =>
        kind
            is MessageKind.SyncDigest
                or MessageKind.SyncRecords
                or MessageKind.SyncReply
                or MessageKind.ItemRequest
                or MessageKind.Items;

    /// <summary>A member that has left sends no Ping, so the replies to its handover end a doubt that a congested link has raised.</summary>
    private bool ProvesDatagrams(MessageKind kind) =>
        IsAnswer(kind) || (kind == MessageKind.Items && _member.IsDefunct);

    private bool HeardDatagramShortlyBefore(long time) =>
        time - _lastDatagramAt <= SilentPeriods * _member.Options.Config.ProbePeriod.Ticks;

    private bool IsBlocked(PeerPath path) =>
        path.TcpFallbacks >= (HearsOnlyStreams ? 1 : PeerPath.TcpFallbacksOfBlock);

    private void NoteFrame(in PacketHeader<NodeIdentity> header, StreamConnection connection)
    {
        _lastFrameAt = Now;
        var isOfTrial = _trials.TryHandle(header, connection);
        var isFallback = !isOfTrial && !IsExchange(header.Kind) && _member.IsActive(header.Source);

        if ((isFallback ? _table.FindOrAdd(header.Source) : _table.Find(header.Source)) is not { } path)
        {
            return;
        }

        path.OnFrameHeard(Now);
        var hasCounted = isFallback && path.TryCountFallback(Now, _member.Options.Config.ProbeRtt);

        // The answer to this Ping ends a doubt that one lost datagram has raised.
        if (hasCounted && !HearsOnlyStreams)
        {
            Ping(header.Source, over: null);
        }
    }

    private void Ping(NodeIdentity to, StreamPurpose? over)
    {
        _pings.Enqueue((to, over));
        DueAt = 0;
    }
}
