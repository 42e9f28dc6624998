using Swim.Core;

namespace Swim.Host;

/// <summary>Writes and sends the packets of handovers. A request travels in a <c>SyncReply</c>, and a reply in an <c>Items</c> packet.</summary>
internal sealed class HandoverSender(HostedMember member)
{
    // A SyncReply must name places (positions) of a sync, so a request names some of the last. Its receiver does not read them.
    private const uint LastPlaces = 0xFFFF_0000;

    // The key of an item that only pads a request. The item is an answer, because a member ignores an answer for which it has not asked.
    private const string PaddingKey = SharedItem.ReservedPrefix + "padding";

    // Limits a datagram to what every network with IPv6 carries, as for syncs.
    private const int MaxDatagramSize = 1200;

    // The bytes of the record count, which a packet without records omits.
    private const int CountSize = 2;

    private ulong _random = member.Options.ChooseRandomSeed();

    private SwimInstance<NodeIdentity> Instance => member.Instance;

    private int DatagramSize => Math.Min(MaxDatagramSize, Instance.Config.MaxPacketSize);

    /// <summary>Returns a random number for a request, which a sender with a forged address cannot guess.</summary>
    public uint DrawNumber()
    {
        _random = DigestModule.ofRecord(_random, 0);
        return (uint)_random;
    }

    /// <summary>The bytes that a request to this member has for its body, records and items.</summary>
    public int RoomIn(PacketChannel channel, NodeIdentity peer)
    {
        var size =
            channel == PacketChannel.Stream ? SwimInstance<NodeIdentity>.MaxStreamPacketSize : DatagramSize;
        return size - Instance.SizeOf(PacketOf(peer, 0, new(HandoverKind.Store))) - CountSize;
    }

    /// <summary>Sends a request. It is a datagram if it is short, needs no stream, and datagrams pass.</summary>
    public void Send(NodeIdentity peer, uint number, HandoverRequest request)
    {
        if (request.Broadcasts.Length > 0)
        {
            var broadcasts = Packet.create(
                HeaderOf(MessageKind.Broadcast, peer),
                ArraySegment<MemberRecord<NodeIdentity>>.Empty,
                request.Broadcasts
            );
            Send(broadcasts, PacketChannel.Stream, member.Runtime);
        }

        var packet = PacketOf(peer, number, request);
        var needsStream =
            request.NeedsStream
            || Instance.SizeOf(packet) > DatagramSize
            || !member.Paths.PassesDatagrams(peer);
        Send(packet, needsStream ? PacketChannel.Stream : PacketChannel.Datagram, member.Runtime);
    }

    /// <summary>Replies over the channel of a request.</summary>
    public void Reply(
        in Packet<NodeIdentity> request,
        SharedItem<NodeIdentity>[] items,
        ISwimRuntime<NodeIdentity> route
    ) => Send(PacketOf(MessageKind.Items, request.Header.Source, null, items, []), request.Channel, route);

    /// <summary>Replies to a request that came over a stream with a request of its own.</summary>
    public void Reply(NodeIdentity asker, HandoverRequest request, ISwimRuntime<NodeIdentity> route) =>
        Send(PacketOf(asker, 0, request), PacketChannel.Stream, route);

    /// <summary>Sends this member's record to a seed. Only an Announce reaches a member whose generation is unknown.</summary>
    public void TellSeed(NodeIdentity seed) =>
        Send(
            PacketOf(MessageKind.Announce, seed, null, [], [Instance.OwnRecord]),
            PacketChannel.Datagram,
            member.Runtime
        );

    /// <summary>R16.3: asks the core of a member for its records and items in some ranges from a place on, with a datagram of full length.</summary>
    public void AskForPlaces(NodeIdentity peer, bool[] ranges, uint first)
    {
        var length = Math.Max(0, DatagramSize - Instance.SizeOf(PacketWith(0)));
        Send(PacketWith(length), PacketChannel.Datagram, member.Runtime);

        Packet<NodeIdentity> PacketWith(int padding) =>
            PacketOf(
                MessageKind.SyncReply,
                peer,
                SyncPart.OfRanges(ranges, first - 1, first - 1),
                [new(SharedItemKind.Answer, PaddingKey, member.Identity, 0, padding, new byte[padding])],
                []
            );
    }

    /// <summary>Tells a member that it is Down here, as the core would.</summary>
    public void TellDown(MemberRecord<NodeIdentity> record) =>
        Send(
            Packet.create(
                HeaderOf(MessageKind.TurnUndead, record.Identity),
                new[] { MemberRecord.down(record.Identity, record.Incarnation) },
                ArraySegment<ReadOnlyMemory<byte>>.Empty
            ),
            PacketChannel.Datagram,
            member.Runtime
        );

    public void RequestContents(NodeIdentity peer, SharedItem<NodeIdentity>[] notices) =>
        Send(
            PacketOf(MessageKind.ItemRequest, peer, null, notices, []),
            PacketChannel.Stream,
            member.Runtime
        );

    private void Send(
        in Packet<NodeIdentity> packet,
        PacketChannel channel,
        ISwimRuntime<NodeIdentity> route
    ) =>
        Instance.Send(
            new(packet.Header, packet.Updates, packet.Broadcasts, 0, packet.Extras, channel),
            route
        );

    private Packet<NodeIdentity> PacketOf(NodeIdentity peer, uint number, HandoverRequest request)
    {
        var note = new HandoverNote(request.Kind, HandoverRole.None, number, request.Body);
        var covered = LastPlaces + (ushort)number - 1;
        var part = SyncPart.OfRanges([true], covered, covered);
        return PacketOf(
            MessageKind.SyncReply,
            peer,
            part,
            [note.ToItem(member.Identity), .. request.Items],
            request.Records
        );
    }

    private Packet<NodeIdentity> PacketOf(
        MessageKind kind,
        NodeIdentity peer,
        SyncPart? part,
        SharedItem<NodeIdentity>[] items,
        MemberRecord<NodeIdentity>[] records
    ) =>
        new(
            HeaderOf(kind, peer),
            records,
            ArraySegment<ReadOnlyMemory<byte>>.Empty,
            0,
            PacketExtras<NodeIdentity>.Of(part, items),
            PacketChannel.Datagram
        );

    private PacketHeader<NodeIdentity> HeaderOf(MessageKind kind, NodeIdentity peer) =>
        new(member.Identity, Instance.Incarnation, peer, kind, default, 0, 0);
}
