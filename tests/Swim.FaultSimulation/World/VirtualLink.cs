namespace Swim.FaultSimulation;

/// <summary>One direction of a machine's link to the network. All that the machine sends, or all that it receives, shares its bandwidth.</summary>
internal sealed class VirtualLink(VirtualCluster cluster, VirtualMachine machine)
{
    /// <summary>The headers of IPv4 and UDP.</summary>
    public const int DatagramHeaders = 28;

    /// <summary>The headers of IPv4 and TCP, with its timestamps.</summary>
    public const int SegmentHeaders = 52;

    /// <summary>The bytes that a TCP connection sends before the other connections of the link get their turn.</summary>
    public const int TurnBytes = 8 << 10;

    // The buffer of the link holds packets for this long. TCP slows down before it overflows, and datagrams do not.
    private const long BufferTicks = TimeSpan.TicksPerSecond / 10;

    private long _busyUntil;
    private long _busyWithDatagramsUntil;

    /// <summary>Occupies the link with these bytes of a TCP connection, and returns the ticks until the bytes have passed.</summary>
    public long Carry(int bytes)
    {
        if (machine.BitsPerSecond is null)
        {
            return 0;
        }

        _busyUntil = Math.Max(_busyUntil, cluster.Ticks) + TicksFor(bytes);
        return _busyUntil - cluster.Ticks;
    }

    /// <summary>Returns the ticks until a datagram has passed, or null if the buffer has no room for it.</summary>
    public long? CarryDatagram(int bytes)
    {
        if (machine.BitsPerSecond is null)
        {
            return 0;
        }

        if (_busyWithDatagramsUntil - cluster.Ticks > BufferTicks)
        {
            return null;
        }

        _busyWithDatagramsUntil = Math.Max(_busyWithDatagramsUntil, cluster.Ticks) + TicksFor(bytes);
        return Math.Min(Carry(bytes), BufferTicks + TicksFor(bytes));
    }

    private long TicksFor(int bytes) => TicksOf(8 * bytes / machine.BitsPerSecond!.Value);
}
