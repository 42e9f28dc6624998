namespace Swim.Host.Tests.Simulated;

/// <summary>R20.5 and R20.9: what happens when a receiver is slower than its sender.</summary>
public sealed class BackPressureTests : ChannelTest
{
    private const int Large = 64 * Kilobyte;

    [Fact]
    public void R20_5_A_burst_far_above_the_buffers_arrives_whole()
    {
        var (from, _, subscription) = Pair(Skipping);
        var publishes = Enumerable
            .Range(1, 200)
            .Select(number => from.Messages.Publish(Topic, Payload(number, Large)))
            .ToList();
        Assert.InRange(from.Messages.Logic.Channels.BufferedBytes, 256 * Kilobyte, 330 * Kilobyte);

        // The burst takes longer than a publish waits for a subscriber that makes no room.
        Assert.InRange(Cluster.Within(5, () => publishes.All(publish => publish.HasEnded)), 1.1, 5);
        Cluster.Run(0.1);
        Assert.Equal(Numbers(1, 200), subscription.Story);
    }

    [Fact]
    public void R20_5_A_send_waits_for_the_reader_and_fails_without_a_gap_if_that_takes_too_long()
    {
        var (from, to, subscription) = Pair(Small);
        subscription.IsReading = false;
        var sends = Enumerable
            .Range(1, 30)
            .Select(number => from.Messages.Send(to.Identity, Topic, Payload(number, Large)))
            .ToList();
        Cluster.Run(9);
        var accepted = sends.Count(send => send.HasEnded);
        Assert.InRange(accepted, 4, 12);

        Cluster.Run(2);
        Assert.All(sends[accepted..], send => Assert.Equal(MessageError.Timeout, ErrorOf(send)));
        from.Messages.Send(to.Identity, Topic, Payload(31));
        subscription.IsReading = true;
        Cluster.Run(0.1);
        Assert.Equal($"{Numbers(1, accepted)} 31", subscription.Story);
    }

    /// <summary>Only a connection tells the sender that the queue has room again. No topic keeps one open here.</summary>
    [Theory]
    [InlineData("is reset")]
    [InlineData("is closed as idle")]
    public void R20_5_A_send_that_waits_for_the_reader_opens_the_connection_again(string how)
    {
        var members = Cluster.Form(2, Small);
        var (from, to) = (members[0], members[1]);
        var subscription = to.Messages.Subscribe(Topic);
        subscription.IsReading = false;
        Cluster.Run(3);
        from.Messages.Send(to.Identity, Topic, Payload(1, 16 * Large));
        Cluster.Run(3);

        if (how == "is reset")
        {
            from.Messages.Sockets.Single().Reset(tellsOther: true);
        }

        Cluster.Within(70, () => from.Messages.Logic.Connections.ConnectionCount == 0);
        Cluster.Run(2);
        subscription.IsReading = true;
        from.Messages.Send(to.Identity, Topic, Payload(2));

        Cluster.Within(2, () => subscription.Story == "1 2");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R20_5_Sends_keep_the_pace_of_a_reader_that_needs_minutes_for_its_queue(bool isOwn)
    {
        var (other, to, subscription) = Pair(Small);
        var from = isOwn ? to : other;
        subscription.IsReading = false;
        var send = from.Messages.Send(to.Identity, Topic, Payload(1, 200));
        var sent = 1;

        for (var read = 0; read < 3000; read++)
        {
            for (; send.HasEnded; sent++)
            {
                Assert.Null(send.Failure);
                send = from.Messages.Send(to.Identity, Topic, Payload(1, 200));
            }

            Cluster.Run(0.1);
            subscription.ReadOne();
            Assert.InRange(sent - subscription.Read.Count, 1, 3000);
        }

        Assert.Equal(3000, subscription.Read.Count(message => !message.IsMark));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R20_5_A_topic_that_waits_for_slow_subscribers_keeps_the_pace_of_one_and_loses_nothing(
        bool waits
    )
    {
        var (from, _, subscription) = Pair(waits ? Paced : Skipping);
        subscription.IsReading = false;

        // The subscriber needs longer than SendTimeout to read half of its queue.
        for (var read = 1; read <= 60; read++)
        {
            Cluster.After(read * 2, subscription.ReadOne);
        }

        PublishInTurn(from, 1, 60, 16 * Kilobyte);
        Cluster.Run(130);

        Assert.Equal(waits, subscription.Story == Numbers(1, 60));
        Assert.Equal(!waits, from.Logged(92) > 0);
    }

    [Fact]
    public void R20_5_A_topic_that_waits_skips_a_subscriber_that_stands_still_until_it_reads_again()
    {
        var (from, _, subscription) = Pair(Paced);
        subscription.IsReading = false;
        Assert.InRange(PublishInTurn(from, 1, 50, Large), 10, 11);

        subscription.IsReading = true;
        Cluster.Run(1);
        subscription.IsReading = false;
        Assert.InRange(PublishInTurn(from, 51, 100, Large), 10, 11);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R20_5_What_many_senders_have_under_way_to_a_late_reader_is_kept()
    {
        var members = Cluster.Form(13);
        var subscription = members[0].Messages.Subscribe(Topic);
        subscription.IsReading = false;
        Cluster.Run(3);
        var payload = Payload(1, 3_900_000);
        Array.ForEach([.. members[1..], .. members[1..]], member =>
            member.Messages.Send(members[0].Identity, Topic, payload)
        );
        Cluster.Run(4);
        subscription.IsReading = true;
        Cluster.Run(1);

        Assert.Equal(
            Enumerable.Repeat(SwimMessageKind.Message, 24),
            subscription.Read.Select(message => message.Kind)
        );
    }

    [Fact]
    public void R20_5_A_full_subscription_holds_up_no_other_name()
    {
        var (from, to, subscription) = Pair(Skipping);
        var other = to.Messages.Subscribe("other");
        subscription.IsReading = false;
        PublishInTurn(from, 1, 20, Large);

        from.Messages.Send(to.Identity, "other", Payload(1, Large));
        Cluster.Within(2, () => other.Story == "1");
    }

    [Fact]
    public void R20_5_A_paused_subscriber_among_eight_costs_the_others_one_wait_and_gets_an_exact_gap()
    {
        var members = Cluster.Form(9, Skipping);
        var subscriptions = members[1..].Select(member => Connect(members[0], member)).ToList();
        var usual = PublishInTurn(members[0], 1, 100, Large);
        Cluster.Run(1);

        members[8].Process.Pause(4);
        Assert.InRange(PublishInTurn(members[0], 101, 200, Large) - usual, 0.9, 1.1);
        Cluster.Run(0.1);
        Assert.All(subscriptions[..7], one => Assert.Equal(Numbers(1, 200), one.Story));

        Cluster.Run(5);
        PublishInTurn(members[0], 201, 201);
        Cluster.Run(0.1);
        Assert.Equal($"{Numbers(1, 104)} Gap(96) 201", subscriptions[7].Story);
        Assert.Equal(1, members[0].Logged(92));
    }

    [Fact]
    public void R20_5_A_subscriber_that_stays_slow_is_not_waited_for_again_at_once()
    {
        var (from, _, subscription) = Pair(Skipping);
        var waited = 0.0;

        for (var round = 0; round < 4; round++)
        {
            subscription.IsReading = false;
            waited += PublishInTurn(from, 1, 20, Large);
            subscription.IsReading = true;
            Cluster.Run(1);
        }

        Assert.InRange(waited, 1, 1.1);
        Cluster.Run(10);
        subscription.IsReading = false;
        Assert.InRange(PublishInTurn(from, 1, 20, Large), 1, 1.1);
    }

    [Fact]
    public void R20_5_The_gap_of_a_cancelled_publish_keeps_its_place_among_those_that_wait()
    {
        var (from, _, subscription) = Pair(Small);
        var publishes = Enumerable
            .Range(1, 9)
            .Select(number => from.Messages.Publish(Topic, Payload(number, Large)))
            .ToList();
        from.Messages.Call(messenger =>
            messenger.Transmissions.Cancel(publishes[6], new OperationCanceledException())
        );
        from.Messages.Call(messenger =>
            messenger.Transmissions.Cancel(publishes[7], new OperationCanceledException())
        );
        Cluster.Run(0.1);

        Assert.Equal("1 2 3 4 5 6 Gap(2) 9", subscription.Story);
    }

    [Fact]
    public void R20_5_Beyond_the_bytes_that_may_wait_a_send_fails_at_once_and_a_publish_leaves_a_gap()
    {
        var (from, to, subscription) = Pair(
            Small with
            {
                Messaging = Skipping.Messaging with { MaxWaitingBytes = 256 * Kilobyte },
            }
        );
        var sends = Enumerable
            .Range(1, 8)
            .Select(number => from.Messages.Send(to.Identity, Topic, Payload(number, Large)))
            .ToList();
        Assert.Contains("MaxWaitingBytes", sends[^1].Failure!.Message);
        Assert.True(from.Messages.Publish(Topic, Payload(9, Large)) is { HasEnded: true, Failure: null });
        Cluster.Run(0.1);

        Assert.Equal("1 2 3 4 5 6 7 Gap(1)", subscription.Story);
    }

    [Fact]
    public void R20_5_A_member_waits_for_its_own_subscription_too()
    {
        var member = Cluster.Start(Small);
        var subscription = member.Messages.Subscribe(Topic);
        Cluster.Run(0.1);
        subscription.IsReading = false;
        var publishes = Enumerable
            .Range(1, 6)
            .Select(number => member.Messages.Publish(Topic, Payload(number, Large)))
            .ToList();
        Assert.Equal(4, publishes.Count(publish => publish.HasEnded));

        subscription.IsReading = true;
        Cluster.Run(0.1);
        Assert.Equal(Numbers(1, 6), subscription.Story);
    }

    [Fact]
    public void A_send_beyond_the_limit_of_connections_fails_at_once()
    {
        var members = Cluster.Form(3, Defaults with { Messaging = new() { MaxConnections = 1 } });
        Array.ForEach(members, member => member.Messages.Subscribe(Topic));
        Cluster.Run(3);

        Assert.Null(members[0].Messages.Send(members[1].Identity, Topic, Payload(1)).Failure);
        Assert.Contains(
            "MaxConnections",
            members[0].Messages.Send(members[2].Identity, Topic, Payload(1)).Failure!.Message
        );
    }

    [Fact]
    public void R20_9_A_flood_of_messages_takes_no_step_and_no_packet_of_membership()
    {
        var quiet = PacketsWhile(_ => { });
        var flooded = PacketsWhile(from => from.Messages.Publish(Topic, Payload(1, Large)));
        Assert.Equal(quiet, flooded);

        static long PacketsWhile(Action<VirtualMachine> work)
        {
            var cluster = new VirtualCluster();
            var members = cluster.Form(2);
            members[0].Messages.AddPublication(Topic);
            members[1].Messages.Subscribe(Topic).Handler = _ => { };
            cluster.Run(5);

            for (var round = 0; round < 200; round++)
            {
                work(members[0]);
                cluster.Run(0.05);
            }

            return members.Sum(member =>
                member.Member.Telemetry.Statistics.PacketsSent + member.Process.Frames.Count
            );
        }
    }
}
