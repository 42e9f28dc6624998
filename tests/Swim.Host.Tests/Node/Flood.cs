namespace Swim.Host.Tests;

/// <summary>Forty thousand datagrams a second, for three seconds or for SWIM_FLOOD_SECONDS.</summary>
internal static class Flood
{
    public static TimeSpan Duration { get; } =
        TimeSpan.FromSeconds(
            double.TryParse(Environment.GetEnvironmentVariable("SWIM_FLOOD_SECONDS"), out var seconds)
                ? seconds
                : 3
        );

    /// <summary>Each from another sender on this machine, where nothing listens.</summary>
    public static Func<long, byte[]> OfStrangers(MessageKind kind, SwimNode target) =>
        number =>
            RawPacket.Encode(
                Header(kind, new(IPEndPoint.Parse($"{0x7F400000 + number}:9"), 1), target.Identity)
            );

    /// <summary>Noise in envelopes that name the key, each of another session.</summary>
    public static Func<long, byte[]> OfForgeries(SwimKey key)
    {
        var (packet, tag) = (new byte[300], Envelope.TagOf("swim"));
        new Random(1).NextBytes(packet);
        return number =>
        {
            Envelope.WriteStart(packet, tag, Envelope.PacketKind, key.Number, new((ulong)number, 1));
            return packet;
        };
    }

    /// <summary>Of every eight, the first is a copy of a captured packet, the second too long, and the rest noise or damaged.</summary>
    public static Func<long, byte[]> OfJunk(byte[][] captured, int maxPacketSize)
    {
        var random = new Random(1);
        return number =>
            (number % 8, captured[random.Next(captured.Length)]) switch
            {
                (0, var good) => good,
                (1, var good) => [.. good[..5], .. Noise(maxPacketSize, 3 * maxPacketSize)],
                (2, _) => Noise(0, 64),
                (3, _) => Noise(0, maxPacketSize),
                (4, var good) => [.. good[..11], .. Noise(1, maxPacketSize - 11)],
                (5, var good) => Flipped([.. good]),
                (_, var good) => good[..random.Next(good.Length)],
            };

        byte[] Noise(int least, int most)
        {
            var noise = new byte[random.Next(least, most + 1)];
            random.NextBytes(noise);
            return noise;
        }

        // The checksum is certain to show up to three flips in a packet of this size.
        byte[] Flipped(byte[] bytes)
        {
            var places = Enumerable.Range(0, random.Next(1, 4)).Select(_ => random.Next(bytes.Length * 8));
            places.Distinct().ToList().ForEach(place => bytes[place / 8] ^= (byte)(1 << (place % 8)));
            return bytes;
        }
    }

    /// <summary>Returns how many were sent.</summary>
    public static async Task<long> RunAsync(SwimNode target, Func<long, byte[]> next)
    {
        using var sender = new RawPeer();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        var (clock, sent) = (Stopwatch.StartNew(), 0L);
        for (; clock.Elapsed < Duration; await pace.WaitForNextTickAsync(Deadline.Token))
        {
            for (var due = (long)(clock.Elapsed.TotalSeconds * 40_000); sent < due; sent++)
            {
                sender.Send(next(sent), target);
            }
        }

        return sent;
    }
}
