namespace Swim.Host;

/// <summary>One packet of a handover, which its receiver confirms. Repeating it does no harm.</summary>
internal sealed record HandoverRequest(HandoverKind Kind, ReadOnlyMemory<byte> Body = default)
{
    public static HandoverRequest Status { get; } = new(HandoverKind.Status, default(HandoverStatus).Write());

    public MemberRecord<NodeIdentity>[] Records { get; init; } = [];

    public SharedItem<NodeIdentity>[] Items { get; init; } = [];

    /// <summary>They go ahead in a packet of their own, because no kind of packet carries both broadcasts and items.</summary>
    public ReadOnlyMemory<byte>[] Broadcasts { get; init; } = [];

    /// <summary>Gets the body of the reply.</summary>
    public Action<ReadOnlyMemory<byte>>? Replied { get; init; }
}

/// <summary>The reply to a <see cref="HandoverRequest"/>.</summary>
internal record HandoverReply(
    NodeIdentity Sender,
    HandoverRole Role,
    uint Number,
    ReadOnlyMemory<byte> Body = default
)
{
    public virtual bool Answers(uint number) => Number == number;

    /// <summary>The latest time from which the sender of this reply to a <see cref="HandoverKind.Status"/> can have been ready.</summary>
    public virtual HandoverTime ReadySince(HandoverTime now) => now - HandoverStatus.Read(Body).ReadyFor;
}
