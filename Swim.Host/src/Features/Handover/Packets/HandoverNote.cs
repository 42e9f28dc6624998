namespace Swim.Host;

/// <summary>What a request of a handover asks of its receiver. <c>spec/wire-format.md</c> has the bodies.</summary>
internal enum HandoverKind : byte
{
    /// <summary>Asks for the digest of the receiver's items, and for how long the receiver has been ready.</summary>
    Status,

    /// <summary>Asks which ranges of the receiver's items differ from the sender's.</summary>
    Compare,

    /// <summary>Asks the receiver only to store the records and items of the packet, as it does for the other kinds too.</summary>
    Store,

    /// <summary>Compares remaining lifetimes.</summary>
    Ages,

    /// <summary>Asks for the answer to a query that waits for the sender (R17.3).</summary>
    Collect,

    /// <summary>Asks for the members that have just changed, and for the items that the sender lacks (R17.9).</summary>
    News,
}

/// <summary>Whether the sender of a reply is fetching, is ready or has left.</summary>
internal enum HandoverRole : byte
{
    /// <summary>The note is a request.</summary>
    None,

    /// <summary>The sender may still lack the cluster's items.</summary>
    Fetching,
    Ready,

    /// <summary>The sender has left, and stores no further items.</summary>
    Left,
}

/// <summary>R17.7: the progress that a leaver which was ready reports in a status request, so that a joining member knows how long to wait.</summary>
internal enum LeaverProgress : byte
{
    None,

    /// <summary>The leaver has items that no member has confirmed.</summary>
    IsHandingOver,

    /// <summary>The receiver has confirmed all items of the leaver.</summary>
    HasHandedOver,
}

internal static class HandoverRoles
{
    public static HandoverRole ToRole(this Life life) =>
        life.IsDefunct ? HandoverRole.Left
        : life.HasState ? HandoverRole.Ready
        : HandoverRole.Fetching;
}

/// <summary>
/// A request or a reply of a handover. It travels as the first item of a packet, in the form of an answer to a query.
/// </summary>
/// <param name="Number">A random number, which the reply repeats.</param>
internal sealed record HandoverNote(
    HandoverKind Kind,
    HandoverRole Role,
    uint Number,
    ReadOnlyMemory<byte> Body
)
{
    private const string Key = SharedItem.ReservedPrefix + "handover";
    private const int HeadSize = 6;

    /// <summary>Reads the note in an item. Returns null if the item is no note, or a note of an unknown kind.</summary>
    public static HandoverNote? Of(SharedItem<NodeIdentity> item)
    {
        if (item is not { Kind: SharedItemKind.Answer, Key: Key })
        {
            return null;
        }

        var reader = new FieldReader(item.Content.Span);
        var kind = (HandoverKind)reader.ReadNumber((byte)HandoverKind.News);
        var role = (HandoverRole)reader.ReadNumber((byte)HandoverRole.Left);
        var number = reader.ReadNumber<uint>();
        return reader.HasFailed ? null : new(kind, role, number, item.Content[HeadSize..]);
    }

    /// <param name="asker">The item's owner in both request and reply, so that a longer address cannot make the reply longer (R18.4).</param>
    public SharedItem<NodeIdentity> ToItem(NodeIdentity asker)
    {
        var writer = new FieldWriter(HeadSize + Body.Length);
        writer.WriteNumber((byte)Kind);
        writer.WriteNumber((byte)Role);
        writer.WriteNumber(Number);
        writer.WriteBytes(Body.Span);
        return new(SharedItemKind.Answer, Key, asker, 0, HeadSize + Body.Length, writer.ToArray());
    }
}

/// <summary>The body of a note of the kind <see cref="HandoverKind.Status"/>. A request has a <see cref="LeaverProgress"/>, and zeros that make room for the reply.</summary>
internal readonly record struct HandoverStatus(ulong Digest, TimeSpan ReadyFor)
{
    public static HandoverStatus Read(ReadOnlyMemory<byte> body)
    {
        var reader = new FieldReader(body.Span);
        return new(reader.ReadNumber<ulong>(), TimeSpan.FromMilliseconds(reader.ReadNumber<uint>()));
    }

    public byte[] Write()
    {
        var writer = new FieldWriter(sizeof(ulong) + sizeof(uint));
        writer.WriteNumber(Digest);
        writer.WriteNumber(uint.CreateSaturating(ReadyFor.TotalMilliseconds));
        return writer.ToArray();
    }
}
