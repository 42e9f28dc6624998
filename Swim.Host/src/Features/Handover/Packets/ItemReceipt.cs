using System.Collections;

namespace Swim.Host;

/// <summary>Is called with the items of an answered request, and with those items that the receiver may lack.</summary>
internal delegate void ItemsAnswered(SharedItem<NodeIdentity>[] sent, SharedItem<NodeIdentity>[] lacking);

/// <summary>
/// R17.8: the reply to a request with states or events, which says which items the receiver lacks. For a notice (an item without its content), the receiver
/// wants the content (R16.12). For a whole item, the receiver had no room (R17.10).
/// </summary>
internal static class ItemReceipt
{
    /// <summary>Writes a count and one bit for each item, so the reply is shorter than the items of its request (R18.4).</summary>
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

    /// <summary>Returns the items of a request that the receiver may lack.</summary>
    public static SharedItem<NodeIdentity>[] Read(
        ReadOnlyMemory<byte> reply,
        SharedItem<NodeIdentity>[] items
    )
    {
        // A receiver omits an item whose version it rejects (R17.2). The bits then belong to other items, so all items count as lacking.
        var reader = new FieldReader(reply.Span);
        var count = reader.ReadNumber<ushort>();
        var flags = new BitArray(reader.Rest.ToArray());
        return count != items.Length || flags.Length < count
            ? items
            : [.. items.Where((_, index) => flags[index])];
    }
}
