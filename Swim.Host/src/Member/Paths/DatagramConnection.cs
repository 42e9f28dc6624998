namespace Swim.Host;

/// <summary>
/// R20.14: carries bytes in datagrams, which are called segments, in order and without duplicates, as a TCP socket does. The streams of membership and the
/// channels of messages both use it where TCP does not work.
/// </summary>
/// <param name="head">The fields that all segments of this end have. An opener has no token yet.</param>
internal abstract class DatagramConnection(MemberClock clock, ChannelSegment head, int maxPacketSize)
{
    // How long segments may stay unacknowledged before the connection counts as reset, because no machine resets a datagram connection when its
    // process ends. This must happen before membership declares the member down, because what a feature then does depends on whether the process has
    // ended.
    private const long BreakTime = 2 * TimeSpan.TicksPerSecond;

    private const long OpenPeriod = 250 * TimeSpan.TicksPerMillisecond;

    // The fewest retransmission timeouts before a connection breaks. BreakTime alone would also break the connections of a process that was paused.
    private const int MinTimeouts = 5;

    private readonly int _room = ChannelSegment.RoomIn(maxPacketSize, head.Sender);
    private readonly bool _isOpener = head.Token == 0;
    private readonly SendWindow _sending = new();
    private readonly ReceiveWindow _receiving = new();
    private ChannelSegment _head = head;
    private ReadOnlyMemory<byte> _uncut;
    private long _openAt;
    private int _opens;
    private bool _owesAnswer;

    public ulong Id => _head.Id;

    public bool IsOpening => _head.Token == 0;

    /// <summary>Whether the other end has shown that it receives at its address. An Open alone may have named a victim as its sender.</summary>
    public bool IsProved => _isOpener ? !IsOpening : _receiving.Received > 0;

    /// <summary>Whether any bytes of this end have arrived. A path may pass the short Open and drop all full segments.</summary>
    public bool HasCarried => _sending.HasAdvanced;

    protected long Now => clock.Now;

    protected abstract bool IsClosed { get; }

    /// <summary>Asks for a call of <see cref="Pump"/>, after the segments that have already arrived.</summary>
    public abstract void Flush();

    public void OnSegment(ChannelSegment segment)
    {
        if (IsOpening && segment is { Kind: SegmentKind.Data, HasFittingToken: true })
        {
            _head = _head with { Token = segment.Token };
            OnOpened();
        }

        if (segment.Kind == SegmentKind.Open && !_isOpener)
        {
            Send(_head);
        }
        else if (IsOpening || segment.Token != _head.Token)
        {
            return;
        }
        else if (segment.Kind == SegmentKind.Close)
        {
            OnEnded(isReset: false);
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
            WakeAt(_sending.DueAt);
        }
        else if (_sending.Timeouts >= MinTimeouts && Now - _sending.WaitingSince >= BreakTime)
        {
            OnEnded(isReset: true);
        }
        else
        {
            _sending.TimedOut(Now);
            Flush();
        }
    }

    /// <summary>Sends the segments that the window allows. One acknowledgement covers all segments that have arrived since the last call.</summary>
    public void Pump()
    {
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

        var acknowledging = _head with { Received = _receiving.Received };

        while (_sending.DequeueDue() is var (number, bytes))
        {
            Send(acknowledging with { Number = number, Bytes = bytes });
            _owesAnswer = false;
        }

        if (_owesAnswer)
        {
            Send(acknowledging);
            _owesAnswer = false;
        }

        WakeAt(_sending.DueAt);
    }

    /// <summary>Tells the other end that this end has closed. If the segment is lost, the next segments of the other end stay unanswered.</summary>
    protected void SendClose()
    {
        if (IsProved)
        {
            Send(_head with { Kind = SegmentKind.Close });
        }
    }

    protected abstract void Send(ChannelSegment segment);

    /// <summary>Asks for a call of <see cref="Tick"/>.</summary>
    protected abstract void WakeAt(long time);

    /// <summary>Returns the next bytes to send; empty if there are none.</summary>
    protected abstract ReadOnlyMemory<byte> DequeueOutput();

    /// <summary>Handles the first of the bytes that have arrived, and returns how many.</summary>
    protected abstract int Deliver(ReadOnlySpan<byte> bytes);

    protected abstract void OnOpened();

    /// <summary>Is called each time that the Open is repeated, with the count of the unanswered ones.</summary>
    protected abstract void OnUnanswered(int opens);

    /// <param name="isReset">Whether the other end has fallen silent, instead of closing the connection.</param>
    protected abstract void OnEnded(bool isReset);

    private void AskToOpen()
    {
        if (Now >= _openAt)
        {
            _openAt = Now + OpenPeriod;
            Send(_head with { Kind = SegmentKind.Open });

            if (_opens++ > 0)
            {
                OnUnanswered(_opens - 1);
            }
        }

        WakeAt(_openAt);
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
            while (!bytes.IsEmpty && !IsClosed)
            {
                bytes = bytes[Deliver(bytes.Span)..];
            }
        }

        Flush();
    }

    private bool HasOutput()
    {
        _uncut = _uncut.IsEmpty ? DequeueOutput() : _uncut;
        return !_uncut.IsEmpty;
    }
}
