using Swim.Core;

namespace Swim.CSharp.Tests;

/// <summary>Packets over streams, and what happens where there are none (R16.3, R16.5).</summary>
public sealed class StreamTests
{
    private static readonly NodeIdentity Peer = Nodes.At(2);

    private readonly StreamingRuntime _runtime = new();
    private readonly SwimInstance<NodeIdentity> _instance = Start(1);

    [Fact]
    public void The_answer_to_a_packet_over_a_stream_goes_over_a_stream()
    {
        _instance.ApplyMany([Nodes.Alive(Peer)], disseminate: false, _runtime);
        Assert.Equal(SwimError.None, Stream(Packet(MessageKind.Ping, probeNumber: 7)));
        Assert.Equal(SwimError.None, Stream(Digest(1, 2, 3, 4)));

        var ack = TakeStreamed();
        Assert.Equal((MessageKind.Ack, 7u, Peer), (ack.Kind, ack.Header.ProbeNumber, ack.Destination));
        Assert.NotEqual(0UL, ack.Digest);
        var records = TakeStreamed();
        Assert.Equal((MessageKind.SyncRecords, Peer), (records.Kind, records.Destination));
        Assert.Equal(4, records.Sync!.Ranges.Length);
        Assert.Equal([Nodes.Alive(Peer)], records.Updates);
        Assert.Empty(_runtime.Datagrams());
    }

    [Fact]
    public void The_answer_to_a_datagram_is_a_datagram()
    {
        _instance.ApplyMany([Nodes.Alive(Peer)], disseminate: false, _runtime);
        AnswerProbe(_instance, _runtime);
        _instance.HandleData(Encode(Packet(MessageKind.Ping)), _runtime);
        _instance.HandleData(Encode(Digest(1, 2, 3, 4)), _runtime);
        var answers = _runtime.Datagrams().Select(Decode).Select(answer => answer.Kind);
        Assert.Equal([MessageKind.Ack, MessageKind.SyncRecords], answers);
        Assert.Equal(0, _runtime.Tries);
    }

    [Fact]
    public void A_packet_over_a_stream_has_a_limit_of_its_own()
    {
        var most = SwimInstance<NodeIdentity>.MaxStreamPacketSize;
        Assert.Equal(131_072, most);
        var item = new byte[65_000];
        var rest = most - Encode(Packet(MessageKind.Gossip, broadcasts: [item, item])).Length - 2;
        var longest = Encode(Packet(MessageKind.Gossip, broadcasts: [item, item, new byte[rest]]));
        var longer = Encode(Packet(MessageKind.Gossip, broadcasts: [item, item, new byte[rest + 1]]));
        Assert.Equal(most, longest.Length);

        Assert.Equal(SwimError.DataTooBig, _instance.HandleStreamData(longer, _runtime));
        Assert.Equal(SwimError.DataTooBig, _instance.HandleData(longest, _runtime));
        Assert.Equal(0, _instance.MemberCount);

        // An instance without a handler refuses every custom broadcast, and only that.
        Assert.Equal(SwimError.CustomBroadcast, _instance.HandleStreamData(longest, _runtime));
        Assert.Equal(1, _instance.MemberCount);
    }

    [Fact]
    public void An_answer_over_a_stream_has_room_for_thousands_of_members()
    {
        _instance.ApplyMany(Nodes.Crowd(first: 2, count: 4_000), disseminate: false, _runtime);
        Stream(Digest(1));
        var data = Assert.Single(_runtime.Streamed).Data;
        Assert.InRange(data.Length, 65_536 - 18, 65_536);
        Assert.True(TakeStreamed().Sync!.Last < uint.MaxValue);
    }

    /// <summary>A new member knows all that the other does after one sync, whatever the packets travel by.</summary>
    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 10)]
    public void A_sync_comes_to_an_end_by_streams_and_by_datagrams(bool hasStreams, int fewestPackets)
    {
        _runtime.Reaches = _ => hasStreams;
        _instance.ApplyMany(Nodes.Crowd(first: 3, count: 600), disseminate: false, _runtime);
        var joining = Start(2);
        var other = new StreamingRuntime { Reaches = _ => hasStreams };
        joining.HandleData(Encode(Packet(MessageKind.Gossip, Nodes.At(1), Peer)), other);

        if (!hasStreams)
        {
            // The other member hears of it only by the sync, and never pings it meanwhile.
            AnswerProbe(joining, other);
            joining.HandleTimer(other.Timers("SyncDue")[^1], other);
        }

        var packets = 0;

        while (Carry(other, _instance, _runtime) + Carry(_runtime, joining, other) is > 0 and var carried)
        {
            packets += carried;
        }

        Assert.InRange(packets, fewestPackets, 60);
        Assert.Equal(601, joining.MemberCount);
        Assert.Equal(
            _instance.Members.Select(member => member.Identity).Where(member => member != Peer).Order(ByText),
            joining
                .Members.Select(member => member.Identity)
                .Where(member => member != Nodes.At(1))
                .Order(ByText)
        );
    }

    [Fact]
    public void If_no_stream_leads_to_the_member_small_datagrams_take_its_place()
    {
        _runtime.Reaches = _ => false;
        _instance.HandleData(Encode(Packet(MessageKind.Gossip)), _runtime);
        Assert.Equal(1, _runtime.Tries);

        // Not before it is clear that the member is there.
        Assert.Empty(_runtime.Datagrams());
        AnswerProbe(_instance, _runtime);
        _instance.HandleTimer(_runtime.Timers("SyncDue")[^1], _runtime);
        AssertSmallDigest();
    }

    [Fact]
    public void If_a_stream_fails_afterwards_small_datagrams_take_its_place()
    {
        _instance.HandleData(Encode(Packet(MessageKind.Gossip)), _runtime);
        Assert.Equal(256, TakeStreamed().Sync!.Sums.Length);

        // That another stream failed means nothing.
        _instance.StreamFailed(Nodes.At(3), _runtime);
        Assert.Empty(_runtime.Datagrams());

        AnswerProbe(_instance, _runtime);
        _instance.StreamFailed(Peer, _runtime);
        AssertSmallDigest();

        // The sync does not begin a third time.
        _instance.StreamFailed(Peer, _runtime);
        Assert.Empty(_runtime.Datagrams());
    }

    /// <summary>What the runtime throws reaches the caller once all else is done, and the next sync is a new one.</summary>
    [Fact]
    public void A_runtime_that_throws_at_a_stream_loses_that_packet_and_nothing_else()
    {
        _runtime.Reaches = _ => throw new IOException("no route");
        var gossip = Encode(Packet(MessageKind.Gossip));
        Assert.Throws<IOException>(() => _instance.HandleData(gossip, _runtime));
        Assert.Equal(1, _instance.MemberCount);
        Assert.Empty(_runtime.Datagrams());

        // Without an answer the sync continues by datagrams and then ends; a digest that differs begins another.
        _runtime.Reaches = _ => true;
        AnswerProbe(_instance, _runtime);
        _instance.HandleTimer(Assert.Single(_runtime.Timers("SyncDue")), _runtime);
        _instance.HandleTimer(Assert.Single(_runtime.Timers("SyncDue")), _runtime);
        _instance.HandleData(Encode(Packet(MessageKind.Ack) with { Digest = 1 }), _runtime);
        _instance.HandleTimer(Assert.Single(_runtime.Timers("SyncDue")), _runtime);
        Assert.Equal(MessageKind.SyncDigest, TakeStreamed().Kind);
    }

    [Fact]
    public void Misuse_is_an_exception_that_names_the_argument()
    {
        Assert.Equal(
            "runtime",
            Assert.Throws<ArgumentNullException>(() => _instance.HandleStreamData([], null!)).ParamName
        );
        Assert.Equal(
            "runtime",
            Assert.Throws<ArgumentNullException>(() => _instance.StreamFailed(Peer, null!)).ParamName
        );
        Assert.Equal(
            "peer",
            Assert.Throws<ArgumentException>(() => _instance.StreamFailed(default, _runtime)).ParamName
        );
    }

    private static Comparer<NodeIdentity> ByText { get; } =
        Comparer<NodeIdentity>.Create((left, right) => string.CompareOrdinal($"{left}", $"{right}"));

    private static SwimInstance<NodeIdentity> Start(int number) =>
        new(Nodes.At(number), SwimConfig.Lan(), NodeIdentityCodec.Instance, randomSeed: 1);

    private static WirePacket<NodeIdentity> Packet(
        MessageKind kind,
        NodeIdentity? from = null,
        NodeIdentity? to = null,
        uint probeNumber = 0,
        byte[][]? broadcasts = null
    ) =>
        new(
            new PacketHeader<NodeIdentity>(from ?? Peer, 0, to ?? Nodes.At(1), kind, default, probeNumber, 0),
            [],
            broadcasts ?? []
        );

    private static WirePacket<NodeIdentity> Digest(params ulong[] sums) =>
        Packet(MessageKind.SyncDigest) with
        {
            Sync = SyncPart.OfSums(sums),
        };

    private static byte[] Encode(WirePacket<NodeIdentity> packet) =>
        Wire.Encode(NodeIdentityCodec.Instance, packet);

    private static WirePacket<NodeIdentity> Decode(OutgoingPacket<NodeIdentity> packet) =>
        Wire.Decode(NodeIdentityCodec.Instance, packet.Data.Span);

    /// <summary>Lets the one member that an instance knows answer its next probe.</summary>
    private static void AnswerProbe(SwimInstance<NodeIdentity> instance, StreamingRuntime runtime)
    {
        instance.HandleTimer(Assert.Single(runtime.Timers("ProbeRandomMember")), runtime);
        var ping = Decode(Assert.Single(runtime.Datagrams()));
        var answer = Packet(MessageKind.Ack, ping.Destination, instance.Identity, ping.Header.ProbeNumber);
        Assert.Equal(SwimError.None, instance.HandleData(Encode(answer), runtime));
    }

    /// <summary>Takes what one member sent to the other.</summary>
    private static int Carry(StreamingRuntime from, SwimInstance<NodeIdentity> to, StreamingRuntime runtime)
    {
        var carried = 0;

        while (from.Streamed.TryDequeue(out var packet))
        {
            Assert.Equal(SwimError.None, to.HandleStreamData(packet.Data.Span, runtime));
            carried++;
        }

        foreach (var packet in from.Datagrams().Where(packet => packet.Destination == to.Identity))
        {
            Assert.InRange(packet.Data.Length, 1, 1_200);
            Assert.Equal(SwimError.None, to.HandleData(packet.Data.Span, runtime));
            carried++;
        }

        return carried;
    }

    private SwimError Stream(WirePacket<NodeIdentity> packet) =>
        _instance.HandleStreamData(Encode(packet), _runtime);

    private WirePacket<NodeIdentity> TakeStreamed() => Decode(_runtime.Streamed.Dequeue());

    // As many ranges as fit into 1,200 bytes.
    private void AssertSmallDigest()
    {
        var packet = Assert.Single(_runtime.Datagrams());
        Assert.InRange(packet.Data.Length, 600, 1_200);
        Assert.Equal((MessageKind.SyncDigest, 128), (Decode(packet).Kind, Decode(packet).Sync!.Sums.Length));
    }
}
