using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Swim;

/// <summary>
/// CRC-32C (Castagnoli), the checksum of packets and of recordings: reflected polynomial <c>82F63B78</c>,
/// initial value and final XOR <c>FFFFFFFF</c>.
/// </summary>
internal static class Crc32C
{
    // The bytes of one of three parts that are summed side by side.
    private const int Part = 64;

    // What a checksum is multiplied by to move it past one part, and past two.
    private static readonly Vector128<ulong> Shifts = Vector128.Create(Shift(Part), Shift(2 * Part));

    /// <summary>The checksum of the bytes; 0 if there are none.</summary>
    public static uint Of(ReadOnlySpan<byte> data)
    {
        var checksum = uint.MaxValue;

        if (data.Length >= 3 * Part && Pclmulqdq.IsSupported)
        {
            var length = data.Length - (data.Length % (3 * Part));
            checksum = OfParts(MemoryMarshal.Cast<byte, ulong>(data[..length]));
            data = data[length..];
        }

        foreach (var word in MemoryMarshal.Cast<byte, ulong>(data))
        {
            // CRC-32C takes the lowest byte first, which is the order in memory on little-endian machines.
            checksum = BitOperations.Crc32C(
                checksum,
                BitConverter.IsLittleEndian ? word : BinaryPrimitives.ReverseEndianness(word)
            );
        }

        var rest = data[(data.Length & ~7)..];

        if (BinaryPrimitives.TryReadUInt32LittleEndian(rest, out var half))
        {
            checksum = BitOperations.Crc32C(checksum, half);
            rest = rest[sizeof(uint)..];
        }

        foreach (var octet in rest)
        {
            checksum = BitOperations.Crc32C(checksum, octet);
        }

        return ~checksum;
    }

    /// <summary>The processor takes three cycles for a word, but works on three sums at once.</summary>
    private static uint OfParts(ReadOnlySpan<ulong> words)
    {
        const int Words = Part / sizeof(ulong);
        var first = uint.MaxValue;

        for (; words.Length >= 3 * Words; words = words[(3 * Words)..])
        {
            uint second = 0;
            uint third = 0;

            for (var at = 0; at < Words; at++)
            {
                first = BitOperations.Crc32C(first, words[at]);
                second = BitOperations.Crc32C(second, words[Words + at]);
                third = BitOperations.Crc32C(third, words[(2 * Words) + at]);
            }

            var sums = Vector128.Create((ulong)second, first);
            var moved =
                Pclmulqdq.CarrylessMultiply(sums, Shifts, 0x00)
                ^ Pclmulqdq.CarrylessMultiply(sums, Shifts, 0x11);
            first = BitOperations.Crc32C(0, moved.ToScalar()) ^ third;
        }

        return first;
    }

    // The polynomial x^(8 * bytes - 33): the multiplication and the last sum add 33 to its power.
    private static ulong Shift(int bytes)
    {
        uint power = 1;

        for (var at = sizeof(ulong); at < bytes; at++)
        {
            power = BitOperations.Crc32C(power, (byte)0);
        }

        return power;
    }
}
