namespace Swim.Host;

/// <summary>Opens a connection by exchanging greetings, and resumes its channel behind the last record that has arrived (R20.2, R20.3).</summary>
internal sealed class Handshakes(Messenger messenger, MessengerState state)
{
    private long _warnOfLimitAt;

    /// <summary>Handles an incoming connection and its first frame. If the greeting is refused, the socket is closed at once.</summary>
    public ChannelConnection Accept(IChannelSocket socket, ReadOnlySpan<byte> firstFrame)
    {
        var connection = new ChannelConnection(isOwn: false, state.Now) { Socket = socket };

        if (TryWelcome(connection, firstFrame))
        {
            messenger.Connections.TrackUnproved(connection);
        }

        return connection;
    }

    /// <summary>Sends the greeting, once the socket that <see cref="IMessengerEffects.Connect"/> made is connected.</summary>
    public void Connected(ChannelConnection connection)
    {
        if (connection.Stage != ConnectionStage.Closed)
        {
            // While a cluster turns encryption on, some members still send plain packets. A channel is encrypted if both ends have keys.
            var peer = connection.Channel!.Peer;
            var isEncrypted =
                state.Own!.Credentials.Sending is not null || (peer.HasKeys && state.Keys.Count > 0);
            connection.Key = isEncrypted ? state.Keys[0] : null;
            SendGreeting(connection, peer.Identity);
        }
    }

    /// <summary>Answers the greeting of a process that has connected, or else closes the connection.</summary>
    public bool TryWelcome(ChannelConnection connection, ReadOnlySpan<byte> frame)
    {
        if (
            state.IsClosed
            || state.Own is null
            || ChannelGreeting.Read(frame) is not { } greeting
            || !IsWelcome(greeting)
        )
        {
            state.Telemetry.Refused(ChannelRefusal.Greeting);
            messenger.Connections.Close(connection);
            return false;
        }

        // R20.14: TCP is refused while datagrams are preferred and in use, because the other end may not know that a TCP connection would hang.
        if (
            !connection.UsesDatagrams
            && state.Peers.Find(greeting.From)
                is { AvoidsTcp: true, Channel: { IsConnected: true, Connection.UsesDatagrams: true } }
        )
        {
            messenger.Connections.Close(connection);
            return false;
        }

        connection.Key = state.Keys.FirstOrDefault(key => key.Number == greeting.Key);
        SendGreeting(connection, greeting.From);
        OnGreeting(connection, greeting);
        return true;
    }

    /// <summary>Handles the answer to this end's greeting. Returns false if the answer is not from the expected process, or names another key.</summary>
    public bool TryAcceptAnswer(ChannelConnection connection, ReadOnlySpan<byte> frame)
    {
        var own = connection.OwnGreeting;

        if (
            ChannelGreeting.Read(frame) is not { } answer
            || !IsWelcome(answer)
            || answer.From != own.To
            || answer.Key != own.Key
        )
        {
            return false;
        }

        if (connection.Channel!.Dials.Trial == connection && !messenger.Dialer.TryPromote(connection))
        {
            // The result is true, because the other end has broken no rule.
            messenger.Connections.Close(connection);
            return true;
        }

        OnGreeting(connection, answer);
        SendResume(connection);
        return true;
    }

    /// <summary>Handles the Resume record of the other end, and opens the connection. Returns false if the caller must close the connection.</summary>
    public bool TryResume(ChannelConnection connection, ReadOnlySpan<byte> frame)
    {
        var isWhole = ChannelRecords.TryRead(ref frame, out var kind, out var body);
        var reader = new FieldReader(body);
        var epoch = reader.ReadNumber<ulong>();
        var knownEpoch = reader.ReadNumber<ulong>();
        var received = reader.ReadNumber<ulong>();

        if (!isWhole || kind != RecordKind.Resume || reader.HasFailed || epoch == 0 || !frame.IsEmpty)
        {
            return false;
        }

        if (!connection.IsOwn && !TryAdopt(connection, epoch))
        {
            // The result is true, because the other end has broken no rule.
            messenger.Connections.Close(connection);
            return true;
        }

        var channel = connection.Channel!;

        if (epoch < channel.PeerEpoch)
        {
            return false;
        }

        if (epoch > channel.PeerEpoch && channel.PeerEpoch != 0)
        {
            BeginAgain(channel);
        }

        // The count of received records is ignored if it belongs to an earlier epoch, that is, to a channel that this end has forgotten.
        channel.SetPeerEpoch(epoch);

        if (!channel.Outbox.TryAcknowledge(knownEpoch == channel.Epoch ? received : 0))
        {
            return false;
        }

        Open(connection);
        return true;
    }

    private bool IsWelcome(ChannelGreeting greeting) =>
        state.Own!.Credentials.Accepts(greeting.Tag)
        && greeting.To == state.Own.Identity
        && state.Own.Networks.Allows(greeting.From)
        && !greeting.From.HasSameAddress(state.Own.Identity)
        && (
            greeting.Key is { } id
                ? state.Keys.Any(key => key.Number == id)
                : state.Own.Credentials.Sending is null
        );

    private void SendGreeting(ChannelConnection connection, NodeIdentity other)
    {
        var greeting = ChannelGreeting.Create(
            state.Own!.Credentials.Tag,
            connection.Key,
            state.Own.Identity,
            other
        );
        connection.OwnGreeting = greeting;
        connection.SendInHandshake(greeting.ToBytes());
    }

    private static void OnGreeting(ChannelConnection connection, ChannelGreeting greeting)
    {
        connection.Frames.Cipher = connection.Key is { } key
            ? new ChannelCipher(key, connection.OwnGreeting, greeting)
            : null;
        connection.Stage = ConnectionStage.Resuming;
    }

    private static void SendResume(ChannelConnection connection)
    {
        var channel = connection.Channel!;
        connection.SendInHandshake(ChannelRecords.Resume(channel.Epoch, channel.PeerEpoch, channel.Received));
    }

    /// <summary>
    /// Makes an incoming connection the connection of its channel. Returns false if the channel has a better connection, the epoch is outdated, or a
    /// limit is reached.
    /// </summary>
    private bool TryAdopt(ChannelConnection connection, ulong epoch)
    {
        var other = connection.OwnGreeting.To;
        var known = state.Peers.Find(other)?.Channel;

        // If both ends connect at once, TCP wins against datagrams, and otherwise the connection of the older process wins. This end's connection can
        // win only if it was answered, because a firewall may let only the incoming connection through. It also must not have been open before the
        // incoming connection began, because then the other end is reconnecting after losing it. A fixed time limit cannot tell these cases apart,
        // because on a slow link each end would drop its own connection again and again.
        var keepsOwn =
            known?.Connection is { IsOwn: true, Stage: not ConnectionStage.Greeting } own
            && !(own.OpenedAt < connection.CreatedAt)
            && (
                own.UsesDatagrams == connection.UsesDatagrams
                    ? state.Own!.Identity.IsOlderThan(other)
                    : connection.UsesDatagrams
            );

        if (keepsOwn || epoch < known?.PeerEpoch)
        {
            return false;
        }

        // Channels to processes that are no members outlast their connections, so their number is bounded too.
        if (
            known?.Connection is null
            && (
                !messenger.Connections.HasRoomForConnection
                || messenger.Channels.Watched.Count >= 4L * state.Options.MaxConnections
            )
        )
        {
            state.Telemetry.Refused(ChannelRefusal.TooManyConnections);
            WarnOfLimit(other);
            return false;
        }

        var channel = messenger.Channels.ChannelTo(state.Peers.FindOrAdd(other));
        var replaced = channel.Attach(connection);
        connection.Channel = channel;
        messenger.Connections.NoteProved(connection);

        if (replaced is not null)
        {
            messenger.Connections.Close(replaced);
        }

        return true;
    }

    private void WarnOfLimit(NodeIdentity refused)
    {
        if (state.Now >= _warnOfLimitAt)
        {
            _warnOfLimitAt = state.Now + TimeSpan.TicksPerMinute;
            Log.TooManyChannels(state.Logger, refused, state.Options.MaxConnections);
        }
    }

    private void Open(ChannelConnection connection)
    {
        var channel = connection.Channel!;

        if (!connection.IsOwn)
        {
            SendResume(connection);
        }

        connection.Stage = ConnectionStage.Open;
        connection.OpenedAt = state.Now;
        channel.Resume(state.Now);
        channel.Peer.SlowHandshakes =
            state.Now - connection.CreatedAt < ConnectionTable.HeartbeatPeriod
                ? 0
                : channel.Peer.SlowHandshakes;
        messenger.Dialer.NoteCarrier(channel);
        messenger.Channels.Review(channel);
        messenger.Publications.MatchTopics(channel.Peer);
        messenger.Backpressure.AdmitWaiters(channel);
        messenger.Transmissions.RouteWaiting();
        connection.Flush();
    }

    /// <summary>
    /// Restarts a channel that the other end has forgotten. That end cannot tell which records it has received, so no message that may have arrived
    /// is sent again, and both directions are numbered from zero.
    /// </summary>
    private void BeginAgain(PeerChannel channel)
    {
        messenger.Subscriptions.MarkEnd(channel, isFarewell: false);
        messenger.Calls.AbortCalls(channel);
        MessageLosses.DropUncertain(channel);
        channel.Renumber();
        Subscriptions.ForgetStarted(channel);
        messenger.Publications.EndFeeds(channel);
    }
}
