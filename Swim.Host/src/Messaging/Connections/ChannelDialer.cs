namespace Swim.Host;

/// <summary>Decides when a channel connects (R20.2), and uses datagrams while TCP is off, does not pass or loses long packets (R20.14).</summary>
internal sealed class ChannelDialer(Messenger messenger, MessengerState state)
{
    /// <summary>The number of trials. A trial is a second connection that a channel attempts over the other carrier, TCP or datagrams.</summary>
    public int Trials { get; private set; }

    private DatagramPort Port =>
        field ??= new DatagramPort(messenger, state.Effects, state.Clock, state.WakeAt, []);

    /// <summary>Handles a segment, one datagram of a connection, whose envelope has been verified.</summary>
    public void Received(ChannelSegment segment)
    {
        if (state.IsClosed || state.Own is not { HasMessages: true })
        {
            return;
        }

        if (Port.Sockets.TryGetValue((segment.Sender, segment.Id), out var socket))
        {
            socket.OnSegment(segment);
        }
        else if (segment.Kind == SegmentKind.Open)
        {
            var connection = new ChannelConnection(isOwn: false, state.Now);
            socket = new DatagramSocket(Port, connection, state.Own, segment.Sender, segment.Id);
            connection.Socket = socket;
            messenger.Connections.TrackUnproved(connection);
            socket.OnSegment(segment);
        }
    }

    /// <summary>
    /// R20.11: reports a failed handshake for a datagram connection whose first Open is unanswered, because no machine refuses such a connection. The
    /// connection keeps trying.
    /// </summary>
    public void Unanswered(ChannelConnection connection)
    {
        if (connection.Channel is { IsConnected: false } channel)
        {
            messenger.Closures.HandshakeFailed(channel, SocketEnd.Failed);
        }
    }

    public void TickDatagramSockets()
    {
        foreach (var socket in Port.Sockets.Values.ToArray())
        {
            socket.Tick();
        }
    }

    public void DialIfNeeded(PeerChannel channel)
    {
        DialFirstCarrier(channel);

        if (state.Own is { HasTcp: true })
        {
            TryOtherCarrier(channel);
        }
    }

    /// <summary>Records whether to avoid TCP to a member, because the path loses long packets while datagrams pass (R16.11).</summary>
    public void AvoidTcp(NodeIdentity other, bool avoidsTcp)
    {
        if (state.Peers.Find(other) is not { } peer)
        {
            return;
        }

        var hasChanged = peer.AvoidsTcp != avoidsTcp;
        peer.AvoidsTcp = avoidsTcp;

        if (hasChanged && peer.Channel is { } channel)
        {
            ForgetTrial(channel);
            channel.Dials.TryOtherCarrierNow(state.Now);
            messenger.Channels.Review(channel);
        }
    }

    public void CountFailedDial(PeerChannel channel, string reason)
    {
        channel.Dials.Failed(state.Now);

        if (channel.Peer.Standing == Standing.Active && channel.Dials.TryWarnOfFailures(state.Now))
        {
            Log.ChannelFailed(state.Logger, $"{channel.Peer}", reason);
        }
    }

    /// <summary>
    /// Makes a trial whose greeting was answered the connection of its channel. Returns false if the channel by now has a connection that is at least
    /// as good.
    /// </summary>
    public bool TryPromote(ChannelConnection trial)
    {
        var channel = trial.Channel!;
        var replaced = channel.Connection;

        if (
            replaced is { Stage: not ConnectionStage.Greeting }
            && (IsPreferred(replaced) || !IsPreferred(trial))
        )
        {
            return false;
        }

        EndTrial(channel);
        channel.Attach(trial);

        if (replaced is not null)
        {
            messenger.Connections.Close(replaced);
        }

        return true;
    }

    /// <summary>Records whether a newly opened connection uses TCP or datagrams, and ends any trial.</summary>
    public void NoteCarrier(PeerChannel channel)
    {
        channel.Dials.ConnectionOpened(channel.Connection!.UsesDatagrams, state.Now);

        if (state.Own!.HasTcp)
        {
            var observation = channel.Connection.UsesDatagrams
                ? TcpObservation.Stuck
                : TcpObservation.Connected;
            state.Effects.NoteTcp(channel.Peer.Identity, observation);
        }

        ForgetTrial(channel);
    }

    /// <summary>Cancels the planned or running trial of a channel, because the right trial depends on the channel's connection, which has changed.</summary>
    public void ForgetTrial(PeerChannel channel)
    {
        channel.Dials.ForgetPlannedTrial();

        if (channel.Dials.Trial is { } trial)
        {
            messenger.Connections.Close(trial);
        }
    }

    public void EndTrial(PeerChannel channel)
    {
        channel.Dials.EndTrial();
        Trials--;
    }

    private static bool IsPreferred(ChannelConnection connection) =>
        connection.UsesDatagrams == connection.Channel!.Peer.AvoidsTcp;

    private bool WantsConnection(PeerChannel channel) =>
        channel.NeedsConnection || messenger.Closures.IsClosureUnexplained(channel);

    private void DialFirstCarrier(PeerChannel channel)
    {
        // Only active members and those that were connected until now are dialled, so that a stranger cannot make this member connect to a victim.
        var mayDial =
            channel.Peer.Standing == Standing.Active
            || messenger.Closures.AwaitsVerdictUntil(channel) is not null;

        if (channel.Connection is not null || !WantsConnection(channel) || !mayDial)
        {
            return;
        }

        if (state.Now >= channel.Dials.DialAt && !messenger.Connections.HasRoomForConnection)
        {
            CountFailedDial(
                channel,
                $"this member has reached MaxConnections ({state.Options.MaxConnections})"
            );
        }

        if (state.Now < channel.Dials.DialAt)
        {
            state.WakeAt(channel.Dials.DialAt);
            return;
        }

        var connection = new ChannelConnection(isOwn: true, state.Now) { Channel = channel };
        channel.Attach(connection);
        messenger.Connections.Track(connection);
        Connect(connection, overTcp: state.Own!.HasTcp);
    }

    private void Connect(ChannelConnection connection, bool overTcp)
    {
        var peer = connection.Channel!.Peer.Identity;
        connection.Socket = overTcp
            ? state.Effects.Connect(connection, peer)
            : new DatagramSocket(Port, connection, state.Own!, peer, ChannelSegment.DrawNumber());
    }

    /// <summary>
    /// Begins a trial if one is due: of datagrams while a TCP dial has no answer, or of the preferred carrier while the open connection uses the
    /// other carrier.
    /// </summary>
    private void TryOtherCarrier(PeerChannel channel)
    {
        var hasWorseCarrier = channel.IsConnected && !IsPreferred(channel.Connection!);
        var triesTcp = hasWorseCarrier && !channel.Peer.AvoidsTcp && !state.IsStopping;
        var triesDatagrams =
            (
                channel.Connection is null or { Stage: ConnectionStage.Greeting }
                || (hasWorseCarrier && channel.Peer.AvoidsTcp)
            )
            && WantsConnection(channel)
            && (channel.Connection is not null || messenger.Connections.HasRoomForConnection);

        if (
            !(triesTcp || triesDatagrams)
            || channel.Dials.Trial is not null
            || channel.Peer.Standing != Standing.Active
        )
        {
            return;
        }

        var trialAt = channel.Dials.PlanTrial(state.Now);

        if (state.Now < trialAt)
        {
            state.WakeAt(trialAt);
            return;
        }

        var trial = new ChannelConnection(isOwn: true, state.Now) { Channel = channel };
        channel.Dials.BeginTrial(trial, triesTcp, state.Now);
        Trials++;
        messenger.Connections.Track(trial);
        Connect(trial, triesTcp);

        if (triesTcp && channel.Dials.TryWarnOfDatagrams(state.Now))
        {
            Log.ChannelUsesDatagrams(state.Logger, $"{channel.Peer}");
        }

        if (triesTcp && channel.Dials.IsTcpBlocked)
        {
            state.Effects.NoteTcp(channel.Peer.Identity, TcpObservation.Blocked);
        }
    }
}
