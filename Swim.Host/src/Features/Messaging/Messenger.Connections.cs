namespace Swim.Host;

/// <content>Accepts, resumes and closes the connections of channels (R20.2, R20.3).</content>
internal sealed partial class Messenger
{
    private const long HeartbeatPeriod = TimeSpan.TicksPerSecond;

    // For the handshake, and for an open connection from which nothing arrives.
    private const long SilenceTimeout = 5 * TimeSpan.TicksPerSecond;

    private const long IdleTimeout = TimeSpan.TicksPerMinute;

    // The connections of processes that have not proved themselves yet. A further one displaces the oldest.
    private const int MaxHandshakes = 128;

    private readonly HashSet<ChannelConnection> _connections = [];
    private readonly List<ChannelConnection> _unproved = [];
    private long _heartbeatAt;
    private long _warnOfLimitAt;
    private int _trials;

    public int ConnectionCount => _connections.Count - _trials;

    private IReadOnlyList<SwimKey> Keys => _own!.Credentials.Keys.Accepted;

    private bool HasRoomForConnection => ConnectionCount - _unproved.Count < options.MaxConnections;

    /// <summary>Another process connected, and sent this first frame. If it is refused, the socket is closed at once.</summary>
    public ChannelConnection Accept(IChannelSocket socket, ReadOnlySpan<byte> firstFrame)
    {
        var connection = new ChannelConnection(isOwn: false, Now) { Socket = socket };

        if (TryWelcome(connection, firstFrame))
        {
            TrackUnproved(connection);
        }

        return connection;
    }

    /// <summary>The socket that <see cref="IMessengerEffects.Connect"/> made is connected.</summary>
    public void Connected(ChannelConnection connection)
    {
        if (connection.Stage != ConnectionStage.Closed)
        {
            // While a cluster turns encryption on, some members still send plain packets. A channel is encrypted if both have keys.
            var peer = connection.Channel!.Peer;
            var isEncrypted = _own!.Credentials.Sending is not null || (peer.HasKeys && Keys.Count > 0);
            connection.Key = isEncrypted ? Keys[0] : null;
            SendGreeting(connection, peer.Identity);
        }
    }

    /// <summary>Closes connections. Their channels connect again, and lose nothing.</summary>
    public void CloseConnections(Func<ChannelConnection, bool> which)
    {
        foreach (var connection in _connections.Where(which).ToList())
        {
            Close(connection);
        }
    }

    private void TrackUnproved(ChannelConnection connection)
    {
        if (_unproved.Count >= MaxHandshakes)
        {
            telemetry.Refused(ChannelRefusal.TooManyConnections);
            Close(_unproved[0]);
        }

        _unproved.Add(connection);
        Track(connection);
    }

    /// <summary>Answers the greeting of a process that has connected, or else closes the connection.</summary>
    private bool TryWelcome(ChannelConnection connection, ReadOnlySpan<byte> frame)
    {
        if (
            IsClosed
            || _own is null
            || ChannelGreeting.Read(frame) is not { } greeting
            || !IsWelcome(greeting)
        )
        {
            telemetry.Refused(ChannelRefusal.Greeting);
            Close(connection);
            return false;
        }

        connection.Key = Keys.FirstOrDefault(key => key.Number == greeting.Key);
        SendGreeting(connection, greeting.From);
        TakeGreeting(connection, greeting);
        return true;
    }

    private bool IsWelcome(ChannelGreeting greeting) =>
        _own!.Credentials.Accepts(greeting.Tag)
        && greeting.To == _own.Identity
        && _own.Networks.Allows(greeting.From)
        && !greeting.From.HasSameAddress(_own.Identity)
        && (greeting.Key is { } id ? Keys.Any(key => key.Number == id) : _own.Credentials.Sending is null);

    private void SendGreeting(ChannelConnection connection, NodeIdentity other)
    {
        var greeting = ChannelGreeting.Create(_own!.Credentials.Tag, connection.Key, _own.Identity, other);
        connection.OwnGreeting = greeting;
        connection.SendInHandshake(greeting.ToBytes());
    }

    private static void TakeGreeting(ChannelConnection connection, ChannelGreeting greeting)
    {
        connection.Frames.Cipher = connection.Key is { } key
            ? new ChannelCipher(key, connection.OwnGreeting, greeting)
            : null;
        connection.Stage = ConnectionStage.Resuming;
    }

    /// <summary>Takes the answer to our greeting. Returns false if it is not from the expected process, or names another key.</summary>
    private bool TryTakeAnswer(ChannelConnection connection, ReadOnlySpan<byte> frame)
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

        if (connection.Channel!.Trial == connection && !TryPromote(connection))
        {
            // This is no fault of the other end.
            Close(connection);
            return true;
        }

        TakeGreeting(connection, answer);
        SendResume(connection);
        return true;
    }

    private static void SendResume(ChannelConnection connection)
    {
        var channel = connection.Channel!;
        connection.SendInHandshake(ChannelRecords.Resume(channel.Epoch, channel.PeerEpoch, channel.Received));
    }

    /// <summary>Takes the Resume record of the other end, and opens the connection. Returns false if it must be closed.</summary>
    private bool TryResume(ChannelConnection connection, ReadOnlySpan<byte> frame)
    {
        var isWhole = ChannelRecords.TryTake(ref frame, out var kind, out var body);
        var reader = new ContentReader(body);
        var epoch = reader.ReadNumber<ulong>();
        var knownEpoch = reader.ReadNumber<ulong>();
        var received = reader.ReadNumber<ulong>();

        if (!isWhole || kind != RecordKind.Resume || reader.HasFailed || epoch == 0 || !frame.IsEmpty)
        {
            return false;
        }

        if (!connection.IsOwn && !TryAdopt(connection, epoch))
        {
            // This is no fault of the other end.
            Close(connection);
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

        // A count that belongs to a state that this end has forgotten says nothing about the present records.
        channel.PeerEpoch = epoch;

        if (!channel.Outbox.TryAcknowledge(knownEpoch == channel.Epoch ? received : 0))
        {
            return false;
        }

        Open(connection);
        return true;
    }

    /// <summary>Makes a connection of another process the one of its channel, unless that has a better one.</summary>
    private bool TryAdopt(ChannelConnection connection, ulong epoch)
    {
        var other = connection.OwnGreeting.To;
        var known = _peers.Find(other)?.Channel;

        // If both ends connect at once, TCP wins against datagrams, and then the connection of the older process. It must have been answered,
        // because a firewall may let only the other one through. And it must be new, because otherwise the other end connects for having lost it.
        // After slow handshakes it is new for longer, or each end would drop its own for that of the other, again and again.
        var keepsOwn =
            known?.Connection is { IsOwn: true, Stage: not ConnectionStage.Greeting } own
            && Now - own.CreatedAt < (known.Peer.SlowHandshakes > 0 ? HandshakeTimeout(own) : HeartbeatPeriod)
            && (
                own.UsesDatagrams == connection.UsesDatagrams
                    ? _own!.Identity.IsOlderThan(other)
                    : connection.UsesDatagrams
            );

        if (keepsOwn || epoch < known?.PeerEpoch)
        {
            return false;
        }

        // Channels to processes that are no members outlast their connections, so their number is bounded too.
        if (
            known?.Connection is null
            && (!HasRoomForConnection || _watched.Count >= 4L * options.MaxConnections)
        )
        {
            telemetry.Refused(ChannelRefusal.TooManyConnections);
            WarnOfLimit(other);
            return false;
        }

        var channel = ChannelTo(_peers.FindOrAdd(other));
        var replaced = channel.Connection;
        channel.Connection = connection;
        connection.Channel = channel;
        _unproved.Remove(connection);

        if (replaced is not null)
        {
            Close(replaced);
        }

        return true;
    }

    private void WarnOfLimit(NodeIdentity refused)
    {
        if (Now >= _warnOfLimitAt)
        {
            _warnOfLimitAt = Now + TimeSpan.TicksPerMinute;
            Log.TooManyChannels(logger, refused, options.MaxConnections);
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
        channel.Outbox.Rewind();
        channel.FailedDials = 0;
        channel.Peer.SlowHandshakes =
            Now - connection.CreatedAt < HeartbeatPeriod ? 0 : channel.Peer.SlowHandshakes;
        channel.Closure = null;
        channel.Verdict = Fate.Unknown;
        channel.WasRefused = false;
        channel.WasTurnedAway = false;
        channel.UsedAt = Now;
        channel.IsStatusDue = true;
        channel.IsPingDue = channel.Started.Count > 0;
        NoteCarrier(channel);
        Review(channel);
        MatchTopics(channel.Peer);
        AdmitWaiters(channel);
        RouteWaiting();
        connection.Flush();
    }

    /// <summary>
    /// The other end has forgotten this channel, so it cannot tell which records it got. None that may have arrived is sent again, and
    /// both directions are numbered from zero.
    /// </summary>
    private void BeginAgain(PeerChannel channel)
    {
        MarkEnd(channel, isFarewell: false);
        AbortCalls(channel);
        DropUncertain(channel);
        channel.Outbox.Renumber();
        channel.Received = 0;
        channel.Started.Clear();
        channel.FullThere.Clear();
        EndFeeds(channel);
    }

    private void Track(ChannelConnection connection)
    {
        _connections.Add(connection);
        WakeAt(NextHeartbeat);
    }

    // All connections beat at the same moments, so one tick serves them all.
    private long NextHeartbeat => (Now / HeartbeatPeriod + 1) * HeartbeatPeriod;

    private void CheckConnections()
    {
        if (Now >= _heartbeatAt)
        {
            _heartbeatAt = NextHeartbeat;
            CloseConnections(connection => IsSilent(connection) || IsIdle(connection));

            foreach (var connection in _connections.Where(one => one.Stage == ConnectionStage.Open).ToList())
            {
                var channel = connection.Channel!;
                channel.IsStatusDue = true;
                channel.IsPingDue = channel.Started.Count > 0;
                AdmitWaiters(channel);
                connection.Flush();
            }
        }

        if (_connections.Count > 0)
        {
            WakeAt(_heartbeatAt);
        }
    }

    private bool IsSilent(ChannelConnection connection) =>
        connection.Stage == ConnectionStage.Open
            ? Now - connection.HeardAt > SilenceTimeout
            : Now - connection.CreatedAt > HandshakeTimeout(connection);

    private bool IsIdle(ChannelConnection connection) =>
        connection is { Stage: ConnectionStage.Open, Channel: { } channel }
        && Now - channel.UsedAt > IdleTimeout
        && channel is { NeedsConnection: false, Started.Count: 0, IncomingCalls.Count: 0 };

    private void Close(ChannelConnection connection)
    {
        if (connection.Stage == ConnectionStage.Closed)
        {
            return;
        }

        var wasOpen = connection.Stage == ConnectionStage.Open;
        var hasLasted = wasOpen && Now - connection.CreatedAt >= HeartbeatPeriod;
        var wasSlow = CountIfSlow(connection);
        connection.Stage = ConnectionStage.Closed;
        connection.Socket.Close();
        connection.Frames.Dispose();
        _connections.Remove(connection);
        _unproved.Remove(connection);

        if (connection.Channel is { } tried && tried.Trial == connection)
        {
            EndTrial(tried);
            WakeAt(tried.TrialAt ?? MemberClock.Never);
        }
        else if (connection.Channel is { } channel && channel.Connection == connection)
        {
            channel.Connection = null;
            channel.Outbox.Trim();

            if (wasOpen)
            {
                ForgetTrial(channel);
            }

            if (!hasLasted)
            {
                CountFailedDial(
                    channel,
                    wasSlow
                            ? "it accepts connections, but does not finish their handshakes in time. Is one of the two machines short of processor time?"
                        : channel.WasTurnedAway
                            ? "it answers the greeting and then closes the connection. Has it reached its MaxConnections?"
                        : "no connection to it lasts. Do firewalls let TCP through to its port?"
                );
            }

            // The next tick reviews it, because the caller may be in the middle of a change.
            _watched.Add(channel);
            WakeAt(Now);
        }
    }
}
