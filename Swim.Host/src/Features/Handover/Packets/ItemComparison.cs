using System.Collections;
using System.Numerics;
using Swim.Core;

namespace Swim.Host;

/// <summary>Finds in one round trip the ranges in which the items of two members differ, so that a leaving member sends only those ranges.</summary>
internal static class ItemComparison
{
    /// <param name="data">The items of the member that asks.</param>
    /// <param name="differing">Gets the items that the other member may lack.</param>
    public static HandoverRequest Request(
        SharedData<NodeIdentity> data,
        Action<IEnumerable<SharedItem<NodeIdentity>>> differing
    )
    {
        var ranges = DigestModule.Ranges;
        return new(HandoverKind.Compare, WriteChecksums(data, ranges)) { Replied = Read };

        void Read(ReadOnlyMemory<byte> reply)
        {
            var isEqual = new BitArray(reply.ToArray()) { Length = ranges };
            differing(data.Items.Where(item => !isEqual[data.RangeOf(item, ranges)]));
        }
    }

    public static byte[] WriteChecksums(SharedData<NodeIdentity> data, int ranges)
    {
        var writer = new FieldWriter(ranges * sizeof(uint));

        foreach (var checksum in data.Checksums(ranges))
        {
            writer.WriteNumber((uint)checksum);
        }

        return writer.ToArray();
    }

    /// <summary>Returns a bit for each range, which is set if the checksums are equal. An empty answer therefore asks for all items.</summary>
    public static byte[] Answer(SharedData<NodeIdentity> data, ReadOnlySpan<byte> checksums)
    {
        var isEqual = Compare(data, checksums);
        var answer = new byte[(isEqual.Length + 7) / 8];
        isEqual.CopyTo(answer, 0);
        return answer;
    }

    /// <summary>Returns the items in the ranges whose checksums differ from those of another member.</summary>
    public static IEnumerable<SharedItem<NodeIdentity>> Differing(
        SharedData<NodeIdentity> data,
        ReadOnlySpan<byte> checksums
    )
    {
        var isEqual = Compare(data, checksums);
        return isEqual.HasAllSet()
            ? []
            : data.Items.Where(item => !isEqual[data.RangeOf(item, isEqual.Length)]);
    }

    /// <summary>Returns a bit for each range, set if the checksums are equal; no bits if the number of checksums is invalid.</summary>
    private static BitArray Compare(SharedData<NodeIdentity> data, ReadOnlySpan<byte> checksums)
    {
        var ranges = checksums.Length / sizeof(uint);

        if (ranges > DigestModule.Ranges || !BitOperations.IsPow2(ranges))
        {
            return new BitArray(0);
        }

        var reader = new FieldReader(checksums);
        var isEqual = new BitArray(ranges);

        foreach (var (range, checksum) in data.Checksums(ranges).Index())
        {
            isEqual[range] = reader.ReadNumber<uint>() == (uint)checksum;
        }

        return isEqual;
    }
}
