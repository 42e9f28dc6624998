using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Swim.Host;

/// <summary>Numbers the encrypted packets that this process sends by one channel, and knows when it sent the last ones.</summary>
internal sealed class SendingSession(TimeProvider clock)
{
    /// <summary>For how long a packet counts as new.</summary>
    public static readonly TimeSpan Freshness = TimeSpan.FromSeconds(5);

    // With more packets in the time of freshness, it is shorter.
    private const int MaxTimes = 65_536;

    // When the last packets were sent, by number. The length is a power of two.
    private long[] _times = new long[64];

    // Random, so that no two processes of a cluster ever use the same number with the same key. Drawn for the first packet,
    // as a member without keys sends none, and need not load the cryptography of the system.
    private ulong? _id;
    private uint _next;
    private long _began = clock.GetTimestamp();

    /// <summary>How long ago the session began.</summary>
    public TimeSpan Age => clock.GetElapsedTime(_began);

    // The lowest number whose time is known.
    private uint First => _next > _times.Length ? _next - (uint)_times.Length : 0;

    /// <summary>The number of the next packet.</summary>
    public PacketNumber Take()
    {
        if (_next == uint.MaxValue)
        {
            (_id, _next, _began) = (null, 0, clock.GetTimestamp());
        }

        var id = _id ??= BinaryPrimitives.ReadUInt64BigEndian(RandomNumberGenerator.GetBytes(sizeof(ulong)));

        if (_next >= _times.Length && _times.Length < MaxTimes && IsWithin(First, Freshness))
        {
            var longer = new long[_times.Length * 2];

            for (var number = First; number < _next; number++)
            {
                longer[number % longer.Length] = _times[number % _times.Length];
            }

            _times = longer;
        }

        _times[_next % _times.Length] = clock.GetTimestamp();
        return new PacketNumber(id, _next++);
    }

    /// <summary>The next packet begins a new session.</summary>
    public void Renew() => (_id, _next) = (null, 0);

    /// <summary>Whether the packet is of this session.</summary>
    public bool Is(PacketNumber packet) => packet.Session == _id;

    /// <summary>Whether this session sent the packet lately.</summary>
    public bool SentLately(PacketNumber packet) =>
        Is(packet) && packet.Number < _next && packet.Number >= First && IsWithin(packet.Number, Freshness);

    /// <summary>The first of the packets that were sent within this time, and within that of freshness.</summary>
    public uint FirstWithin(TimeSpan time)
    {
        var shorter = time < Freshness ? time : Freshness;
        var (low, high) = (First, _next);

        while (low < high)
        {
            var middle = low + (high - low) / 2;
            (low, high) = IsWithin(middle, shorter) ? (low, middle) : (middle + 1, high);
        }

        return low;
    }

    private bool IsWithin(uint number, TimeSpan time) =>
        clock.GetElapsedTime(_times[number % _times.Length]) <= time;
}
