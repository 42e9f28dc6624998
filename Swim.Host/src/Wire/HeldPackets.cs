namespace Swim.Host;

/// <summary>A packet whose sender has not proved yet that it is there.</summary>
internal readonly record struct HeldPacket(
    PacketNumber Number,
    byte[] Data,
    StreamConnection? Connection,
    long Since
);

/// <summary>
/// The packets that wait for a proof, at most 4,096 and at most 1 MiB in all. The earliest are evicted. What no sender proves for
/// some seconds is a copy of an old packet, most likely.
/// </summary>
internal sealed class HeldPackets(TimeProvider clock)
{
    // As many as the queue of received packets holds by default, because all answers to a query may be queued before the first proof.
    private const int MaxCount = 4096;
    private const int MaxBytes = 1 << 20;

    private readonly List<HeldPacket> _packets = [];
    private int _bytes;

    /// <summary>When the earliest packet is stale, as a timestamp of the clock; the largest value without any.</summary>
    public long StaleAt =>
        _packets.Count == 0
            ? long.MaxValue
            : _packets[0].Since + (long)(SendingSession.Freshness.TotalSeconds * clock.TimestampFrequency);

    /// <summary>Keeps a copy.</summary>
    /// <returns>Whether no packet of this session was kept within the last quarter of a second.</returns>
    public bool Add(PacketNumber number, ReadOnlySpan<byte> packet, StreamConnection? connection)
    {
        var now = clock.GetTimestamp();
        var isFirst = !_packets.Exists(held =>
            held.Number.Session == number.Session
            && clock.GetElapsedTime(held.Since, now) < TimeSpan.FromMilliseconds(250)
        );
        _packets.Add(new HeldPacket(number, packet.ToArray(), connection, now));
        _bytes += packet.Length;
        return isFirst;
    }

    /// <summary>Takes the earliest packet of a session that proved to be there.</summary>
    public bool TryTake(ulong session, out HeldPacket packet) =>
        TryTakeAt(_packets.FindIndex(held => held.Number.Session == session), out packet);

    /// <summary>Takes a packet that no sender proved in time, or that is evicted.</summary>
    public bool TryTakeStale(out HeldPacket packet)
    {
        var isFull = _packets.Count > MaxCount || _bytes > MaxBytes;
        return TryTakeAt(
            isFull || (_packets.Count > 0 && clock.GetTimestamp() >= StaleAt) ? 0 : -1,
            out packet
        );
    }

    private bool TryTakeAt(int index, out HeldPacket packet)
    {
        if (index < 0)
        {
            packet = default;
            return false;
        }

        packet = _packets[index];
        _packets.RemoveAt(index);
        _bytes -= packet.Data.Length;
        return true;
    }
}
