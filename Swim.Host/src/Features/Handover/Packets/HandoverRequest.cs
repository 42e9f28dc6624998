namespace Swim.Host;

/// <summary>One packet of a handover, which its receiver confirms. Repeating it does no harm.</summary>
internal sealed record HandoverRequest(HandoverKind Kind, ReadOnlyMemory<byte> Body = default)
{
    public static HandoverRequest Status { get; } = StatusWith(LeaverSign.None);

    /// <summary>Whether it takes a stream although it would fit into a datagram.</summary>
    public bool NeedsStream { get; init; } = Kind is HandoverKind.Collect or HandoverKind.News;

    public MemberRecord<NodeIdentity>[] Records { get; init; } = [];

    public SharedItem<NodeIdentity>[] Items { get; init; } = [];

    /// <summary>They go ahead in a packet of their own, because no kind of packet carries both broadcasts and items.</summary>
    public ReadOnlyMemory<byte>[] Broadcasts { get; init; } = [];

    /// <summary>Gets the body of the reply, unless its sender has left.</summary>
    public Action<ReadOnlyMemory<byte>>? Replied { get; init; }

    public static HandoverRequest StatusWith(LeaverSign sign)
    {
        var body = default(HandoverStatus).Write();
        body[0] = (byte)sign;
        return new(HandoverKind.Status, body);
    }
}

/// <summary>The reply to a <see cref="HandoverRequest"/>.</summary>
internal record HandoverReply(
    NodeIdentity Sender,
    HandoverRole Role,
    uint Number,
    ReadOnlyMemory<byte> Body = default
)
{
    /// <summary>The items that follow the note.</summary>
    public SharedItem<NodeIdentity>[] Items { get; init; } = [];

    /// <summary>The checksum of the sender's items, in a reply to a <see cref="HandoverKind.Status"/>.</summary>
    public virtual ulong? Digest => HandoverStatus.Read(Body).Digest;

    public virtual bool Answers(uint number) => Number == number;

    /// <summary>The latest time from which the sender of this reply to a <see cref="HandoverKind.Status"/> can have been ready.</summary>
    public virtual HandoverTime ReadySince(HandoverTime now) => now - HandoverStatus.Read(Body).ReadyFor;
}
