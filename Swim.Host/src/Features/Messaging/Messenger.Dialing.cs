namespace Swim.Host;

/// <content>Decides when a channel connects (R20.2), and moves it to datagrams while TCP does not pass (R20.14).</content>
internal sealed partial class Messenger
{
    private const long FirstRedialDelay = 10 * TimeSpan.TicksPerMillisecond;
    private const long MaxRedialDelay = TimeSpan.TicksPerSecond;

    private const int MaxHandshakeDoublings = 3;

    // How long connecting fails before a warning is logged. It is longer than membership needs to notice a crash.
    private const long WarnAfter = 15 * TimeSpan.TicksPerSecond;

    // How long TCP is tried alone, and the least time between two trials of datagrams.
    private const long TcpHeadStart = TimeSpan.TicksPerSecond;

    private const long TcpTrialPeriod = 5 * TimeSpan.TicksPerSecond;

    private DatagramPort Port => field ??= new DatagramPort(this, effects, _clock, WakeAt, []);

    /// <summary>A segment has arrived, and its envelope was in order.</summary>
    public void Received(ChannelSegment segment)
    {
        if (IsClosed || _own is not { HasPort: true })
        {
            return;
        }

        if (Port.Sockets.TryGetValue((segment.Sender, segment.Id), out var socket))
        {
            socket.Take(segment);
        }
        else if (segment.Kind == SegmentKind.Open && !segment.Sender.HasSameAddress(_own.Identity))
        {
            var connection = new ChannelConnection(isOwn: false, Now);
            socket = new DatagramSocket(Port, connection, _own, segment.Sender, segment.Id);
            connection.Socket = socket;
            TrackUnproved(connection);
            socket.Take(segment);
        }
    }

    /// <summary>R20.11: no machine refuses a connection of datagrams, so one whose first Open is unanswered counts as failed. It continues.</summary>
    public void Unanswered(ChannelConnection connection)
    {
        if (connection.Channel is { IsConnected: false } channel)
        {
            HandshakeFailed(channel, SocketEnd.Failed);
        }
    }

    private void TickDatagramSockets()
    {
        foreach (var socket in Port.Sockets.Count == 0 ? [] : Port.Sockets.Values.ToList())
        {
            socket.Tick();
        }
    }

    private bool WantsConnection(PeerChannel channel) =>
        channel.NeedsConnection || IsClosureUnexplained(channel);

    private void DialIfNeeded(PeerChannel channel)
    {
        DialTcpIfNeeded(channel);
        TryOtherCarrier(channel);
    }

    private void DialTcpIfNeeded(PeerChannel channel)
    {
        // Only members are dialled, so that a stranger cannot have this one connect to a victim.
        if (
            channel.Connection is not null
            || !WantsConnection(channel)
            || channel.Peer.Standing != Standing.Active
        )
        {
            return;
        }

        if (Now >= channel.DialAt && !HasRoomForConnection)
        {
            CountFailedDial(channel, $"this member has reached MaxConnections ({options.MaxConnections})");
        }

        if (Now < channel.DialAt)
        {
            WakeAt(channel.DialAt);
            return;
        }

        var connection = new ChannelConnection(isOwn: true, Now) { Channel = channel };
        channel.Connection = connection;
        Track(connection);
        connection.Socket = effects.Connect(connection, channel.Peer.Identity);
    }

    private void CountFailedDial(PeerChannel channel, string reason)
    {
        channel.DialAt =
            Now + Math.Min(FirstRedialDelay << Math.Min(channel.FailedDials, 16), MaxRedialDelay);
        channel.WarnAt = channel.FailedDials++ == 0 ? Now + WarnAfter : channel.WarnAt;

        if (Now >= channel.WarnAt && channel.Peer.Standing == Standing.Active)
        {
            channel.WarnAt = MemberClock.Never;
            Log.ChannelFailed(logger, $"{channel.Peer}", reason);
        }
    }

    /// <summary>
    /// R20.2: on an overloaded machine each new attempt only adds work, so a handshake that has run out of time gives the next one twice as
    /// long. A dial that has no answer at all keeps the short time, so that it is repeated soon after a partition.
    /// </summary>
    private long HandshakeTimeout(ChannelConnection connection) =>
        SilenceTimeout << Math.Min(GreetedPeer(connection)?.SlowHandshakes ?? 0, MaxHandshakeDoublings);

    private bool CountIfSlow(ChannelConnection connection)
    {
        if (
            connection.Stage == ConnectionStage.Open
            || Now - connection.CreatedAt < SilenceTimeout
            || GreetedPeer(connection) is not { } peer
        )
        {
            return false;
        }

        peer.SlowHandshakes++;
        return true;
    }

    /// <summary>The other end of a connection, once this one has sent it a greeting.</summary>
    private Peer? GreetedPeer(ChannelConnection connection) =>
        connection.OwnGreeting.To == default ? null : _peers.Find(connection.OwnGreeting.To);

    /// <summary>Tries datagrams beside a dial that has no answer, and TCP beside an open connection of datagrams.</summary>
    private void TryOtherCarrier(PeerChannel channel)
    {
        var triesTcp = channel is { IsConnected: true, Connection.UsesDatagrams: true } && !_isStopping;
        var triesDatagrams =
            channel is { Peer.TakesDatagrams: true, Connection: null or { Stage: ConnectionStage.Greeting } }
            && WantsConnection(channel)
            && (channel.Connection is not null || HasRoomForConnection);

        if (
            !(triesTcp || triesDatagrams)
            || channel.Trial is not null
            || channel.Peer.Standing != Standing.Active
        )
        {
            return;
        }

        channel.TrialAt ??= channel.HasUsedDatagrams ? Math.Max(Now, channel.DialAt) : Now + TcpHeadStart;

        if (Now < channel.TrialAt)
        {
            WakeAt(channel.TrialAt.Value);
            return;
        }

        var trial = new ChannelConnection(isOwn: true, Now) { Channel = channel };
        var peer = channel.Peer.Identity;
        channel.Trial = trial;
        channel.TrialAt = Now + (triesTcp ? TcpTrialPeriod : TcpHeadStart);
        _trials++;
        Track(trial);
        trial.Socket = triesTcp
            ? effects.Connect(trial, peer)
            : new DatagramSocket(Port, trial, _own!, peer, ChannelSegment.DrawNumber());

        if (triesTcp && Now >= channel.WarnOfDatagramsAt)
        {
            channel.WarnOfDatagramsAt = MemberClock.Never;
            channel.IsTcpBlocked = true;
            Log.ChannelUsesDatagrams(logger, $"{channel.Peer}");
        }

        if (triesTcp && channel.IsTcpBlocked)
        {
            effects.NoteTcp(peer, isBlocked: true);
        }
    }

    /// <summary>
    /// A trial whose greeting is answered becomes the connection of its channel. Returns false if that has one by now which is as good.
    /// </summary>
    private bool TryPromote(ChannelConnection trial)
    {
        var channel = trial.Channel!;
        var replaced = channel.Connection;

        if (
            replaced is { Stage: not ConnectionStage.Greeting }
            && (trial.UsesDatagrams || !replaced.UsesDatagrams)
        )
        {
            return false;
        }

        EndTrial(channel);
        channel.Connection = trial;

        if (replaced is not null)
        {
            Close(replaced);
        }

        return true;
    }

    /// <summary>A connection has opened.</summary>
    private void NoteCarrier(PeerChannel channel)
    {
        var usesDatagrams = channel.Connection!.UsesDatagrams;

        if (usesDatagrams && !channel.HasUsedDatagrams)
        {
            channel.WarnOfDatagramsAt = Now + WarnAfter;
        }

        if (!usesDatagrams && channel.IsTcpBlocked)
        {
            channel.IsTcpBlocked = false;
            effects.NoteTcp(channel.Peer.Identity, isBlocked: false);
        }

        channel.HasUsedDatagrams = usesDatagrams;
        ForgetTrial(channel);
    }

    /// <summary>What is to be tried depends on the channel's connection, which has changed.</summary>
    private void ForgetTrial(PeerChannel channel)
    {
        channel.TrialAt = null;

        if (channel.Trial is { } trial)
        {
            Close(trial);
        }
    }

    private void EndTrial(PeerChannel channel)
    {
        channel.Trial = null;
        _trials--;
    }
}
