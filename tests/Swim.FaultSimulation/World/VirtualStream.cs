namespace Swim.FaultSimulation;

/// <summary>
/// One direction of a TCP connection of membership. Its frames arrive in order. They wait on a slow link and in front of a tunnel, within the
/// limits of bytes and of time that <see cref="StreamTransport"/> has.
/// </summary>
internal sealed class VirtualStream
{
    // The bytes that the operating systems at both ends buffer, in addition to the queue of the member.
    private const int BufferBytes = 256 << 10;
    private const double RetrySeconds = 0.2;

    // How long an operating system repeats the end of a connection.
    private const double LingerSeconds = 60;

    private static readonly StreamSettings Limits = new();

    private readonly VirtualProcess _sender;
    private readonly bool _isAnswering;
    private readonly List<Frame> _waiting = [];
    private int _passedBytes;
    private long _movedAt;
    private long _sentAt;
    private long _arrivesAt;

    /// <summary>Opens a connection, and gives the direction from the process that opens it.</summary>
    public VirtualStream(VirtualProcess sender, VirtualProcess receiver, bool isWatch)
    {
        _sender = sender;
        Connection = new StreamConnection(Limits, isIncoming: false, default) { IsWatch = isWatch };
        Back = new VirtualStream(receiver, this);
    }

    private VirtualStream(VirtualProcess sender, VirtualStream opened)
    {
        (_sender, _isAnswering, Back) = (sender, true, opened);
        Connection = new StreamConnection(Limits, isIncoming: true, default);
    }

    /// <summary>The sender's end.</summary>
    public StreamConnection Connection { get; }

    public VirtualStream Back { get; }
    public VirtualProcess Receiver => Back._sender;

    /// <summary>The bytes that were sent, and that the receiver has not read.</summary>
    public int UnreadBytes { get; private set; }

    private VirtualCluster Cluster => _sender.Cluster;
    private VirtualMachine Machine => _sender.Machine;

    /// <summary>Returns false if the queue has no room for the frame.</summary>
    /// <param name="to">The member that the frame is for.</param>
    /// <param name="bytes">The frame.</param>
    /// <param name="delay">The ticks that the frame takes if nothing holds it back.</param>
    public bool TrySend(NodeIdentity to, byte[] bytes, long delay)
    {
        if (UnreadBytes + bytes.Length > Limits.MaxQueuedBytes + BufferBytes)
        {
            return false;
        }

        var frame = new Frame(to, bytes, Cluster.Ticks + delay);
        UnreadBytes += bytes.Length;
        _sentAt = Cluster.Ticks;

        if (_waiting.Count == 0 && !Machine.HasSlowLinkTo(Receiver.Machine) && Fits(frame))
        {
            Deliver(frame);
            return true;
        }

        _waiting.Add(frame);

        if (_waiting.Count == 1)
        {
            _movedAt = Cluster.Ticks;
            CarryNext();
        }

        return true;
    }

    public void Close()
    {
        Connection.Close();
        Back.Connection.Close();
    }

    /// <summary>Closes the sender's end. If the receiver watches the sender over this connection, it learns of the end after the last frame.</summary>
    public void End()
    {
        var isWatched = Back.Connection is { IsWatch: true, IsClosed: false };
        Close();

        if (isWatched)
        {
            TellEnd(until: Cluster.Ticks + TicksOf(LingerSeconds));
        }
    }

    private void TellEnd(long until)
    {
        if (
            Machine.Reaches(Receiver.Machine)
            && Cluster.Network.SendOverStream(Machine.Number, Receiver.Machine.Number, 0, false)
                is { IsValueSome: true } delay
        )
        {
            Cluster.At(Math.Max(_arrivesAt, Cluster.Ticks + delay.Value), () =>
                Receiver.Call(now =>
                    Receiver.Member.Request(now, () => Receiver.Member.Paths.Watch.OnEnded(Back.Connection))
                )
            );
        }
        else if (Cluster.Ticks < until)
        {
            Cluster.After(1, () => TellEnd(until));
        }
    }

    private bool Fits(Frame frame) =>
        Machine.Fits(frame.Bytes.Length + StreamConnection.PrefixSize + VirtualLink.SegmentHeaders);

    private void CarryNext()
    {
        // The operating system still sends the bytes that it has accepted from a process that has ended.
        if (!_sender.IsRunning)
        {
            DropUnwritten();
        }

        if (_waiting.Count == 0)
        {
            return;
        }

        if (Connection.IsClosed || !Receiver.IsRunning || HasTimedOut())
        {
            Break();
        }
        else if (!Fits(_waiting[0]) || !Machine.Reaches(Receiver.Machine))
        {
            Cluster.After(RetrySeconds, CarryNext);
        }
        else
        {
            // TCP sends short frames together, so they share a turn.
            var ready = _waiting.TakeWhile(Fits).Sum(frame => frame.Bytes.Length) - _passedBytes;
            var bytes = Math.Min(ready, VirtualLink.TurnBytes);
            Cluster.At(Cluster.Ticks + Machine.Transmit(Receiver.Machine, bytes), () => Passed(bytes));
        }
    }

    private void Passed(int bytes)
    {
        _passedBytes += bytes;
        Back.Connection.ReadBytes += (uint)bytes;

        while (_waiting is [var frame, ..] && _passedBytes >= frame.Bytes.Length)
        {
            Deliver(frame);
            _waiting.RemoveAt(0);
            (_passedBytes, _movedAt) = (_passedBytes - frame.Bytes.Length, Cluster.Ticks);
        }

        CarryNext();
    }

    /// <summary>
    /// Whether the write timeout or the idle timeout has passed. While its operating system accepts the frames, a sender notices nothing, and only
    /// the idle timeout applies.
    /// </summary>
    private bool HasTimedOut()
    {
        if (_passedBytes > 0 || UnreadBytes > BufferBytes)
        {
            return Cluster.Ticks - _movedAt >= Limits.WriteTimeout.Ticks;
        }

        var idleTimeout = _isAnswering ? Limits.OutgoingIdleTimeout : Limits.IncomingIdleTimeout;
        return Cluster.Ticks - Math.Max(_movedAt, Back._sentAt) >= idleTimeout.Ticks;
    }

    private void Break()
    {
        End();

        foreach (
            var to in DropUnwritten().Where(_ => !Connection.IsWatch).Select(frame => frame.To).Distinct()
        )
        {
            _sender.Transport.Fail(to, seconds: 0);
        }

        UnreadBytes -= _waiting.Sum(frame => frame.Bytes.Length);
        _waiting.Clear();
    }

    /// <summary>Removes and returns the frames that are still in the queue of the member.</summary>
    private List<Frame> DropUnwritten()
    {
        var room = BufferBytes;
        var unwritten = _waiting.SkipWhile(frame => (room -= frame.Bytes.Length) >= 0).ToList();
        _waiting.RemoveRange(_waiting.Count - unwritten.Count, unwritten.Count);
        UnreadBytes -= unwritten.Sum(frame => frame.Bytes.Length);
        return unwritten;
    }

    private void Deliver(Frame frame)
    {
        _arrivesAt = Math.Max(Math.Max(_arrivesAt, frame.Earliest), Cluster.Ticks);
        Cluster.At(_arrivesAt, Read);

        void Read()
        {
            if (!Receiver.IsRunning)
            {
                UnreadBytes -= frame.Bytes.Length;
            }

            Receiver.Call(now =>
            {
                UnreadBytes -= frame.Bytes.Length;
                Receiver.Member.ReceiveFrame(now, frame.Bytes, Back.Connection);
            });
        }
    }

    private sealed record Frame(NodeIdentity To, byte[] Bytes, long Earliest);
}
