namespace Swim.Host;

/// <summary>
/// The numbered records of a channel, such as messages and replies, that the other end has not acknowledged (R20.3). A record's number is the count
/// of the records before it. The array of a published record is shared by all outboxes, and never changed.
/// </summary>
internal sealed class Outbox
{
    private const int FirstCapacity = 16;

    // A ring buffer whose length is a power of two.
    private byte[][] _records = new byte[FirstCapacity][];
    private long _next;

    /// <summary>The number of the oldest unacknowledged record, which is also the count of the acknowledged records.</summary>
    public long First { get; private set; }

    /// <summary>The count of the records that were ever given to a connection.</summary>
    public long Transmitted { get; private set; }

    /// <summary>The number that the next appended record gets.</summary>
    public long End { get; private set; }

    public long Bytes { get; private set; }

    public bool IsEmpty => First == End;

    public bool HasUnsent => _next < End;

    public byte[] this[long number] => Slot(number);

    public void Append(byte[] record)
    {
        if (End - First == _records.Length)
        {
            MoveTo(new byte[2 * _records.Length][], First);
        }

        Slot(End++) = record;
        Bytes += CostOf(record);
    }

    public byte[] DequeueUnsent()
    {
        var record = Slot(_next++);
        Transmitted = Math.Max(Transmitted, _next);
        return record;
    }

    /// <summary>Removes the records that the other end has received. Returns false if the count has fallen, or exceeds the records that were sent.</summary>
    public bool TryAcknowledge(ulong received)
    {
        if (received < (ulong)First || received > (ulong)Transmitted)
        {
            return false;
        }

        for (; First < (long)received; First++)
        {
            Bytes -= CostOf(Slot(First));
            Slot(First) = null!;
        }

        _next = Math.Max(_next, First);
        return true;
    }

    /// <summary>Marks all unacknowledged records as unsent, so that a new connection sends them again.</summary>
    public void Rewind() => _next = First;

    /// <summary>Puts another record under the same number. The other end receives either the old or the new record, so both ends keep the same count.</summary>
    public void Replace(long number, byte[] record)
    {
        if (number >= First && number < End)
        {
            Bytes += CostOf(record) - CostOf(Slot(number));
            Slot(number) = record;
        }
    }

    /// <summary>Numbers the records from zero, for a receiver that has lost its count.</summary>
    public void Renumber()
    {
        MoveTo(new byte[_records.Length][], 0);
        End -= First;
        First = 0;
        Transmitted = 0;
        _next = 0;
    }

    /// <summary>Shrinks the ring buffer if the outbox is empty, to free the memory of a past burst.</summary>
    public void Trim() => _records = IsEmpty ? new byte[FirstCapacity][] : _records;

    private static int CostOf(byte[] record) => record.Length + MessageBounds.Overhead;

    private ref byte[] Slot(long number) => ref _records[number & (_records.Length - 1)];

    private void MoveTo(byte[][] ring, long newFirst)
    {
        for (var number = First; number < End; number++)
        {
            ring[(number - First + newFirst) & (ring.Length - 1)] = Slot(number);
        }

        _records = ring;
    }
}
