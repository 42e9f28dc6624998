namespace Swim.Host;

/// <summary>R20.14: the segments (datagrams of a connection) that the other end has not acknowledged, and when to send them again.</summary>
internal sealed class SendWindow
{
    /// <summary>The most segments that may be in flight, and that a receiver buffers behind a missing segment.</summary>
    public const int MaxSize = 32;

    private const int FirstSize = 4;
    private const int MaxDoublings = 8;
    private const long MinRetransmitTimeout = 30 * TimeSpan.TicksPerMillisecond;
    private const long MaxRetransmitTimeout = 400 * TimeSpan.TicksPerMillisecond;

    private readonly List<Entry> _entries = [];
    private long _first;
    private int _size = FirstSize;
    private long _roundTrip = 50 * TimeSpan.TicksPerMillisecond;

    // The exponent of the backoff: the timeouts since the round trip was last measured. If an acknowledgement alone reset the backoff, each segment
    // on a path that has become slower would be retransmitted, and no segment would ever measure the new delay.
    private int _doublings;

    // How many entries have been sent since the last timeout.
    private int _sent;

    /// <summary>When to call <see cref="TimedOut"/>.</summary>
    public long DueAt { get; private set; } = MemberClock.Never;

    /// <summary>The number of timeouts since the last acknowledgement.</summary>
    public int Timeouts { get; private set; }

    /// <summary>When the current wait for an acknowledgement began.</summary>
    public long WaitingSince { get; private set; }

    /// <summary>Whether the other end has acknowledged any segment.</summary>
    public bool HasAdvanced => _first > 0;

    public bool HasRoom => _entries.Count < _size;

    private long RetransmitTimeout =>
        Math.Min((MinRetransmitTimeout + (2 * _roundTrip)) << _doublings, MaxRetransmitTimeout);

    /// <summary>Adds a segment to the window. The caller must send the segment before the next acknowledgement can arrive.</summary>
    public void Add(byte[] bytes, long now)
    {
        if (_entries.Count == 0)
        {
            WaitingSince = now;
            DueAt = now + RetransmitTimeout;
        }

        _entries.Add(new Entry(bytes, now));
    }

    /// <summary>Returns the next segment that is to be sent now; null if there is none.</summary>
    public (long Number, byte[] Bytes)? DequeueDue()
    {
        if (_sent >= Math.Min(_entries.Count, _size))
        {
            return null;
        }

        var entry = _entries[_sent];
        entry.Copies++;
        return (_first + _sent++, entry.Bytes);
    }

    /// <summary>Removes the segments that the other end has received. A count that is outdated or impossibly high is ignored.</summary>
    public void Acknowledge(long received, long now)
    {
        if (received <= _first || received > _first + _entries.Count)
        {
            return;
        }

        var count = (int)(received - _first);

        // The acknowledgement of a segment that was retransmitted, or has waited behind such a segment, does not measure the round trip.
        if (_entries[0].Copies == 1)
        {
            _roundTrip = (_roundTrip + now - _entries[count - 1].AddedAt) / 2;
            _doublings = 0;
        }

        _entries.RemoveRange(0, count);
        _first = received;
        _sent = Math.Max(_sent - count, 0);
        _size = Math.Min(_size + 1, MaxSize);
        Timeouts = 0;
        WaitingSince = now;
        DueAt = _entries.Count == 0 ? MemberClock.Never : now + RetransmitTimeout;
    }

    /// <summary>Restarts sending at the oldest segment. Also halves the window, because too many segments at once may have caused the loss.</summary>
    public void TimedOut(long now)
    {
        _doublings = Math.Min(_doublings + 1, MaxDoublings);
        Timeouts++;
        _sent = 0;
        _size = Math.Max(_size / 2, 2);
        DueAt = now + RetransmitTimeout;
    }

    private sealed record Entry(byte[] Bytes, long AddedAt)
    {
        public int Copies { get; set; }
    }
}

/// <summary>R20.14: puts the received segments of a connection into their order, and yields each segment once.</summary>
internal sealed class ReceiveWindow
{
    private readonly Dictionary<long, ReadOnlyMemory<byte>> _early = [];

    /// <summary>The count of the segments that have been dequeued.</summary>
    public long Received { get; private set; }

    public void Add(long number, ReadOnlyMemory<byte> bytes)
    {
        if (number >= Received && number < Received + SendWindow.MaxSize)
        {
            _early.TryAdd(number, bytes);
        }
    }

    public bool TryDequeue(out ReadOnlyMemory<byte> bytes)
    {
        var isThere = _early.Remove(Received, out bytes);
        Received += isThere ? 1 : 0;
        return isThere;
    }
}
