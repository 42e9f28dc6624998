using System.Collections;

namespace Swim.Host;

/// <summary>Gets the items of a request that has been answered, and those of them that its receiver may lack.</summary>
internal delegate void ItemsAnswered(SharedItem<NodeIdentity>[] sent, SharedItem<NodeIdentity>[] lacking);

/// <summary>
/// R17.8: the reply to a request with states or events, which says which of them the receiver lacks. For a notice that means that it wants the
/// content (R16.12), and for a whole item that it had no room (R17.10).
/// </summary>
internal static class ItemReceipt
{
    /// <summary>The reply is shorter than the items of its request (R18.4).</summary>
    public static byte[] Write(
        IEnumerable<SharedItem<NodeIdentity>> items,
        Func<SharedItem<NodeIdentity>, bool> lacks
    )
    {
        var flags = new BitArray(items.Select(lacks).ToArray());
        var bits = new byte[(flags.Length + 7) / 8];
        flags.CopyTo(bits, 0);
        var writer = new FieldWriter(sizeof(ushort) + bits.Length);
        writer.WriteNumber((ushort)flags.Length);
        writer.WriteBytes(bits);
        return writer.ToArray();
    }

    /// <summary>Returns those of the items of a request that its receiver may lack.</summary>
    public static SharedItem<NodeIdentity>[] Read(
        ReadOnlyMemory<byte> reply,
        SharedItem<NodeIdentity>[] items
    )
    {
        // A member of an earlier release takes whole items, and says nothing of notices.
        if (reply.IsEmpty)
        {
            return Array.FindAll(items, item => item.IsNotice);
        }

        // A receiver leaves out an item whose version it does not believe (R17.2), and its bits then belong to other items.
        var reader = new FieldReader(reply.Span);
        var count = reader.ReadNumber<ushort>();
        var flags = new BitArray(reader.Rest.ToArray());
        return count != items.Length || flags.Length < count
            ? items
            : [.. items.Where((_, index) => flags[index])];
    }
}
