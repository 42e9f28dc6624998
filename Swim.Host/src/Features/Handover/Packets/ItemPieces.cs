namespace Swim.Host;

/// <summary>
/// Carries a long item in datagrams where no stream passes. A leaving member sends the pieces to its successor (R17.8), and a joining member asks for pieces
/// (R17.7). The static members write the requests, and an instance serves the requests of other members and reassembles the pieces. Only one item at a time is
/// in transit between two members.
/// </summary>
internal sealed class ItemPieces(HostedMember member) : Feature
{
    private const string PieceKey = SharedItem.ReservedPrefix + "piece";
    private const string BlankKey = SharedItem.ReservedPrefix + "blank";

    // Limits the peers with an item in transit, because each item needs up to 128 KiB. A piece from a further peer evicts the oldest item.
    private const int MaxPeers = 64;

    private const int MinPieceLength = 64;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(30);

    private readonly List<Assembly> _assemblies = [];

    // The value that each joining member is fetching. The value is kept here, because a key can change faster than its pieces travel.
    private readonly List<(NodeIdentity Asker, SharedItem<NodeIdentity> Value)> _served = [];

    /// <summary>What the reply to a piece or a blank says.</summary>
    public enum Receipt : byte
    {
        Ignored,

        /// <summary>The receiver has stored the piece, or has looked for the value of the blank.</summary>
        Stored,

        /// <summary>The receiver has the whole item, or a later version.</summary>
        Complete,

        /// <summary>The receiver has no room for the item (R17.10).</summary>
        Dropped,
    }

    /// <summary>Returns the requests that send an item, or none if a datagram has too little room.</summary>
    /// <param name="room">The bytes that a datagram has for the body and the items of a request.</param>
    /// <param name="received">Is called with the receipt of each piece.</param>
    public static IEnumerable<HandoverRequest> Split(
        HostedMember member,
        SharedItem<NodeIdentity> item,
        int room,
        Action<Receipt> received
    ) => Split(member, PieceKey, item, room, received);

    /// <summary>Returns the requests for the content of a notice. Each has a blank, which is a piece of zeros that makes room for the reply (R18.4).</summary>
    public static IEnumerable<HandoverRequest> AskFor(
        HostedMember member,
        SharedItem<NodeIdentity> notice,
        int room
    ) => Split(member, BlankKey, WithContent(notice, new byte[notice.Length]), room, _ => { });

    public static bool IsPiece(SharedItem<NodeIdentity> item) =>
        item is { Kind: SharedItemKind.Answer, Key: PieceKey };

    public static bool IsBlank(SharedItem<NodeIdentity> item) =>
        item is { Kind: SharedItemKind.Answer, Key: BlankKey };

    /// <summary>Returns the notice of the item that a piece belongs to; null if the piece is damaged.</summary>
    public static SharedItem<NodeIdentity>? NoticeOf(SharedItem<NodeIdentity> piece) => Read(piece)?.Notice;

    /// <summary>Returns the piece that a blank requests, no longer than the blank and possibly of another version; none if the key has no value.</summary>
    public SharedItem<NodeIdentity>[] Fill(NodeIdentity asker, SharedItem<NodeIdentity> blank)
    {
        if (
            Read(blank) is not { Notice.Kind: SharedItemKind.State } asked
            || Serve(asker, asked.Notice) is not { } value
        )
        {
            return [];
        }

        var room = member.Instance.SizeOf(blank) - member.Instance.SizeOf(PieceOf(PieceKey, value, 0, 0));
        var offset = Math.Min(asked.Offset, value.Length);
        return room < 0 ? [] : [PieceOf(PieceKey, value, offset, Math.Min(room, value.Length - offset))];
    }

    /// <summary>Stores a piece, and passes the item to the core once all pieces have arrived.</summary>
    public Receipt Store(NodeIdentity source, SharedItem<NodeIdentity> piece)
    {
        if (Read(piece) is not var (notice, offset, bytes) || member.IsDefunct)
        {
            return Receipt.Ignored;
        }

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
        assembly.HasByte.AsSpan(offset, bytes.Length).Fill(true);

        if (assembly.HasByte.AsSpan().Contains(false))
        {
            return Receipt.Stored;
        }

        _assemblies.Remove(assembly);
        var item = WithContent(notice, assembly.Content);
        member.Instance.Adopt(item.WithAgeOf(piece), member.Runtime);
        return Receipt.Complete;
    }

    /// <summary>Drops all items in transit. The tick is due only after a long time without pieces or blanks, when their senders are gone or done.</summary>
    public override void Tick()
    {
        _assemblies.Clear();
        _served.Clear();
    }

    private static IEnumerable<HandoverRequest> Split(
        HostedMember member,
        string key,
        SharedItem<NodeIdentity> item,
        int room,
        Action<Receipt> received
    )
    {
        var length = room - sizeof(Receipt) - member.Instance.SizeOf(PieceOf(key, item, 0, 0));

        for (var offset = 0; length >= MinPieceLength && offset < item.Length; offset += length)
        {
            yield return new(HandoverKind.Store, new byte[sizeof(Receipt)])
            {
                Items = [PieceOf(key, item, offset, Math.Min(length, item.Length - offset))],
                Replied = body => received(body.IsEmpty ? Receipt.Ignored : (Receipt)body.Span[0]),
            };
        }
    }

    private static int HeadSizeOf(string key) =>
        sizeof(byte) + FieldWriter.SizeOfText(key) + (2 * sizeof(uint));

    private static SharedItem<NodeIdentity> WithContent(SharedItem<NodeIdentity> notice, byte[] content) =>
        new(notice.Kind, notice.Key, notice.Owner, notice.Version, notice.Length, content);

    private static SharedItem<NodeIdentity> PieceOf(
        string key,
        SharedItem<NodeIdentity> item,
        int offset,
        int length
    )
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
            key,
            item.Owner,
            item.Version,
            content.Length,
            content
        ).WithAgeOf(item);
    }

    private static (SharedItem<NodeIdentity> Notice, int Offset, ReadOnlyMemory<byte> Bytes)? Read(
        SharedItem<NodeIdentity> piece
    )
    {
        var reader = new FieldReader(piece.Content.Span);
        var kind = (SharedItemKind)reader.ReadNumber((byte)SharedItemKind.Event);
        var key = reader.ReadText();
        var length = (int)reader.ReadNumber((uint)SharedItem.MaxLength);
        var offset = (int)reader.ReadNumber((uint)SharedItem.MaxLength);
        var bytes = piece.Content[Math.Min(HeadSizeOf(key), piece.Content.Length)..];
        var isDamaged =
            reader.HasFailed
            || kind == SharedItemKind.Metadata
            || key.Length is 0 or > SharedItem.MaxKeyLength
            || offset + bytes.Length > length;
        return isDamaged
            ? null
            : (new(kind, key, piece.Owner, piece.Version, length, default), offset, bytes);
    }

    private SharedItem<NodeIdentity>? Serve(NodeIdentity asker, SharedItem<NodeIdentity> asked)
    {
        DueAt = member.Clock.After(IdleTime);

        if (
            _served.Find(one => one.Asker == asker).Value is { } begun
            && begun.Key == asked.Key
            && (begun.Version > asked.Version || begun.Notice.Equals(asked))
        )
        {
            return begun;
        }

        if (member.Snapshot.Data.Find(asked) is not { IsNotice: false } value)
        {
            return null;
        }

        _served.RemoveAll(one => one.Asker == asker);
        _served.RemoveRange(0, _served.Count == MaxPeers ? 1 : 0);
        _served.Add((asker, value));
        return value;
    }

    private Assembly AssemblyOf(NodeIdentity source, SharedItem<NodeIdentity> notice)
    {
        if (_assemblies.Find(one => one.Source == source && one.Notice.Equals(notice)) is { } begun)
        {
            return begun;
        }

        _assemblies.RemoveAll(one => one.Source == source);
        _assemblies.RemoveRange(0, _assemblies.Count == MaxPeers ? 1 : 0);
        _assemblies.Add(new(source, notice, new byte[notice.Length], new bool[notice.Length]));
        return _assemblies[^1];
    }

    /// <param name="HasByte">Which bytes have arrived. Pieces can overlap, because a source that leaves sends the value that was being fetched.</param>
    private sealed record Assembly(
        NodeIdentity Source,
        SharedItem<NodeIdentity> Notice,
        byte[] Content,
        bool[] HasByte
    );
}
