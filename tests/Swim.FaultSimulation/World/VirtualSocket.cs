namespace Swim.FaultSimulation;

/// <summary>Sees the frames of a messenger, and can inspect the messenger before and after each frame.</summary>
internal interface ISocketObserver
{
    /// <summary>Returns the frame that <paramref name="take"/> gets from the messenger, which is empty if there is none.</summary>
    byte[] Write(VirtualSocket socket, Func<byte[]> take);

    /// <summary>A frame has arrived, which <paramref name="give"/> hands to the messenger.</summary>
    void Read(VirtualSocket socket, byte[] frame, Action<byte[]> give);
}

/// <summary>
/// One end of a TCP connection on the simulated network. Bytes arrive in order and in pieces of any size, wait while the network is split,
/// and fill a buffer while the other process is paused.
/// </summary>
internal sealed class VirtualSocket(VirtualCluster cluster, VirtualMessenger owner) : IChannelSocket
{
    private const int BufferBytes = 256 << 10;
    private const double RetrySeconds = 0.2;

    // How long a closed socket tries to send its last bytes. Linux gives up after about this time.
    private const double LingerSeconds = 100;

    // An empty array stands for the end of the stream.
    private readonly Queue<byte[]> _underWay = [];
    private int _bytesUnderWay;
    private bool _isCarrying;
    private bool _isBlocked;
    private bool _endsByReset;
    private double _closedAt;

    public ChannelConnection? Connection { get; set; }
    public VirtualSocket? Other { get; private set; }
    public bool IsClosed { get; private set; }
    public VirtualMessenger Owner => owner;

    public void Connect(NodeIdentity to)
    {
        if (IsClosed)
        {
            return;
        }

        var machine = owner.Machine.MachinesAt(to.EndPoint).FirstOrDefault();

        if (owner.Process.LacksDescriptors)
        {
            Fail(SocketEnd.Failed);
        }
        else if (machine is null || IsIgnoredBy(machine) || DelayTo(machine, 0) is not { } delay)
        {
            cluster.After(1, () => Connect(to));
        }
        else if (owner.Machine.GetsIcmpForTcpTo(machine))
        {
            cluster.At(cluster.Ticks + delay, () => Fail(SocketEnd.Rejected));
        }
        else if (machine.HasSidecar && !machine.IsRunning && !IsRejected(machine))
        {
            cluster.At(cluster.Ticks + delay, () =>
                owner.Post(messenger => messenger.Handshakes.Connected(Connection!))
            );
            cluster.At(cluster.Ticks + (2 * delay), () => Fail(SocketEnd.Closed));
        }
        else if (machine is not { IsRunning: true, Options.Streams: true } || IsRejected(machine))
        {
            cluster.At(cluster.Ticks + delay, () => Fail(SocketEnd.Refused));
        }
        else
        {
            Other = new VirtualSocket(cluster, machine.Messages) { Other = this };
            machine.Messages.Sockets.Add(Other);
            cluster.At(cluster.Ticks + delay, () =>
                owner.Post(messenger => messenger.Handshakes.Connected(Connection!))
            );
        }
    }

    public void Flush() => owner.Post(Write);

    public void Close()
    {
        if (!IsClosed)
        {
            IsClosed = true;
            _closedAt = cluster.Seconds;
            owner.Sockets.Remove(this);
            Carry([]);
        }
    }

    /// <summary>The system closes the socket of a process that has ended.</summary>
    public void Abandon()
    {
        _endsByReset = owner.Machine.ResetsAtCrash;
        Close();
    }

    /// <summary>A firewall forgets the connection. What is under way is lost, and the other end notices late or never.</summary>
    public void Reset(bool tellsOther, SocketEnd end = SocketEnd.Reset)
    {
        _underWay.Clear();
        Other?._underWay.Clear();
        var other = Other;
        other?.Other = null;
        Other = null;
        Fail(end);

        if (tellsOther)
        {
            cluster.After(cluster.Random.NextDouble() / 10, () => other?.Fail(end));
        }
    }

    /// <summary>A process without a free descriptor accepts no connection, which to the dialling end is like no answer.</summary>
    private bool IsIgnoredBy(VirtualMachine other) =>
        !IsRejected(other)
        && !owner.Machine.GetsIcmpForTcpTo(other)
        && (
            other.IsRunning
                ? other.Process.LacksDescriptors
                : other is { HidesClosedPorts: true, HasSidecar: false }
        );

    /// <summary>Whether the packets of this connection reach a machine that has taken over the other end's address, which resets them.</summary>
    private bool ReachesStranger(VirtualMachine other) =>
        other.IsUnplugged
        && owner.Machine.MachinesAt(other.EndPoint).FirstOrDefault() is { HidesClosedPorts: false } stranger
        && DelayTo(stranger, 0) is not null;

    private bool IsRejected(VirtualMachine other) => owner.Machine.RejectsTcp || other.RejectsTcp;

    private void Fail(SocketEnd end) =>
        owner.Post(messenger =>
        {
            if (Connection is null)
            {
                Close();
            }
            else
            {
                messenger.Closures.Disconnected(Connection, end);
            }
        });

    private void Write(Messenger messenger)
    {
        while (_bytesUnderWay < BufferBytes)
        {
            var bytes = owner.Observer?.Write(this, Take) ?? Take();

            if (bytes.Length == 0)
            {
                return;
            }

            owner.BytesSent += bytes.Length;
            owner.Tap?.Invoke(bytes);
            Carry(bytes);
        }

        _isBlocked = true;

        byte[] Take() => messenger.Writer.DequeueOutput(Connection!).Seal().ToArray();
    }

    private void Carry(byte[] bytes)
    {
        _underWay.Enqueue(bytes);
        _bytesUnderWay += bytes.Length;

        if (!_isCarrying)
        {
            CarryNext();
        }
    }

    /// <summary>Delivers all waiting bytes together, so that the delay of the network does not limit the rate.</summary>
    private void CarryNext()
    {
        _isCarrying = Other is not null && _underWay.Count > 0;

        if (!_isCarrying)
        {
            return;
        }

        // A firewall resets a connection only when it sees a packet of it, and only the sender learns of that.
        if (IsRejected(Other!.Owner.Machine) || ReachesStranger(Other.Owner.Machine))
        {
            _underWay.Clear();
            _isCarrying = false;
            cluster.After(0.001, () => Fail(SocketEnd.Reset));
        }
        else if (
            _underWay
                .TakeWhile(bytes => owner.Machine.Fits(bytes.Length + VirtualLink.SegmentHeaders))
                .Count()
                is > 0
                    and var count
            && !owner.Machine.GetsIcmpForTcpTo(Other.Owner.Machine)
            && DelayTo(Other!.Owner.Machine, _bytesUnderWay) is { } delay
        )
        {
            Transmit(Other.Owner.Machine, _underWay.Take(count).Sum(bytes => bytes.Length), delay, count);
        }
        else if (!IsClosed || cluster.Seconds < _closedAt + LingerSeconds)
        {
            cluster.After(RetrySeconds, CarryNext);
        }
    }

    /// <summary>
    /// Transmits bytes that are delivered together. On a slow link, the connection takes turns with other connections until all these bytes have
    /// passed.
    /// </summary>
    private void Transmit(VirtualMachine to, int bytes, long delay, int count)
    {
        if (bytes == 0 || !owner.Machine.HasSlowLinkTo(to))
        {
            cluster.At(cluster.Ticks + delay, () => Arrive(count));
            return;
        }

        var turn = Math.Min(bytes, VirtualLink.TurnBytes);
        var wait = owner.Machine.Transmit(to, turn);
        cluster.At(cluster.Ticks + wait, () => Transmit(to, bytes - turn, Math.Max(delay - wait, 0), count));
    }

    private void Arrive(int count)
    {
        if (Other is { Owner.Process: { IsPaused: true, IsRunning: true } paused })
        {
            cluster.At(paused.PausedUntil, () => Arrive(count));
            return;
        }

        for (; count > 0 && _underWay.TryDequeue(out var bytes); count--)
        {
            _bytesUnderWay -= bytes.Length;
            Other?.Owner.Call(messenger => Other.Read(messenger, bytes));
        }

        if (_isBlocked)
        {
            _isBlocked = false;
            Flush();
        }

        CarryNext();
    }

    private void Read(Messenger messenger, byte[] bytes)
    {
        if (IsClosed)
        {
            return;
        }

        if (bytes.Length == 0)
        {
            Fail(Other is { _endsByReset: true } ? SocketEnd.Reset : SocketEnd.Closed);
        }
        else if (Connection is null)
        {
            Connection = messenger.Handshakes.Accept(this, bytes.AsSpan(StreamConnection.PrefixSize));
        }
        else if (owner.Observer is { } observer)
        {
            observer.Read(this, bytes, frame => ReadInPieces(messenger, frame));
        }
        else
        {
            ReadInPieces(messenger, bytes);
        }
    }

    private void ReadInPieces(Messenger messenger, byte[] bytes)
    {
        for (var at = 0; at < bytes.Length && !IsClosed; )
        {
            var room = Connection!.Frames.ReceiveBuffer.Span;
            var most = Math.Min(room.Length, bytes.Length - at);
            var count = owner.Random.Next(4) == 0 ? owner.Random.Next(1, most + 1) : most;
            bytes.AsSpan(at, count).CopyTo(room);
            at += count;
            messenger.Reader.Received(Connection, count);
        }
    }

    private long? DelayTo(VirtualMachine other, int bytes) =>
        cluster.Network.SendOverStream(owner.Machine.Number, other.Number, bytes, bytes == 0)
            is { IsValueSome: true } delay
        && cluster.Network.HasStreams
        && owner.Machine.IsOnNetwork
        && other.IsOnNetwork
            ? Math.Max(delay.Value, TicksOf(0.0001))
            : null;
}
