using Swim.Core;

namespace Swim.Host;

/// <summary>
/// The confirmation of a member of an earlier release, which takes a request for a part of a sync. Such a member counts as ready since its start,
/// and confirms nothing once it has left.
/// </summary>
internal sealed record EarlierReply(NodeIdentity Sender, uint Number)
    : HandoverReply(Sender, HandoverRole.Ready, Number)
{
    /// <summary>Returns null for any other packet. A real sync has more than one range.</summary>
    public static EarlierReply? Of(in Packet<NodeIdentity> packet) =>
        packet
            is {
                Header.Kind: MessageKind.SyncRecords,
                Sync: { Ranges: [true], First: >= HandoverSender.LastPlaces },
            }
            ? new(packet.Header.Source, packet.Sync.First - HandoverSender.LastPlaces)
            : null;

    public override ulong? Digest => null;

    public override HandoverTime ReadySince(HandoverTime now) => default;

    /// <summary>It repeats only the lower half of the number.</summary>
    public override bool Answers(uint number) => Number == (ushort)number;
}
