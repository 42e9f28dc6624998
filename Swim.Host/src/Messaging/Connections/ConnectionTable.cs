namespace Swim.Host;

/// <summary>
/// The connections of all channels. This class limits their number, triggers their heartbeats, and closes silent or idle connections (R20.2).
/// </summary>
internal sealed class ConnectionTable(Messenger messenger, MessengerState state)
{
    public const long HeartbeatPeriod = TimeSpan.TicksPerSecond;
    public const long IdleTimeout = TimeSpan.TicksPerMinute;

    // The timeout for a handshake, and for an open connection from which nothing arrives.
    private const long SilenceTimeout = 5 * TimeSpan.TicksPerSecond;

    // The most incoming connections that may be in their handshake. A further connection displaces the oldest.
    private const int MaxHandshakes = 128;

    private const int MaxHandshakeDoublings = 3;

    // With their headers, this many bytes pass every network that carries IPv6.
    private const int ShortPacketBytes = 1000;

    private readonly HashSet<ChannelConnection> _connections = [];
    private readonly List<ChannelConnection> _unproved = [];
    private long _heartbeatAt;

    public int ConnectionCount => _connections.Count - messenger.Dialer.Trials;

    public bool HasRoomForConnection => ConnectionCount - _unproved.Count < state.Options.MaxConnections;

    // All connections send their heartbeats at the same times, so that one tick serves them all.
    private long NextHeartbeat => (state.Now / HeartbeatPeriod + 1) * HeartbeatPeriod;

    /// <summary>Closes the connections that match. Their channels connect again, and lose no message.</summary>
    public void CloseWhere(Func<ChannelConnection, bool> which)
    {
        foreach (var connection in _connections.Where(which).ToArray())
        {
            Close(connection);
        }
    }

    public void TrackUnproved(ChannelConnection connection)
    {
        if (_unproved.Count >= MaxHandshakes)
        {
            state.Telemetry.Refused(ChannelRefusal.TooManyConnections);
            Close(_unproved[0]);
        }

        _unproved.Add(connection);
        Track(connection);
    }

    public void NoteProved(ChannelConnection connection) => _unproved.Remove(connection);

    public void Track(ChannelConnection connection)
    {
        _connections.Add(connection);
        state.WakeAt(NextHeartbeat);
    }

    public void Tick()
    {
        if (state.Now >= _heartbeatAt)
        {
            _heartbeatAt = NextHeartbeat;
            CloseWhere(connection => IsSilent(connection) || IsIdle(connection));
            var open = _connections.Where(one => one.Stage == ConnectionStage.Open).ToList();
            open.ForEach(connection => messenger.Backpressure.AdmitWaiters(connection.Channel!));
            open.ForEach(connection => ReportIfStuck(connection, open.Count));
            messenger.Heartbeats.Tick(open);
        }

        if (_connections.Count > 0)
        {
            state.WakeAt(_heartbeatAt);
        }
    }

    public bool IsSilent(ChannelConnection connection) =>
        connection.Stage == ConnectionStage.Open
            ? state.Now - connection.HeardAt > SilenceTimeout
            : state.Now - connection.CreatedAt > HandshakeTimeout(connection);

    public void Close(ChannelConnection connection)
    {
        if (connection.Stage == ConnectionStage.Closed)
        {
            return;
        }

        var wasOpen = connection.Stage == ConnectionStage.Open;
        var hasLasted = wasOpen && state.Now - connection.CreatedAt >= HeartbeatPeriod;
        var wasSlow = CountIfSlow(connection);
        connection.Stage = ConnectionStage.Closed;
        connection.Socket.Close();
        connection.Frames.Dispose();
        _connections.Remove(connection);
        _unproved.Remove(connection);

        if (connection.Channel is { } tried && tried.Dials.Trial == connection)
        {
            messenger.Dialer.EndTrial(tried);
            state.WakeAt(tried.Dials.TrialAt ?? MemberClock.Never);
        }
        else if (connection.Channel is { } channel && channel.Connection == connection)
        {
            channel.Detach();

            if (wasOpen)
            {
                messenger.Dialer.ForgetTrial(channel);
            }

            if (!hasLasted)
            {
                messenger.Dialer.CountFailedDial(
                    channel,
                    wasSlow
                            ? "it accepts connections, but does not finish their handshakes in time. Is one of the two machines short of processor time?"
                        : channel.Signs.WasTurnedAway
                            ? "it answers the greeting and then closes the connection. Has it reached its MaxConnections?"
                        : "no connection to it lasts. Do firewalls let TCP through to its port?"
                );
            }

            // The channel is reviewed only in the next tick, because the caller may be in the middle of a change.
            messenger.Channels.Watch(channel);
            state.WakeAt(state.Now);
        }
    }

    /// <summary>
    /// R20.2: returns the timeout of a handshake. It doubles with each handshake that has timed out, up to three times, because on an overloaded
    /// machine each new attempt only adds work. A dial that has no answer at all keeps the short timeout, so that it is repeated soon after a
    /// partition.
    /// </summary>
    public long HandshakeTimeout(ChannelConnection connection) =>
        SilenceTimeout << Math.Min(GreetedPeer(connection)?.SlowHandshakes ?? 0, MaxHandshakeDoublings);

    /// <summary>
    /// R16.11: reports TCP as stuck if a record stays unacknowledged for several heartbeats. The other end acknowledges with each of its heartbeats,
    /// unless the records are stuck behind a long packet.
    /// </summary>
    private void ReportIfStuck(ChannelConnection connection, int connections)
    {
        var outbox = connection.Channel!.Outbox;
        var mayHang = !connection.UsesDatagrams && outbox.Bytes > ShortPacketBytes;
        var waited = connection.Oldest.Record == outbox.First ? connection.Oldest.Heartbeats : 0;
        connection.Oldest = (outbox.First, mayHang ? waited + 1 : 0);

        if (connection.Oldest.Heartbeats > (connections > Heartbeats.ManyConnections ? 3 : 2))
        {
            state.Effects.NoteTcp(connection.Channel.Peer.Identity, TcpObservation.Stuck);
        }
    }

    private bool IsIdle(ChannelConnection connection) =>
        connection is { Stage: ConnectionStage.Open, Channel: { } channel }
        && state.Now - channel.UsedAt > IdleTimeout
        && channel is { NeedsConnection: false, Started.Count: 0, IncomingCalls.Count: 0 };

    private bool CountIfSlow(ChannelConnection connection)
    {
        if (
            connection.Stage == ConnectionStage.Open
            || state.Now - connection.CreatedAt < SilenceTimeout
            || GreetedPeer(connection) is not { } peer
        )
        {
            return false;
        }

        peer.SlowHandshakes++;
        return true;
    }

    /// <summary>Returns the peer at the other end of a connection; null if the peer is unknown or this end has sent no greeting yet.</summary>
    private Peer? GreetedPeer(ChannelConnection connection) =>
        connection.OwnGreeting.To == default ? null : state.Peers.Find(connection.OwnGreeting.To);
}
