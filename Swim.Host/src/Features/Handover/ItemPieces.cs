namespace Swim.Host;

/// <summary>
/// R17.8: carries a long item of a leaving member in datagrams, because no stream leads to its successor. The static members write the pieces,
/// and an instance puts together those of other members. A sender has one item on its way at a time.
/// </summary>
internal sealed class ItemPieces(HostedMember member) : Feature
{
    private const string Key = SharedItem.ReservedPrefix + "piece";

    // Each takes up to 64 KiB. The piece of a further sender drops the oldest item.
    private const int MaxSenders = 64;

    private const int MinPieceLength = 64;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(30);

    private readonly List<Assembly> _assemblies = [];

    /// <summary>What the reply to a piece says. A member of an earlier release ignores the piece, and its reply is empty.</summary>
    public enum Receipt : byte
    {
        Ignored,
        Stored,

        /// <summary>The receiver has the whole item, or a later one.</summary>
        Complete,

        /// <summary>The receiver has no room for the item (R17.10).</summary>
        Dropped,
    }

    /// <summary>Returns the requests for an item, or none if a datagram has too little room.</summary>
    /// <param name="room">The bytes that a datagram has for the body and the items of a request.</param>
    /// <param name="received">Gets the receipt of each piece.</param>
    public static IEnumerable<HandoverRequest> Split(
        HostedMember member,
        SharedItem<NodeIdentity> item,
        int room,
        Action<Receipt> received
    )
    {
        var length = room - sizeof(Receipt) - member.Instance.SizeOf(PieceOf(item, 0, 0));

        for (var offset = 0; length >= MinPieceLength && offset < item.Length; offset += length)
        {
            yield return new(HandoverKind.Take, new byte[sizeof(Receipt)])
            {
                Items = [PieceOf(item, offset, Math.Min(length, item.Length - offset))],
                Replied = body => received(body.IsEmpty ? Receipt.Ignored : (Receipt)body.Span[0]),
            };
        }
    }

    public static bool IsPiece(SharedItem<NodeIdentity> item) =>
        item is { Kind: SharedItemKind.Answer, Key: Key };

    /// <summary>Stores a piece, and takes its item once that is whole.</summary>
    public Receipt Take(NodeIdentity source, SharedItem<NodeIdentity> piece)
    {
        var reader = new FieldReader(piece.Content.Span);
        var kind = (SharedItemKind)reader.ReadNumber((byte)SharedItemKind.Event);
        var key = reader.ReadText();
        var length = (int)reader.ReadNumber((uint)SharedItem.MaxLength);
        var offset = (int)reader.ReadNumber((uint)SharedItem.MaxLength);
        var bytes = piece.Content[Math.Min(HeadSizeOf(key), piece.Content.Length)..];

        if (
            reader.HasFailed
            || kind == SharedItemKind.Metadata
            || key.Length is 0 or > SharedItem.MaxKeyLength
            || offset + bytes.Length > length
            || member.IsDefunct
            || !RecentLeaves.HasLeft(member, source)
        )
        {
            return Receipt.Ignored;
        }

        var notice = new SharedItem<NodeIdentity>(kind, key, piece.Owner, piece.Version, length, default);

        if (!member.Snapshot.Data.Lacks(notice) && !member.Snapshot.Data.LacksContent(notice))
        {
            return Receipt.Complete;
        }

        if (member.Snapshot.Data.Drops(notice))
        {
            return Receipt.Dropped;
        }

        DueAt = member.Clock.After(IdleTime);
        var assembly = AssemblyOf(source, notice);
        bytes.CopyTo(assembly.Content.AsMemory(offset));
        assembly.Pieces[offset] = bytes.Length;

        if (assembly.Pieces.Values.Sum() < length)
        {
            return assembly.Pieces.Count <= length / MinPieceLength + 1 ? Receipt.Stored : Drop(assembly);
        }

        _assemblies.Remove(assembly);
        var item = new SharedItem<NodeIdentity>(
            kind,
            key,
            piece.Owner,
            piece.Version,
            length,
            assembly.Content
        );
        member.Instance.Adopt(item.WithAgeOf(piece), member.Runtime);
        return Receipt.Complete;
    }

    /// <summary>No piece has come for a long time, so the senders have ended.</summary>
    public override void Tick() => _assemblies.Clear();

    private static int HeadSizeOf(string key) =>
        sizeof(byte) + FieldWriter.SizeOfText(key) + (2 * sizeof(uint));

    private static SharedItem<NodeIdentity> PieceOf(SharedItem<NodeIdentity> item, int offset, int length)
    {
        var writer = new FieldWriter(HeadSizeOf(item.Key) + length);
        writer.WriteNumber((byte)item.Kind);
        writer.WriteText(item.Key);
        writer.WriteNumber((uint)item.Length);
        writer.WriteNumber((uint)offset);
        writer.WriteBytes(item.Content.Span.Slice(offset, length));
        var content = writer.ToArray();
        return new SharedItem<NodeIdentity>(
            SharedItemKind.Answer,
            Key,
            item.Owner,
            item.Version,
            content.Length,
            content
        ).WithAgeOf(item);
    }

    /// <summary>No sender of this release has so many pieces for an item.</summary>
    private Receipt Drop(Assembly assembly)
    {
        _assemblies.Remove(assembly);
        return Receipt.Ignored;
    }

    private Assembly AssemblyOf(NodeIdentity source, SharedItem<NodeIdentity> notice)
    {
        if (_assemblies.Find(one => one.Source == source && one.Notice.Equals(notice)) is { } begun)
        {
            return begun;
        }

        _assemblies.RemoveAll(one => one.Source == source);
        _assemblies.RemoveRange(0, _assemblies.Count == MaxSenders ? 1 : 0);
        _assemblies.Add(new(source, notice, new byte[notice.Length], []));
        return _assemblies[^1];
    }

    /// <param name="Pieces">The length of the piece at each offset.</param>
    private sealed record Assembly(
        NodeIdentity Source,
        SharedItem<NodeIdentity> Notice,
        byte[] Content,
        Dictionary<int, int> Pieces
    );
}
