namespace Swim.Host.Tests.Simulated;

/// <summary>R20.14: channels where TCP does not pass.</summary>
public sealed class DatagramTests : ChannelTest
{
    private const int UsesDatagrams = 99;

    private readonly List<(VirtualMachine From, ChannelSegment Segment)> _segments = [];
    private Func<ChannelSegment, bool> _passes = _ => true;

    public DatagramTests() =>
        Cluster.CarriesSegment = (from, segment) =>
        {
            _segments.Add((from, segment));
            return _passes(segment);
        };

    [Fact]
    public void R20_14_Members_with_Streams_off_call_each_other_at_once_and_never_dial()
    {
        var members = Cluster.Form(2, Defaults with { Streams = false });
        Array.ForEach(members, one =>
            one.Messages.Subscribe(Topic).Handler = call => call.Reply(call.Payload)
        );
        Cluster.Run(2);

        var calls = members
            .Select((one, at) => one.Messages.Ask(members[1 - at].Identity, Topic, Payload(1)))
            .ToList();
        Cluster.Within(0.2, () => calls.TrueForAll(call => call.HasEnded));
        Cluster.Run(40);

        Assert.All(calls, call => Assert.Null(call.Failure));
        Assert.All(members, one => Assert.Equal((0, 0), (one.Messages.Dials, one.Logged(UsesDatagrams))));
    }

    [Fact]
    public void R20_14_A_member_with_Streams_off_exchanges_messages_with_a_member_that_has_TCP()
    {
        var with = Cluster.Start();
        var without = Cluster.Start(Defaults with { Streams = false }, with);
        var subscriptions = new[] { with, without }.Select(one => one.Messages.Subscribe(Topic)).ToList();
        Cluster.Run(3);

        with.Messages.Send(without.Identity, Topic, Payload(1));
        Cluster.Within(3, () => subscriptions[1].Story == "1");
        Cluster.Run(20);
        without.Messages.Send(with.Identity, Topic, Payload(2));
        Cluster.Within(0.2, () => subscriptions[0].Story == "2");

        Assert.Equal(0, without.Messages.Dials);
    }

    [Theory]
    [InlineData(false, 1400, 0)]
    [InlineData(true, 1400, 15)]
    [InlineData(false, 400, 15)]
    [Trait("Tier", "Slow")]
    public void Messages_of_all_sizes_arrive_whole_and_in_order(bool isEncrypted, int packetSize, int loss)
    {
        var longest = 0;
        Cluster.Tap = (_, _, datagram) => longest = Math.Max(longest, datagram.Length);
        var (from, _, subscription) = PairWithoutTcp(
            Defaults with
            {
                Keys = isEncrypted ? [Cluster.DrawKey()] : [],
                Config = Defaults.Config with { MaxPacketSize = packetSize },
            }
        );
        Cluster.Degrade(loss);
        byte[][] payloads = [.. ((int[])[0, 1, 1000, 1100, 200_000, 3]).Select(size => new byte[size])];
        Array.ForEach(payloads, Cluster.Random.NextBytes);

        Array.ForEach(payloads, payload => from.Messages.Publish(Topic, payload));

        Cluster.Within(30, () => subscription.Read.Count >= payloads.Length);
        Assert.Equal(payloads, subscription.Read.Select(message => message.Payload.ToArray()));
        Assert.InRange(longest, 0, packetSize + Envelope.MaxAdded);

        // One connection has carried all messages, so no Resume can have restored their order.
        Assert.Single(
            _segments
                .Where(one => !one.Segment.Bytes.IsEmpty && one.Segment.Number > 20)
                .DistinctBy(one => one.Segment.Id)
        );
    }

    [Fact]
    public void A_segment_is_that_of_the_specification()
    {
        var sender = new NodeIdentity(IPEndPoint.Parse("10.0.0.1:7946"), 1);
        var segment = new ChannelSegment(SegmentKind.Data, sender, Id: 3, Token: 5)
        {
            Number = 7,
            Received = 9,
            Bytes = "hi"u8.ToArray(),
        };

        var hex = string.Join(' ', segment.ToPacket().Select(one => $"{one:x2}"));

        Assert.Contains(hex, RepositoryFiles.Read("spec/wire-format.md").ReplaceLineEndings(" "));
    }

    [Fact]
    public void No_segment_is_sent_while_TCP_passes()
    {
        var (from, _, subscription) = Pair();
        PublishInTurn(from, 1, 2);
        from.Messages.Sockets.Single().Reset(tellsOther: true);
        Cluster.Run(120);

        Assert.Equal("1 2", subscription.Story);
        Assert.Empty(_segments);
    }

    [Fact]
    public void A_channel_moves_to_datagrams_and_back_without_a_loss_and_warns_once()
    {
        var (from, _, subscription) = Pair();

        for (var number = 1; number <= 120; number++)
        {
            Cluster.Network.HasStreams = number is < 10 or > 90;
            PublishInTurn(from, number, number);
            Cluster.Run(0.5);
            Assert.True(number is < 26 or > 90 || subscription.Read.Count == number, $"{number} is late.");
        }

        Assert.Equal(Numbers(1, 120), subscription.Story);
        Assert.Equal((1, 0), (from.Logged(UsesDatagrams), from.Logged(90)));

        _segments.Clear();
        Cluster.Run(20);
        Assert.Empty(_segments);
        Assert.Equal(1, from.Messages.Logic.Connections.ConnectionCount);
    }

    [Fact]
    public void Behind_a_firewall_that_rejects_TCP_a_call_succeeds_after_an_idle_connection_was_closed()
    {
        var all = Cluster.Form(2, prepare: machine => machine.RejectsTcp = true);
        all[1].Messages.Subscribe(Topic).Handler = call => call.Reply(call.Payload);
        Cluster.Run(2);
        all[0].Messages.Send(all[1].Identity, Topic, Payload(1));
        Cluster.Run(90);
        Assert.Equal(0, all[0].Messages.Logic.Connections.ConnectionCount);

        var call = all[0].Messages.Ask(all[1].Identity, Topic, Payload(2));

        Cluster.Within(0.5, () => call.HasEnded);
        Assert.Null(call.Failure);
    }

    [Fact]
    public void A_member_that_stops_says_farewell()
    {
        var (from, _, subscription) = PairWithoutTcp();
        from.Messages.Publish(Topic, Payload(1, 50_000));
        from.Process.Stop();

        Cluster.Within(1, () => !from.IsRunning);
        Assert.Equal("1 Farewell", subscription.Story);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_crash_is_known_as_an_end_before_the_member_is_down(int size)
    {
        Cluster.Network.HasStreams = false;
        var all = Cluster.Form(size);
        var subscription = Connect(all[0], all[1]);

        all[0].Crash();

        Cluster.Within(20, () => subscription.Story == "Vanished");
        Assert.True(subscription.Read[0].HasSenderEnded);
    }

    /// <summary>The moment of the crash decides which of the member's datagrams the machine answers, within its limit on ICMP errors.</summary>
    [Fact]
    public void R20_11_A_crash_at_any_moment_is_known_as_an_end_before_the_member_is_down() =>
        RandomRuns.Play(1, 30, randomSeed =>
        {
            var cluster = new VirtualCluster(randomSeed);
            cluster.Degrade(0);
            cluster.Network.HasStreams = false;
            var all = cluster.Form(2 + (randomSeed % 2));
            all[0].Messages.AddPublication("news");
            var subscription = all[1].Messages.Subscribe("news");
            cluster.Run(5 + cluster.Random.NextDouble());

            all[0].Crash();

            cluster.Within(20, () => subscription.Story == "Vanished");
            Assert.True(subscription.Read[0].HasSenderEnded);
        });

    [Fact]
    public void A_pause_is_no_end_and_loses_nothing()
    {
        var (from, to, subscription) = PairWithoutTcp();
        to.Process.Pause(4);
        PublishInTurn(from, 1, 3);
        Cluster.Run(3.9);
        Assert.Equal(Fate.Unknown, from.Messages.Logic.Closures.FateOf(to.Identity));

        Cluster.Within(2, () => subscription.Story == "1 2 3");
    }

    [Fact]
    public void A_firewall_that_rejects_all_datagrams_of_a_member_does_not_make_it_take_the_others_for_ended()
    {
        Cluster.Network.HasStreams = false;
        var all = Cluster.Form(3);
        Connect(all[0], all[1]);

        all[0].RejectsUdp = true;
        Cluster.Run(20);

        Assert.Equal(Fate.Rejected, all[0].Messages.Logic.Closures.FateOf(all[1].Identity));
    }

    [Fact]
    public void With_keys_a_segment_is_unreadable_and_is_taken_only_once_and_only_from_a_member()
    {
        var (from, to, subscription) = PairWithoutTcp(Defaults with { Keys = [Cluster.DrawKey()] });
        List<byte[]> datagrams = [];
        Cluster.Tap = (sender, _, datagram) => datagrams.AddRange(sender == from ? [datagram] : []);
        PublishInTurn(from, 1, 1);
        Cluster.Run(0.01);
        var last = _segments.FindLast(one => one.From == from).Segment;
        var clear = last.ToPacket()[PacketFrame.Size..][..17];
        Assert.DoesNotContain(datagrams, datagram => datagram.AsSpan().IndexOf(clear) >= 0);

        to.Receive(datagrams[0], from);
        to.Receive(Plain(last with { Kind = SegmentKind.Close, Bytes = default }), from);
        Cluster.Run(0.001);

        Assert.Equal((1, 1), (to.Refused(SwimError.Replayed), to.Refused(SwimError.NotEncrypted)));
        Assert.Equal(
            ("1", Fate.Heard),
            (subscription.Story, to.Messages.Logic.Closures.FateOf(from.Identity))
        );
    }

    [Fact]
    public void A_sender_that_forges_its_address_opens_no_connection_and_gets_one_answer_for_each_Open()
    {
        var (from, to, _) = Pair();
        var forged = new ChannelSegment(SegmentKind.Open, from.Identity, Id: 7, Token: 0);
        using var frames = new ChannelFrames();
        var greeting = ChannelGreeting.Create(Envelope.TagOf("swim"), null, from.Identity, to.Identity);

        to.Receive(Plain(forged), from);
        to.Receive(
            Plain(
                forged with
                {
                    Kind = SegmentKind.Data,
                    Token = 8,
                    Bytes = frames.FrameOf(greeting.ToBytes()),
                }
            ),
            from
        );
        Cluster.Run(20);

        Assert.True(Assert.Single(_segments).Segment.Bytes.IsEmpty);
        Assert.Equal(1, to.Messages.Logic.Connections.ConnectionCount);
    }

    [Fact]
    public void A_sender_has_at_most_a_window_under_way_and_fewer_after_a_loss()
    {
        var (from, _, _) = PairWithoutTcp();
        from.Messages.Publish(Topic, Payload(1, 500_000));
        Cluster.Run(0.5);
        _passes = _ => false;
        _segments.Clear();

        from.Messages.Publish(Topic, Payload(2, 500_000));
        Cluster.Run(0.02);
        Assert.InRange(_segments.Count, 5, SendWindow.MaxSize);

        _segments.Clear();
        Cluster.Run(1.5);
        Assert.InRange(_segments.Count(one => one.From == from), 5, SendWindow.MaxSize + 10);
    }

    [Fact]
    public void Segments_with_any_numbers_and_bytes_do_not_stop_the_channel() =>
        RandomRuns.Play(1, 3, seed => new DatagramTests().Damage(new Random(seed)));

    private static byte[] Plain(ChannelSegment segment) => [0xD4, 0x93, 0xF8, 0x86, .. segment.ToPacket()];

    private void Damage(Random random)
    {
        var (from, to, subscription) = PairWithoutTcp();

        for (var count = 0; count < 200; count++)
        {
            var last = _segments.FindLast(one => one.From == from).Segment;
            var bytes = new byte[random.Next(3) * random.Next(300)];
            random.NextBytes(bytes);
            var kind = (SegmentKind)(0x80 + random.Next(4));
            to.Receive(
                Plain(
                    last with
                    {
                        Kind = kind,
                        Number = Near(last.Number),
                        Received = Near(last.Received),
                        Bytes = bytes,
                    }
                ),
                from
            );
            Cluster.Run(random.NextDouble() / 5);
        }

        Cluster.Run(10);
        PublishInTurn(from, 1, 1);
        Cluster.Within(1, () => subscription.Story == "1");

        long Near(long number) =>
            random.Next(4) == 0 ? random.NextInt64() << 1 : number + random.Next(-2, 40);
    }

    private (VirtualMachine From, VirtualMachine To, VirtualSubscription Subscription) PairWithoutTcp(
        SwimNodeOptions? options = null
    )
    {
        Cluster.Network.HasStreams = false;
        return Pair(options);
    }
}
