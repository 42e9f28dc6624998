namespace Swim.CSharp.Tests.Support;

/// <summary>Shared items (R17) for the tests that throw dice.</summary>
internal static class AnyItem
{
    /// <summary>The items of a packet of this kind.</summary>
    /// <param name="random">The dice.</param>
    /// <param name="kind">The kind of the packet.</param>
    /// <param name="owner">Chooses the owner of an item.</param>
    public static SharedItem<NodeIdentity>[] Of(Random random, MessageKind kind, Func<NodeIdentity> owner)
    {
        // A packet that is only for items has one at least.
        var fewest = kind > MessageKind.SyncReply ? 1 : 0;
        var count = Message.carriesItems(kind) ? random.Next(fewest, 4) : 0;
        return [.. Enumerable.Range(0, count).Select(_ => Of(random, owner()))];
    }

    /// <summary>An item about one of a few things, so that what is said of them meets.</summary>
    public static SharedItem<NodeIdentity> Of(Random random, NodeIdentity owner)
    {
        var kind = (SharedItemKind)random.Next((int)SharedItemKind.Answer + 1);
        var key = kind == SharedItemKind.Metadata ? "" : Key(random);
        var content = new byte[random.Next(3) * random.Next(20)];
        random.NextBytes(content);
        var item = new SharedItem<NodeIdentity>(
            kind,
            key,
            owner,
            (ulong)random.Next(1, 6),
            content.Length,
            content
        );

        return random.Next(4) == 0 ? item.Notice : item;
    }

    /// <summary>One of a few keys.</summary>
    public static string Key(Random random) => $"größe {random.Next(4)}";
}
