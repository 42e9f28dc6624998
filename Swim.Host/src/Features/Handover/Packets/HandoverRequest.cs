namespace Swim.Host;

/// <summary>One packet of a handover, which the receiver confirms. Repeating a request does no harm.</summary>
internal sealed record HandoverRequest(HandoverKind Kind, ReadOnlyMemory<byte> Body = default)
{
    public static HandoverRequest Status { get; } = StatusWith(LeaverProgress.None);

    /// <summary>Whether the request is sent over a stream even if it fits into a datagram.</summary>
    public bool NeedsStream { get; init; } = Kind is HandoverKind.Collect or HandoverKind.News;

    public MemberRecord<NodeIdentity>[] Records { get; init; } = [];

    public SharedItem<NodeIdentity>[] Items { get; init; } = [];

    /// <summary>The custom broadcasts. They are sent first in a separate packet, because no kind of packet carries both broadcasts and items.</summary>
    public ReadOnlyMemory<byte>[] Broadcasts { get; init; } = [];

    /// <summary>Is called with the body of the reply, unless the reply's sender has left.</summary>
    public Action<ReadOnlyMemory<byte>>? Replied { get; init; }

    public static HandoverRequest StatusWith(LeaverProgress progress)
    {
        var body = default(HandoverStatus).Write();
        body[0] = (byte)progress;
        return new(HandoverKind.Status, body);
    }
}

/// <summary>The reply to a <see cref="HandoverRequest"/>.</summary>
internal sealed record HandoverReply(
    NodeIdentity Sender,
    HandoverRole Role,
    uint Number,
    ReadOnlyMemory<byte> Body = default
)
{
    /// <summary>The items that follow the note.</summary>
    public SharedItem<NodeIdentity>[] Items { get; init; } = [];

    /// <summary>The checksum of the sender's items, in a reply to a <see cref="HandoverKind.Status"/>.</summary>
    public ulong Digest => HandoverStatus.Read(Body).Digest;

    /// <summary>Returns the time since which the sender of this reply to a <see cref="HandoverKind.Status"/> has certainly been ready.</summary>
    public HandoverTime ReadySince(HandoverTime now) => now - HandoverStatus.Read(Body).ReadyFor;
}
