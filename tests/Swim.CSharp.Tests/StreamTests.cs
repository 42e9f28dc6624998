namespace Swim.CSharp.Tests;

/// <summary>Packets over streams, and what happens where there are none (R16.3, R16.5).</summary>
public sealed class StreamTests
{
    private readonly ScriptedRuntime _runtime = new();
    private readonly SwimInstance<NodeIdentity> _instance = Start(1);

    [Fact]
    public void The_answer_to_a_packet_over_a_stream_goes_over_a_stream()
    {
        _instance.ApplyMany([Alive(Peer)], disseminate: false, _runtime);
        Assert.Equal(SwimError.None, Stream(Packet(MessageKind.Ping, probeNumber: 7)));
        Assert.Equal(SwimError.None, Stream(Digest(1, 2, 3, 4)));

        var ack = TakeStreamed();
        Assert.Equal(
            (MessageKind.Ack, 7u, Peer),
            (ack.Header.Kind, ack.Header.ProbeNumber, ack.Header.Destination)
        );
        Assert.NotEqual(0UL, ack.Digest);
        var records = TakeStreamed();
        Assert.Equal((MessageKind.SyncRecords, Peer), (records.Header.Kind, records.Header.Destination));
        Assert.Equal(4, records.Sync!.Ranges.Length);
        Assert.Equal([Alive(Peer)], records.Updates);
        Assert.Empty(_runtime.Datagrams());
    }

    [Fact]
    public void The_answer_to_a_datagram_is_a_datagram()
    {
        _instance.ApplyMany([Alive(Peer)], disseminate: false, _runtime);
        AnswerProbe(_instance, _runtime);
        _instance.HandleData(Wire.Encode(Packet(MessageKind.Ping)), _runtime);
        _instance.HandleData(Wire.Encode(Digest(1, 2, 3, 4)), _runtime);
        var answers = _runtime.Datagrams().Select(Wire.Decode).Select(answer => answer.Header.Kind);
        Assert.Equal([MessageKind.Ack, MessageKind.SyncRecords], answers);
        Assert.Equal(0, _runtime.Tries);
    }

    [Fact]
    public void A_packet_over_a_stream_has_a_limit_of_its_own()
    {
        var most = SwimInstance<NodeIdentity>.MaxStreamPacketSize;
        Assert.Equal(131_072, most);
        var item = new byte[65_000];
        var rest = most - Wire.Encode(Packet(MessageKind.Gossip, broadcasts: [item, item])).Length - 2;
        var longest = Wire.Encode(Packet(MessageKind.Gossip, broadcasts: [item, item, new byte[rest]]));
        var longer = Wire.Encode(Packet(MessageKind.Gossip, broadcasts: [item, item, new byte[rest + 1]]));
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
        _instance.ApplyMany(Crowd(first: 2, count: 4_000), disseminate: false, _runtime);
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
        _runtime.HasStream = () => hasStreams;
        _instance.ApplyMany(Crowd(first: 3, count: 600), disseminate: false, _runtime);
        var joining = Start(2);
        var other = new ScriptedRuntime { HasStream = () => hasStreams };
        joining.HandleData(Wire.Encode(Wire.Of(Header(MessageKind.Gossip, Self, Peer))), other);

        if (!hasStreams)
        {
            // The other member hears of it only by the sync, and never pings it meanwhile.
            AnswerProbe(joining, other);
            joining.HandleTimer(other.Timers("SyncDue")[^1], other);
        }

        var packets = 0;

        while (other.CarryTo(_instance, _runtime) + _runtime.CarryTo(joining, other) is > 0 and var carried)
        {
            packets += carried;
        }

        Assert.InRange(packets, fewestPackets, 60);
        Assert.Equal(601, joining.MemberCount);
        Assert.Equal(
            _instance.Members.Except([Alive(Peer)]).ToHashSet(),
            joining.Members.Except([Alive(Self)]).ToHashSet()
        );
    }

    [Fact]
    public void If_no_stream_leads_to_the_member_small_datagrams_take_its_place()
    {
        _runtime.HasStream = () => false;
        _instance.HandleData(Wire.Encode(Packet(MessageKind.Gossip)), _runtime);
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
        _instance.HandleData(Wire.Encode(Packet(MessageKind.Gossip)), _runtime);
        Assert.Equal(256, TakeStreamed().Sync!.Sums.Length);

        // That another stream failed means nothing.
        _instance.StreamFailed(At(3), _runtime);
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
        _runtime.HasStream = () => throw new IOException("no route");
        var gossip = Wire.Encode(Packet(MessageKind.Gossip));
        Assert.Throws<IOException>(() => _instance.HandleData(gossip, _runtime));
        Assert.Equal(1, _instance.MemberCount);
        Assert.Empty(_runtime.Datagrams());

        // Without an answer the sync continues by datagrams and then ends; a digest that differs begins another.
        _runtime.HasStream = () => true;
        AnswerProbe(_instance, _runtime);
        _instance.HandleTimer(Assert.Single(_runtime.Timers("SyncDue")), _runtime);
        _instance.HandleTimer(Assert.Single(_runtime.Timers("SyncDue")), _runtime);
        _instance.HandleData(Wire.Encode(Packet(MessageKind.Ack).With(digest: 1)), _runtime);
        _instance.HandleTimer(Assert.Single(_runtime.Timers("SyncDue")), _runtime);
        Assert.Equal(MessageKind.SyncDigest, TakeStreamed().Header.Kind);
    }

    private static SwimInstance<NodeIdentity> Start(int number) =>
        new(At(number), SwimConfig.Lan(), NodeIdentityCodec.Instance, randomSeed: 1);

    private static Packet<NodeIdentity> Packet(
        MessageKind kind,
        uint probeNumber = 0,
        params byte[][] broadcasts
    ) => Wire.Of(Header(kind, Peer, Self, probeNumber), [], broadcasts);

    private static Packet<NodeIdentity> Digest(params ulong[] sums) =>
        Packet(MessageKind.SyncDigest).With(sync: SyncPart.OfSums(sums));

    /// <summary>Lets the one member that an instance knows answer its next probe.</summary>
    private static void AnswerProbe(SwimInstance<NodeIdentity> instance, ScriptedRuntime runtime)
    {
        instance.HandleTimer(Assert.Single(runtime.Timers("ProbeRandomMember")), runtime);
        var ping = Wire.Decode(Assert.Single(runtime.Datagrams()));
        var answer = Wire.Of(
            Header(MessageKind.Ack, ping.Header.Destination, instance.Identity, ping.Header.ProbeNumber)
        );
        Assert.Equal(SwimError.None, instance.HandleData(Wire.Encode(answer), runtime));
    }

    private SwimError Stream(Packet<NodeIdentity> packet) =>
        _instance.HandleStreamData(Wire.Encode(packet), _runtime);

    private Packet<NodeIdentity> TakeStreamed() => Wire.Decode(_runtime.Streamed.Dequeue());

    // As many ranges as fit into 1,200 bytes.
    private void AssertSmallDigest()
    {
        var packet = Assert.Single(_runtime.Datagrams());
        Assert.InRange(packet.Data.Length, 600, 1_200);
        Assert.Equal(
            (MessageKind.SyncDigest, 128),
            (Wire.Decode(packet).Header.Kind, Wire.Decode(packet).Sync!.Sums.Length)
        );
    }
}
