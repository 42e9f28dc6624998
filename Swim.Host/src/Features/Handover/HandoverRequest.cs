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
internal sealed record HandoverReply(
    NodeIdentity Sender,
    HandoverRole Role,
    uint Number,
    ReadOnlyMemory<byte> Body = default
)
{
    /// <summary>A member of an earlier release repeats only the lower half of the number.</summary>
    public bool Answers(uint number) => Number == (Role == HandoverRole.Earlier ? (ushort)number : number);
}
