namespace Swim.Host;

/// <summary>What a request of a handover asks of its receiver. <c>spec/wire-format.md</c> has the bodies.</summary>
internal enum HandoverKind : byte
{
    /// <summary>Asks for the digest of its items, and for how long it has been ready.</summary>
    Status,

    /// <summary>Asks which ranges of its items differ from the sender's.</summary>
    Compare,

    /// <summary>Asks the receiver only to take the records and items of the packet. It takes them from requests of the other kinds too.</summary>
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

    /// <summary>It may still lack the cluster's items.</summary>
    Fetching,
    Ready,

    /// <summary>It takes nothing any more.</summary>
    Left,
}

/// <summary>R17.7: what a member that was ready and has left says in a request for the status, so that a joining member knows how long to wait.</summary>
internal enum LeaverSign : byte
{
    None,

    /// <summary>It has items that no member has confirmed.</summary>
    IsHandingOver,

    /// <summary>The receiver has confirmed all its items.</summary>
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
/// A request or a reply of a handover. It travels as the first item of a packet, in the form of an answer to a query, because members of earlier
/// releases ignore an answer for which they have not asked.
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

    /// <summary>Returns null if the item is no note, or one that this release does not know.</summary>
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

    /// <param name="asker">The owner of a request and of its reply, so that the reply is not longer for its owner's address (R18.4).</param>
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

/// <summary>The body of a note of the kind <see cref="HandoverKind.Status"/>. A request has a <see cref="LeaverSign"/>, and zeros that make room for the reply.</summary>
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
