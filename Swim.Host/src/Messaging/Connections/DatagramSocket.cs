namespace Swim.Host;

/// <summary>The state that all datagram sockets of one messenger share.</summary>
/// <param name="WakeAt">Asks the messenger for a tick at the given time.</param>
/// <param name="Sockets">The open sockets, by the other process and the id of the connection.</param>
internal sealed record DatagramPort(
    Messenger Messenger,
    IMessengerEffects Effects,
    MemberClock Clock,
    Action<long> WakeAt,
    Dictionary<(NodeIdentity Peer, ulong Id), DatagramSocket> Sockets
);

/// <summary>
/// R20.14: lets a channel use a <see cref="DatagramConnection"/> as its socket. So the handshake, the encryption and all records of a channel are the same over
/// TCP and over datagrams.
/// </summary>
internal sealed class DatagramSocket : DatagramConnection, IChannelSocket
{
    private readonly DatagramPort _port;
    private readonly ChannelConnection _connection;
    private readonly NodeIdentity _peer;
    private bool _isPumpDue;

    /// <param name="port">The state that the socket shares with the other datagram sockets.</param>
    /// <param name="id">The id of the connection.</param>
    public DatagramSocket(
        DatagramPort port,
        ChannelConnection connection,
        OwnFacts own,
        NodeIdentity peer,
        ulong id
    )
        : base(
            port.Clock,
            new(SegmentKind.Data, own.Identity, id, connection.IsOwn ? 0 : ChannelSegment.DrawNumber()),
            own.MaxPacketSize
        )
    {
        (_port, _connection, _peer) = (port, connection, peer);
        port.Sockets.Add((peer, id), this);
        port.WakeAt(Now);
    }

    protected override bool IsClosed => _connection.Stage == ConnectionStage.Closed;

    public override void Flush()
    {
        if (!_isPumpDue)
        {
            _isPumpDue = true;
            _port.Effects.Later(() =>
            {
                _isPumpDue = false;
                Pump();
            });
        }
    }

    public void Close()
    {
        _port.Sockets.Remove((_peer, Id));
        SendClose();
    }

    protected override void Send(ChannelSegment segment) => _port.Effects.SendSegment(_peer, segment);

    protected override void WakeAt(long time) => _port.WakeAt(time);

    protected override ReadOnlyMemory<byte> DequeueOutput() =>
        _connection.IsWriting ? _port.Messenger.Writer.DequeueOutput(_connection).Seal() : default;

    protected override int Deliver(ReadOnlySpan<byte> bytes)
    {
        var room = _connection.Frames.ReceiveBuffer.Span;
        var count = Math.Min(room.Length, bytes.Length);
        bytes[..count].CopyTo(room);
        _port.Messenger.Reader.Received(_connection, count);
        return count;
    }

    protected override void OnOpened() => _port.Messenger.Handshakes.Connected(_connection);

    protected override void OnUnanswered(int opens)
    {
        if (opens == 1)
        {
            _port.Messenger.Dialer.Unanswered(_connection);
        }
    }

    protected override void OnEnded(bool isReset) =>
        _port.Messenger.Closures.Disconnected(_connection, isReset ? SocketEnd.Reset : SocketEnd.Closed);
}
