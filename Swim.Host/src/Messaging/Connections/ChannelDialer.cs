namespace Swim.Host;

/// <summary>Decides when a channel connects (R20.2), and moves it to datagrams while TCP does not pass (R20.14).</summary>
internal sealed class ChannelDialer(Messenger messenger, MessengerState state)
{
    private const long FirstRedialDelay = 10 * TimeSpan.TicksPerMillisecond;
    private const long MaxRedialDelay = TimeSpan.TicksPerSecond;

    // How long connecting fails before a warning is logged. It is longer than membership needs to notice a crash.
    private const long WarnAfter = 15 * TimeSpan.TicksPerSecond;

    // How long TCP is tried alone, and the least time between two trials of datagrams.
    private const long TcpHeadStart = TimeSpan.TicksPerSecond;

    private const long TcpTrialPeriod = 5 * TimeSpan.TicksPerSecond;

    /// <summary>The connections that are tried beside those of their channels.</summary>
    public int Trials { get; private set; }

    private DatagramPort Port =>
        field ??= new DatagramPort(messenger, state.Effects, state.Clock, state.WakeAt, []);

    /// <summary>A segment has arrived, and its envelope was in order.</summary>
    public void Received(ChannelSegment segment)
    {
        if (state.IsClosed || state.Own is not { HasPort: true })
        {
            return;
        }

        if (Port.Sockets.TryGetValue((segment.Sender, segment.Id), out var socket))
        {
            socket.Take(segment);
        }
        else if (segment.Kind == SegmentKind.Open && !segment.Sender.HasSameAddress(state.Own.Identity))
        {
            var connection = new ChannelConnection(isOwn: false, state.Now);
            socket = new DatagramSocket(Port, connection, state.Own, segment.Sender, segment.Id);
            connection.Socket = socket;
            messenger.Connections.TrackUnproved(connection);
            socket.Take(segment);
        }
    }

    /// <summary>R20.11: no machine refuses a connection of datagrams, so one whose first Open is unanswered counts as failed. It continues.</summary>
    public void Unanswered(ChannelConnection connection)
    {
        if (connection.Channel is { IsConnected: false } channel)
        {
            messenger.Evidence.HandshakeFailed(channel, SocketEnd.Failed);
        }
    }

    public void TickDatagramSockets()
    {
        foreach (var socket in Port.Sockets.Count == 0 ? [] : Port.Sockets.Values.ToList())
        {
            socket.Tick();
        }
    }

    public void DialIfNeeded(PeerChannel channel)
    {
        DialTcpIfNeeded(channel);
        TryOtherCarrier(channel);
    }

    public void CountFailedDial(PeerChannel channel, string reason)
    {
        channel.DialAt =
            state.Now + Math.Min(FirstRedialDelay << Math.Min(channel.FailedDials, 16), MaxRedialDelay);
        channel.WarnAt = channel.FailedDials++ == 0 ? state.Now + WarnAfter : channel.WarnAt;

        if (state.Now >= channel.WarnAt && channel.Peer.Standing == Standing.Active)
        {
            channel.WarnAt = MemberClock.Never;
            Log.ChannelFailed(state.Logger, $"{channel.Peer}", reason);
        }
    }

    /// <summary>
    /// A trial whose greeting is answered becomes the connection of its channel. Returns false if that has one by now which is as good.
    /// </summary>
    public bool TryPromote(ChannelConnection trial)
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
            messenger.Connections.Close(replaced);
        }

        return true;
    }

    /// <summary>A connection has opened.</summary>
    public void NoteCarrier(PeerChannel channel)
    {
        var usesDatagrams = channel.Connection!.UsesDatagrams;

        if (usesDatagrams && !channel.HasUsedDatagrams)
        {
            channel.WarnOfDatagramsAt = state.Now + WarnAfter;
        }

        if (!usesDatagrams && channel.IsTcpBlocked)
        {
            channel.IsTcpBlocked = false;
            state.Effects.NoteTcp(channel.Peer.Identity, isBlocked: false);
        }

        channel.HasUsedDatagrams = usesDatagrams;
        ForgetTrial(channel);
    }

    /// <summary>What is to be tried depends on the channel's connection, which has changed.</summary>
    public void ForgetTrial(PeerChannel channel)
    {
        channel.TrialAt = null;

        if (channel.Trial is { } trial)
        {
            messenger.Connections.Close(trial);
        }
    }

    public void EndTrial(PeerChannel channel)
    {
        channel.Trial = null;
        Trials--;
    }

    private bool WantsConnection(PeerChannel channel) =>
        channel.NeedsConnection || messenger.Evidence.IsClosureUnexplained(channel);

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

        if (state.Now >= channel.DialAt && !messenger.Connections.HasRoomForConnection)
        {
            CountFailedDial(
                channel,
                $"this member has reached MaxConnections ({state.Options.MaxConnections})"
            );
        }

        if (state.Now < channel.DialAt)
        {
            state.WakeAt(channel.DialAt);
            return;
        }

        var connection = new ChannelConnection(isOwn: true, state.Now) { Channel = channel };
        channel.Connection = connection;
        messenger.Connections.Track(connection);
        connection.Socket = state.Effects.Connect(connection, channel.Peer.Identity);
    }

    /// <summary>Tries datagrams beside a dial that has no answer, and TCP beside an open connection of datagrams.</summary>
    private void TryOtherCarrier(PeerChannel channel)
    {
        var triesTcp = channel is { IsConnected: true, Connection.UsesDatagrams: true } && !state.IsStopping;
        var triesDatagrams =
            channel is { Peer.TakesDatagrams: true, Connection: null or { Stage: ConnectionStage.Greeting } }
            && WantsConnection(channel)
            && (channel.Connection is not null || messenger.Connections.HasRoomForConnection);

        if (
            !(triesTcp || triesDatagrams)
            || channel.Trial is not null
            || channel.Peer.Standing != Standing.Active
        )
        {
            return;
        }

        channel.TrialAt ??= channel.HasUsedDatagrams
            ? Math.Max(state.Now, channel.DialAt)
            : state.Now + TcpHeadStart;

        if (state.Now < channel.TrialAt)
        {
            state.WakeAt(channel.TrialAt.Value);
            return;
        }

        var trial = new ChannelConnection(isOwn: true, state.Now) { Channel = channel };
        var peer = channel.Peer.Identity;
        channel.Trial = trial;
        channel.TrialAt = state.Now + (triesTcp ? TcpTrialPeriod : TcpHeadStart);
        Trials++;
        messenger.Connections.Track(trial);
        trial.Socket = triesTcp
            ? state.Effects.Connect(trial, peer)
            : new DatagramSocket(Port, trial, state.Own!, peer, ChannelSegment.DrawNumber());

        if (triesTcp && state.Now >= channel.WarnOfDatagramsAt)
        {
            channel.WarnOfDatagramsAt = MemberClock.Never;
            channel.IsTcpBlocked = true;
            Log.ChannelUsesDatagrams(state.Logger, $"{channel.Peer}");
        }

        if (triesTcp && channel.IsTcpBlocked)
        {
            state.Effects.NoteTcp(peer, isBlocked: true);
        }
    }
}
