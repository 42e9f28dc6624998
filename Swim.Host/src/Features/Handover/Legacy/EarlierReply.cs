using Swim.Core;

namespace Swim.Host;

/// <summary>
/// The confirmation of a member of an earlier release, which reads a handover's request as a part of a sync. Such a member counts as ready since its start, and
/// confirms nothing once it has left.
/// </summary>
internal sealed record EarlierReply(NodeIdentity Sender, uint Number)
    : HandoverReply(Sender, HandoverRole.Ready, Number)
{
    /// <summary>Returns the confirmation in a packet, or null for any other packet. A real sync differs by having more than one range.</summary>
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

    /// <summary>Compares only the lower 16 bits of the request's number, because an earlier release repeats only those bits.</summary>
    public override bool Answers(uint number) => Number == (ushort)number;
}
