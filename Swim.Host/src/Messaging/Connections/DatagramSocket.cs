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
/// R20.14: carries the bytes of a connection in datagrams, which are called segments, in order and without duplicates, as a TCP socket does. So the
/// handshake, the encryption and all records of a channel are the same over TCP and over datagrams.
/// </summary>
internal sealed class DatagramSocket : IChannelSocket
{
    private const long OpenPeriod = 250 * TimeSpan.TicksPerMillisecond;

    // How long segments may stay unacknowledged before the connection counts as reset, because no machine resets a datagram connection when its
    // process ends. This must happen before membership declares the member down, because what a feature then does depends on whether the process has
    // ended.
    private const long BreakTime = 2 * TimeSpan.TicksPerSecond;

    // The fewest retransmission timeouts before a connection breaks. BreakTime alone would also break the connections of a process that was paused.
    private const int MinTimeouts = 5;

    private readonly DatagramPort _port;
    private readonly ChannelConnection _connection;
    private readonly NodeIdentity _peer;
    private readonly int _room;
    private readonly SendWindow _sending = new();
    private readonly ReceiveWindow _receiving = new();
    private ChannelSegment _head;
    private ReadOnlyMemory<byte> _uncut;
    private long _openAt;
    private int _opens;
    private bool _owesAnswer;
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
    {
        _port = port;
        _connection = connection;
        _peer = peer;
        _room = ChannelSegment.RoomIn(own.MaxPacketSize, own.Identity);
        _head = new(SegmentKind.Data, own.Identity, id, connection.IsOwn ? 0 : ChannelSegment.DrawNumber());
        port.Sockets.Add((peer, id), this);
        port.WakeAt(Now);
    }

    private long Now => _port.Clock.Now;

    private bool IsOpening => _head.Token == 0;

    private bool IsClosed => _connection.Stage == ConnectionStage.Closed;

    public void Flush()
    {
        if (!_isPumpDue)
        {
            _isPumpDue = true;
            _port.Effects.Later(Pump);
        }
    }

    /// <summary>Closes the socket and tells the other end. If the Close segment is lost, the next segments of the other end stay unanswered.</summary>
    public void Close()
    {
        _port.Sockets.Remove((_peer, _head.Id));

        // An acceptor that has received only an Open must not send more than it has received, because the Open may have named a victim as its sender.
        if (!IsOpening && (_connection.IsOwn || _receiving.Received > 0))
        {
            Send(_head with { Kind = SegmentKind.Close });
        }
    }

    public void OnSegment(ChannelSegment segment)
    {
        if (IsOpening && segment is { Kind: SegmentKind.Data, Token: not 0 })
        {
            _head = _head with { Token = segment.Token };
            _port.Messenger.Handshakes.Connected(_connection);
        }

        if (segment.Kind == SegmentKind.Open && !_connection.IsOwn)
        {
            Send(_head);
        }
        else if (IsOpening || segment.Token != _head.Token)
        {
            return;
        }
        else if (segment.Kind == SegmentKind.Close)
        {
            _port.Messenger.Closures.Disconnected(_connection, SocketEnd.Closed);
        }
        else if (segment.Kind == SegmentKind.Data)
        {
            OnData(segment);
        }
    }

    public void Tick()
    {
        if (IsOpening)
        {
            AskToOpen();
            return;
        }

        if (Now < _sending.DueAt)
        {
            _port.WakeAt(_sending.DueAt);
        }
        else if (_sending.Timeouts >= MinTimeouts && Now - _sending.WaitingSince >= BreakTime)
        {
            _port.Messenger.Closures.Disconnected(_connection, SocketEnd.Reset);
        }
        else
        {
            _sending.TimedOut(Now);
            Flush();
        }
    }

    /// <summary>Sends an Open segment if one is due. The socket repeats the Open until it is answered, or the handshake times out.</summary>
    private void AskToOpen()
    {
        if (Now >= _openAt)
        {
            _openAt = Now + OpenPeriod;
            _opens++;
            Send(_head with { Kind = SegmentKind.Open });

            if (_opens == 2)
            {
                _port.Messenger.Dialer.Unanswered(_connection);
            }
        }

        _port.WakeAt(_openAt);
    }

    private void OnData(ChannelSegment segment)
    {
        _sending.Acknowledge(segment.Received, Now);

        // A duplicate is acknowledged too, because it shows that the last acknowledgement was lost.
        if (!segment.Bytes.IsEmpty)
        {
            _receiving.Add(segment.Number, segment.Bytes);
            _owesAnswer = true;
        }

        while (!IsClosed && _receiving.TryDequeue(out var bytes))
        {
            Deliver(bytes.Span);
        }

        Flush();
    }

    private void Deliver(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty && !IsClosed)
        {
            var room = _connection.Frames.ReceiveBuffer.Span;
            var count = Math.Min(room.Length, bytes.Length);
            bytes[..count].CopyTo(room);
            bytes = bytes[count..];
            _port.Messenger.Reader.Received(_connection, count);
        }
    }

    /// <summary>Sends the segments that the window allows. One acknowledgement covers all segments that have arrived since the last call.</summary>
    private void Pump()
    {
        _isPumpDue = false;

        while (!IsClosed && _sending.HasRoom && HasOutput())
        {
            var count = Math.Min(_room, _uncut.Length);
            _sending.Add(_uncut[..count].ToArray(), Now);
            _uncut = _uncut[count..];
        }

        if (IsClosed)
        {
            return;
        }

        var head = _head with { Received = _receiving.Received };

        while (_sending.DequeueDue() is var (number, bytes))
        {
            Send(head with { Number = number, Bytes = bytes });
            _owesAnswer = false;
        }

        if (_owesAnswer)
        {
            Send(head);
            _owesAnswer = false;
        }

        _port.WakeAt(_sending.DueAt);
    }

    private bool HasOutput()
    {
        if (_uncut.IsEmpty && _connection.IsWriting)
        {
            _uncut = _port.Messenger.Writer.DequeueOutput(_connection).Seal();
        }

        return !_uncut.IsEmpty;
    }

    private void Send(ChannelSegment segment) => _port.Effects.SendSegment(_peer, segment);
}
