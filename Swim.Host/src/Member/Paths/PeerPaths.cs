namespace Swim.Host;

/// <summary>What the message channel to a member has observed about TCP.</summary>
internal enum TcpObservation
{
    /// <summary>A connection has opened.</summary>
    Connected,

    /// <summary>An open connection does not advance, or the channel has opened over datagrams.</summary>
    Stuck,

    /// <summary>Only datagrams have passed for a long time.</summary>
    Blocked,
}

/// <summary>
/// Owns what a member knows of its paths to others: whether datagrams pass (R16.8), whether TCP passes (R16.9), and what a closed port proves (R16.10).
/// The <see cref="Carriers"/> choose by that knowledge.
/// <para>
/// Only an answer by datagram shows that datagrams get to a member, because a port can be closed in one direction. A <i>TCP fallback</i> is a packet that
/// usually is a datagram and has come over a stream. A fallback suggests that UDP between the two members is blocked. If UDP works after all, the only cost is
/// duplicate packets.
/// </para>
/// </summary>
internal sealed class PeerPaths : Feature
{
    // The probe periods without a datagram after which UDP seems blocked. A member usually receives two in a period, and at least one in eight (R14.1).
    private const int SilentPeriods = 8;

    // The largest cluster in which new peers are greeted with a Ping over a stream, because each greeting needs a connection. The members of a larger cluster
    // learn of blocked UDP from their probes.
    private const int MaxGreetedMembers = 64;

    // The delay before a frame that was not sent is reported as failed. A feature (part of the member) may then repeat its request at once, so time must pass.
    private static readonly TimeSpan FailureDelay = TimeSpan.FromMilliseconds(1);

    private readonly HostedMember _member;
    private readonly PathTable _table = new();
    private readonly Watchers _watchers;
    private readonly Queue<(NodeIdentity To, StreamPurpose? Over)> _pings = [];
    private readonly HashSet<NodeIdentity> _unsent = [];
    private long? _lastDatagramAt;
    private long? _lastFrameAt;

    public PeerPaths(HostedMember member)
    {
        _member = member;
        Carriers = new(member, _table);
        _watchers = new(member);
        Watch = new(member);
    }

    public SuccessorWatch Watch { get; }

    public Carriers Carriers { get; }

    public Feature[] Features => [this, Carriers, Carriers.Datagrams, _watchers, Watch];

    /// <summary>Whether no datagram has come for a long time. The others may also be gone, or cut off.</summary>
    public bool HearsNoDatagrams => !HeardDatagramShortlyBefore(Now);

    /// <summary>Whether packets came over streams while no datagram came.</summary>
    public bool HearsOnlyStreams => _lastFrameAt is { } last && !HeardDatagramShortlyBefore(last);

    private long Now => _member.Clock.Now;

    /// <summary>Returns false if the peer is known to be reachable only over streams.</summary>
    public bool PassesDatagrams(NodeIdentity other) =>
        _table.Find(other) is not { Dials.Any: false } path || !IsBlocked(path);

    /// <inheritdoc cref="PeerPath.IsTcpRejected"/>
    public bool IsTcpRejected(NodeIdentity other) => _table.Find(other) is { IsTcpRejected: true };

    /// <summary>Records that an address has left a request unanswered, so that its packets are also sent over a stream.</summary>
    public PeerPath NoteUnanswered(NodeIdentity other)
    {
        var path = _table.FindOrAdd(other);
        path.OnUnansweredRequest();
        return path;
    }

    /// <summary>
    /// R16.10: returns whether a closed port can be believed. Where datagrams do not pass, the port of a running member may be reported as closed.
    /// </summary>
    /// <param name="other">The member whose port is checked.</param>
    /// <param name="wasConnected">Whether a TCP connection to that member was open until now, so that its datagrams should have arrived too.</param>
    public bool TrustsClosedPort(NodeIdentity other, bool wasConnected) =>
        _lastDatagramAt is not null
        && !(wasConnected ? HearsNoDatagrams : HearsOnlyStreams)
        && !(_table.Find(other) is { } path && IsBlocked(path));

    public void NoteChannel(NodeIdentity other, TcpObservation observation)
    {
        if (observation == TcpObservation.Connected)
        {
            NoteDial(other, DialEnd.Connected);
            _table.Find(other)?.Dials.Clear();
        }
        else if (observation == TcpObservation.Stuck)
        {
            Carriers.Check(other);
        }

        Carriers.RepeatChoice(other);
    }

    /// <summary>R16.10: records whether a firewall rejects TCP to an address.</summary>
    public void NoteDial(NodeIdentity other, DialEnd end)
    {
        if (end == DialEnd.Rejected)
        {
            _table.FindOrAdd(other).OnDialAnswer(isRejection: true);
        }
        else if (end is DialEnd.Refused or DialEnd.Connected or DialEnd.Closed)
        {
            _table.Find(other)?.OnDialAnswer(isRejection: false);
        }
    }

    /// <summary>R16.9: records that a stream could not be connected, and logs the failure at most once a minute.</summary>
    public void NoteFailure(DialFailure failure)
    {
        var other = failure.Member;
        NoteDial(other, failure.End);

        // The address of an Announce may have no member, so that failure is recorded only if a port check is waiting for it.
        var path = failure.Purpose == StreamPurpose.Announce ? _table.Find(other) : _table.FindOrAdd(other);

        if (failure.End == DialEnd.Refused)
        {
            path?.OnRefusal(Now);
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

        path.Dials.Add(Now);

        if (failure.Purpose != StreamPurpose.Copy && path.TryWarn(Now))
        {
            var advice =
                failure.End == DialEnd.Refused
                    ? "Its process has ended, or a proxy or a firewall refuses the connection."
                    : "If it is up, do firewalls let TCP through to its port?";
            Log.Unreachable(_member.Logger, other, failure.Reason, advice);
        }
    }

    /// <summary>Returns the earliest time at which to send the peer another frame after a failure.</summary>
    public long RetryAt(NodeIdentity other) => Math.Max(Now, _table.Find(other)?.Dials.RetryAt ?? 0);

    public void NoteDatagram() => _lastDatagramAt = Now;

    /// <summary>Records a packet that the instance has accepted. The connection is null for a datagram.</summary>
    public void NotePacket(ReadOnlySpan<byte> packet, StreamConnection? connection)
    {
        if ((connection?.IsOfDatagrams ?? _table.IsEmpty) || SigningCodec.HeaderOf(packet) is not { } header)
        {
            return;
        }

        if (connection is { IsWatch: true })
        {
            Watch.OnAnswer(header.Source, connection);
        }
        else if (
            connection is { IsIncoming: true }
            && header is { Kind: MessageKind.Ping, ProbeNumber: SuccessorWatch.PingNumber }
        )
        {
            _watchers.Add(header.Source, connection);
        }
        else if (connection is not null)
        {
            NoteFrame(header, connection);
        }
        else if (ProvesDatagrams(header.Kind) && _table.Find(header.Source) is { } path)
        {
            path.OnDatagramAnswer(quietUntil: _member.Clock.After(_member.Options.Config.ProbeRtt));
        }
    }

    /// <summary>R16.9: returns whether a frame may open a connection now. If not, the frame of an exchange is reported as failed a moment later.</summary>
    public bool TryDial(NodeIdentity to, StreamPurpose purpose)
    {
        // A watch has its own connection, which says nothing about the streams of other frames.
        var path = purpose == StreamPurpose.Watch ? null : _table.Find(to);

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

    public override void Occurred(in SwimEvent<NodeIdentity> occurred, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (occurred.Kind is SwimEventKind.MemberUp or SwimEventKind.MemberRefuted)
        {
            _table.Find(occurred.Identity)?.Dials.Clear();
        }

        // Greet the peer over a stream, because it would otherwise send its gossip and answers in vain until one of the two members probes the other.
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
            // A greeting is needless if the peer has fallen back to TCP meanwhile, and a Ping by datagram is needless if the peer has answered a datagram.
            var hasFallenBack = _table.Find(ping.To) is { TcpFallbacks: > 0 };
            var isNeeded = ping.Over is null ? hasFallenBack : !hasFallenBack && HearsOnlyStreams;

            if (isNeeded && _member.IsActive(ping.To) && !_member.IsDefunct)
            {
                new PathPacket(_member, ping.To) { Purpose = ping.Over }.Send();
            }
        }

        NodeIdentity[] unsent = [.. _unsent];
        _unsent.Clear();
        Array.ForEach(unsent, Carriers.OnTcpFailed);
    }

    public static bool IsAnswer(MessageKind kind) =>
        kind is MessageKind.Ack or MessageKind.Feed or MessageKind.SyncRecords;

    /// <summary>Returns whether packets of this kind use streams on a healthy network too.</summary>
    private static bool IsExchange(MessageKind kind) =>
        kind
            is MessageKind.SyncDigest
                or MessageKind.SyncRecords
                or MessageKind.SyncReply
                or MessageKind.ItemRequest
                or MessageKind.Items;

    /// <summary>
    /// Returns whether a datagram of this kind proves that UDP reaches its sender. A member that has left sends no Ping, so the replies to its handover count
    /// too, and end a suspicion that a congested link has raised.
    /// </summary>
    private bool ProvesDatagrams(MessageKind kind) =>
        IsAnswer(kind) || (kind == MessageKind.Items && _member.IsDefunct);

    private bool HeardDatagramShortlyBefore(long time) =>
        time - _lastDatagramAt <= SilentPeriods * _member.Options.Config.ProbePeriod.Ticks;

    private bool IsBlocked(PeerPath path) =>
        path.TcpFallbacks >= (HearsOnlyStreams ? 1 : PeerPath.TcpFallbacksOfBlock);

    private void NoteFrame(in PacketHeader<NodeIdentity> header, StreamConnection connection)
    {
        _lastFrameAt = Now;

        // A member that has left gets a TurnUndead in place of an Ack.
        var isCheck =
            header is { Kind: MessageKind.Ping or MessageKind.Ack, ProbeNumber: PeerCarrier.PingNumber }
            || (header.Kind == MessageKind.TurnUndead && !connection.IsIncoming);
        var isFallback = !isCheck && !IsExchange(header.Kind) && _member.IsActive(header.Source);

        if (!connection.IsIncoming)
        {
            Carriers.OnTcpAnswer(header.Source, isConfirmation: isCheck);
        }

        if ((isFallback ? _table.FindOrAdd(header.Source) : _table.Find(header.Source)) is not { } path)
        {
            return;
        }

        if (!connection.IsIncoming)
        {
            path.OnDialAnswer(isRejection: false);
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
