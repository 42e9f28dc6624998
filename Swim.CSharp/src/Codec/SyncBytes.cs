using System.Buffers.Binary;
using System.Numerics;
using Swim.Core;

namespace Swim;

/// <summary>
/// What stands between the header and the updates of a packet: the digest of an Ack (R16.2), and the part of a message
/// of a sync (R16.3). <c>spec/wire-format.md</c> describes it byte by byte.
/// </summary>
internal static class SyncBytes
{
    private const int SumSize = sizeof(ulong);
    private const int PlacesSize = 2 * sizeof(uint);
    private const byte MaxRangeBits = 8;

    // Above the number of bits of the ranges: shared items follow the part.
    private const byte HasItems = 0x80;

    /// <summary>Writes what a packet of this kind has; false if there is no room.</summary>
    public static bool TryWrite<TIdentity>(
        in Packet<TIdentity> packet,
        Span<byte> destination,
        out int written
    )
    {
        written = 0;
        var kind = Packet.header(packet).Kind;

        if (kind == MessageKind.Ack)
        {
            written = Packet.digestSize(packet);
            return written == 0 || BinaryPrimitives.TryWriteUInt64BigEndian(destination, packet.Digest);
        }

        if (!Message.isSync(kind))
        {
            return true;
        }

        if (packet.Sync is not { } part)
        {
            return false;
        }

        written = SyncPart.SizeOf(part.Sums.Length, part.Ranges.Length);

        if (destination.Length < written)
        {
            return false;
        }

        if (kind == MessageKind.SyncDigest)
        {
            WriteSums(part.Sums, destination);
        }
        else
        {
            WriteRanges(part, destination);
            destination[0] |= packet.Items.Count > 0 ? HasItems : (byte)0;
        }

        return true;
    }

    /// <summary>Takes what a packet of this kind has from the front of <paramref name="rest"/>.</summary>
    public static bool TryRead(
        MessageKind kind,
        ref ReadOnlySpan<byte> rest,
        out ulong digest,
        out SyncPart? part,
        out bool hasItems
    )
    {
        digest = 0;
        part = null;
        hasItems = kind > MessageKind.SyncReply;

        if (kind == MessageKind.Ack)
        {
            if (rest.IsEmpty)
            {
                return true;
            }

            if (!BinaryPrimitives.TryReadUInt64BigEndian(rest, out digest))
            {
                return false;
            }

            rest = rest[SumSize..];
            return digest != 0 || !rest.IsEmpty;
        }

        if (!Message.isSync(kind))
        {
            return true;
        }

        if (rest.IsEmpty)
        {
            return false;
        }

        var bits = rest[0];

        if (kind != MessageKind.SyncDigest && (bits & HasItems) != 0)
        {
            hasItems = true;
            bits -= HasItems;
        }

        if (bits > MaxRangeBits)
        {
            return false;
        }

        var count = 1 << bits;
        var size = kind == MessageKind.SyncDigest ? SyncPart.SizeOf(count, 0) : SyncPart.SizeOf(0, count);

        if (rest.Length < size)
        {
            return false;
        }

        part =
            kind == MessageKind.SyncDigest
                ? ReadSums(rest[1..size], count)
                : ReadRanges(rest[1..size], count);
        rest = rest[size..];
        return part is not null;
    }

    private static void WriteSums(ulong[] sums, Span<byte> destination)
    {
        destination[0] = (byte)BitOperations.Log2((uint)sums.Length);

        for (var range = 0; range < sums.Length; range++)
        {
            BinaryPrimitives.WriteUInt64BigEndian(destination[(1 + (range * SumSize))..], sums[range]);
        }
    }

    private static SyncPart? ReadSums(ReadOnlySpan<byte> source, int count)
    {
        var sums = new ulong[count];

        for (var range = 0; range < count; range++)
        {
            sums[range] = BinaryPrimitives.ReadUInt64BigEndian(source[(range * SumSize)..]);
        }

        return SyncPart.OfSums(sums);
    }

    private static void WriteRanges(SyncPart part, Span<byte> destination)
    {
        var ranges = part.Ranges;
        var size = SyncPart.SizeOf(0, ranges.Length);
        destination[..size].Clear();
        destination[0] = (byte)BitOperations.Log2((uint)ranges.Length);

        for (var range = 0; range < ranges.Length; range++)
        {
            if (ranges[range])
            {
                destination[1 + (range / 8)] |= (byte)(1 << (range % 8));
            }
        }

        var places = destination[(size - PlacesSize)..];
        BinaryPrimitives.WriteUInt32BigEndian(places, part.First);
        BinaryPrimitives.WriteUInt32BigEndian(places[sizeof(uint)..], part.Last);
    }

    private static SyncPart? ReadRanges(ReadOnlySpan<byte> source, int count)
    {
        var ranges = new bool[count];

        for (var range = 0; range < count; range++)
        {
            ranges[range] = (source[range / 8] & (1 << (range % 8))) != 0;
        }

        var first = BinaryPrimitives.ReadUInt32BigEndian(source[^PlacesSize..]);
        var last = BinaryPrimitives.ReadUInt32BigEndian(source[^sizeof(uint)..]);

        // Every value has one encoding: the bits that are for no range are 0.
        var isGood = first <= last && (count >= 8 || source[0] >> count == 0);
        return isGood ? SyncPart.OfRanges(ranges, first, last) : null;
    }
}
