namespace Swim.Host.Tests.Simulated;

/// <summary>R20.5: a publisher that awaits each publish keeps the pace of its subscribers, and loses nothing.</summary>
public sealed class PacingTests : ChannelTest
{
    private const int Large = 64 * Kilobyte;

    /// <summary>The slowest reader grants enough credit for a further message only every 14 seconds.</summary>
    [Theory]
    [InlineData(0.1, false, false)]
    [InlineData(4.5, false, false)]
    [InlineData(4.5, true, false)]
    [InlineData(7, false, true)]
    [InlineData(7, true, true)]
    public void R20_5_Subscribers_of_any_speed_get_every_message(
        double secondsPerRead,
        bool isLocal,
        bool waitsForSlow
    )
    {
        var members = Cluster.Form(3, waitsForSlow ? Paced : Small);
        var fast = Connect(members[0], members[1]);
        var slow = Connect(members[0], members[isLocal ? 0 : 2]);
        var beside = Connect(members[0], members[isLocal ? 0 : 2]);
        ReadSlowly(slow, secondsPerRead, 30);

        PublishInTurn(members[0], 1, 30, Large);
        Cluster.Run(30 * secondsPerRead);

        Assert.All([fast, slow, beside], one => Assert.Equal(Numbers(1, 30), one.Story));
        Assert.Equal(0, members[0].Logged(92));
    }

    [Fact]
    public void R20_5_Publishes_that_wait_for_slow_subscribers_wait_for_minutes_while_one_reads()
    {
        var (from, _, subscription) = Pair(Paced);
        ReadSlowly(subscription, 2, 100);

        var publishes = Burst(from, 1, 100);
        Cluster.Run(201);

        Assert.All(publishes, one => Assert.True(one is { HasEnded: true, Failure: null }));
        Assert.Equal(Numbers(1, 100), subscription.Story);
    }

    /// <summary>The subscriber reads 20 KiB a second from a queue of 256 KiB.</summary>
    [Theory]
    [InlineData(20, false, 2.5)]
    [InlineData(200, false, 10.1)]
    [InlineData(200, true, 1.1)]
    public void R20_5_The_publish_after_a_large_one_is_accepted_by_its_deadline_unless_it_is_cancelled(
        int kilobytes,
        bool isCancelled,
        double seconds
    )
    {
        var (from, _, subscription) = Pair(Small);
        subscription.IsReading = false;

        while (!subscription.Subscriber.IsFull)
        {
            PublishInTurn(from, 1, 1, Kilobyte);
            Cluster.Run(0.01);
        }

        Cluster.Run(0.1);
        ReadSlowly(subscription, 0.05, 1500);
        PublishInTurn(from, 2, 2, kilobytes * Kilobyte);
        var next = from.Messages.Publish(Topic, Payload(3));
        Cluster.Run(1);
        Assert.False(next.HasEnded);

        if (isCancelled)
        {
            from.Messages.Call(messenger =>
                messenger.Transmissions.Cancel(next, new OperationCanceledException())
            );
        }

        Cluster.Within(seconds - 1, () => next.HasEnded);
        Assert.Equal(isCancelled, next.Failure is not null);
    }

    [Fact]
    public void R20_5_A_publish_waits_for_a_link_that_needs_longer_than_SendTimeout_for_half_of_the_buffer()
    {
        var (from, to, subscription) = Pair();
        to.BitsPerSecond = 1_000_000;

        Assert.InRange(PublishInTurn(from, 1, 100, Large), 11, 60);

        Cluster.Within(60, () => subscription.Story == Numbers(1, 100));
    }

    [Fact]
    public void R20_5_A_subscriber_that_reads_nothing_costs_one_wait_and_one_failed_publish()
    {
        var members = Cluster.Form(3, Small);
        var (healthy, stalled) = (Connect(members[0], members[1]), Connect(members[0], members[2]));
        stalled.IsReading = false;
        var (began, publishes) = (Cluster.Seconds, new List<Transmission>());

        for (var number = 1; number <= 50; number++)
        {
            publishes.Add(members[0].Messages.Publish(Topic, Payload(number, Large)));

            while (!publishes[^1].HasEnded && Cluster.Seconds < began + 20)
            {
                Cluster.Run(0.001);
            }
        }

        Assert.InRange(Cluster.Seconds - began, 10, 11);
        Cluster.Run(60);
        publishes.Add(members[0].Messages.Publish(Topic, Payload(51)));
        var failed = Assert.Single(publishes, one => one.Failure is not null);
        var succeeded = publishes.IndexOf(failed);
        Assert.True(
            failed.Failure is SwimMessageException { Error: MessageError.Timeout, MayHaveBeenHandled: true }
        );

        stalled.IsReading = true;
        Cluster.Run(0.1);
        Assert.Equal(Numbers(1, 51), healthy.Story);
        Assert.Equal($"{Numbers(1, succeeded)} Gap({50 - succeeded}) Gap(1)", stalled.Story);
    }

    /// <summary>The second read comes too soon after the first for a grant of its own.</summary>
    [Theory]
    [InlineData(0.0)]
    [InlineData(0.3)]
    [InlineData(0.6)]
    public void R20_5_The_wait_for_a_subscriber_counts_from_its_last_read(double moment)
    {
        var member = Cluster.Start(Small);
        var subscription = Connect(member, member);
        subscription.IsReading = false;
        PublishInTurn(member, 1, 4, Large);
        Cluster.Run(1 + moment);

        var publishes = Enumerable
            .Range(5, 2)
            .Select(number => member.Messages.Publish(Topic, Payload(number, 4 * Large)))
            .ToList();
        subscription.ReadOne();
        Cluster.Run(0.01);
        subscription.ReadOne();

        Cluster.Within(10.2, () => publishes[^1].HasEnded);
    }

    [Fact]
    public void R20_5_A_subscriber_that_has_caught_up_is_waited_for_again_at_once()
    {
        var (from, _, subscription) = Pair(Small);
        subscription.IsReading = false;
        var missed = Burst(from, 1, 20)[^1];
        Cluster.Within(11, () => missed.Failure is not null);
        subscription.IsReading = true;
        Cluster.Run(0.1);
        subscription.Read.Clear();

        ReadSlowly(subscription, 0.1, 30);
        PublishInTurn(from, 1, 30, Large);

        Cluster.Within(5, () => subscription.Story == Numbers(1, 30));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R20_5_A_subscription_that_reads_nothing_holds_up_another_of_its_member_once(bool isLocal)
    {
        var members = Cluster.Form(2, Small);
        var to = members[isLocal ? 0 : 1];
        var (stalled, healthy) = (Connect(members[0], to), Connect(members[0], to));
        stalled.IsReading = false;

        Assert.InRange(PublishInTurn(members[0], 1, 100, Large), 9, 10);
        Cluster.Run(0.1);
        Assert.Equal(Numbers(1, 100), healthy.Story);

        stalled.IsReading = true;
        Cluster.Run(0.1);
        Assert.Equal(Numbers(1, 100), stalled.Story);
    }

    [Fact]
    public void R20_5_Publishes_fail_at_once_for_the_only_subscriber_until_it_reads_again()
    {
        var (from, _, subscription) = Pair(Small);
        subscription.IsReading = false;
        var first = Burst(from, 1, 30)[^1];
        Cluster.Within(12, () => first.HasEnded);
        Assert.Equal(MessageError.Timeout, ErrorOf(Burst(from, 31, 1)[0]));

        subscription.ReadOne();
        Cluster.Run(1);

        Assert.False(Burst(from, 32, 30)[^1].HasEnded);
    }

    /// <summary>Each handler awaits the publish of its answer before it reads on, and both queues are full.</summary>
    [Fact]
    public void R20_5_Handlers_that_publish_to_each_other_wait_for_one_SendTimeout()
    {
        var members = Cluster.Form(2, Small);
        string[] topics = ["ping", "pong"];
        var inboxes = topics.Select((topic, side) => members[side].Messages.Subscribe(topic)).ToList();
        var answers = new Transmission?[2];
        inboxes.ForEach(one => one.IsReading = false);
        Cluster.Run(3);

        for (var count = 0; count < 100; count++)
        {
            members[0].Messages.Publish("pong", Payload(2, 8 * Kilobyte));
            members[1].Messages.Publish("ping", Payload(2, 8 * Kilobyte));
        }

        Cluster.Run(0.1);

        for (var step = 0; step < 1100; step++)
        {
            Handle(0);
            Handle(1);
            Cluster.Run(0.01);
        }

        Assert.All(inboxes, one => Assert.Equal(0, one.Subscriber.UnreadMessages));
        Assert.All(answers, one => Assert.True(one!.HasEnded));

        void Handle(int side)
        {
            for (var count = 0; count < 5 && answers[side]?.HasEnded != false; count++)
            {
                var read = inboxes[side].Read;
                read.Clear();
                inboxes[side].ReadOne();

                if (read is [{ IsMark: false } message] && message.Payload.Span[0] is > 0 and var hops)
                {
                    var answer = Payload(hops - 1, 8 * Kilobyte);
                    answers[side] = members[side].Messages.Publish(topics[1 - side], answer);
                }
            }
        }
    }

    [Fact]
    public void R20_5_Beyond_the_bytes_that_may_wait_a_publish_that_reaches_nobody_leaves_no_gap()
    {
        var options = Small with { Messaging = Small.Messaging with { MaxWaitingBytes = 256 * Kilobyte } };
        var (from, _, subscription) = Pair(options);

        var publishes = Burst(from, 1, 8);
        Cluster.Run(0.1);

        Assert.Equal(MessageError.Overloaded, ErrorOf(publishes[^1]));
        Assert.Equal(Numbers(1, 7), subscription.Story);
    }

    [Fact]
    public void R20_8_A_publish_that_still_waits_when_its_member_stops_fails()
    {
        var (from, _, subscription) = Pair(Small);
        subscription.IsReading = false;
        var waiting = Burst(from, 1, 20)[^1];

        from.Process.Stop();
        Cluster.Within(5, () => !from.IsRunning);

        Assert.IsType<ObjectDisposedException>(waiting.Failure);
    }

    [Theory]
    [InlineData("stops")]
    [InlineData("crashes")]
    [InlineData("unsubscribes")]
    public void R20_5_A_subscriber_that_goes_fails_no_publish(string how)
    {
        var (from, to, subscription) = Pair(Small);
        subscription.IsReading = false;
        var publishes = Burst(from, 1, 20);
        Cluster.Run(0.1);

        Action go = how switch
        {
            "stops" => () => to.Process.Stop(),
            "crashes" => to.Crash,
            _ => subscription.Dispose,
        };
        go();

        Cluster.Within(10, () => publishes[^1].HasEnded);
        publishes.AddRange(Burst(from, 21, 20));
        Cluster.Within(10, () => publishes[^1].HasEnded);
        Assert.All(publishes, one => Assert.Null(one.Failure));
    }

    [Theory]
    [InlineData("swim:example", false, true)]
    [InlineData("cache.default", true, true)]
    [InlineData("swim.lessons", false, false)]
    public void R20_5_Only_the_topic_of_a_feature_skips_unasked(string topic, bool saysSo, bool skips)
    {
        var member = Cluster.Start(Small);
        member.Messages.Subscribe(topic, saysSo ? NameOwner.Feature : null).IsReading = false;
        Cluster.Run(0.1);

        var last = Burst(member, 1, 10, topic)[^1];
        Cluster.Run(1.1);

        Assert.Equal(skips, last is { HasEnded: true, Failure: null });
    }

    private static List<Transmission> Burst(
        VirtualMachine from,
        int first,
        int count,
        string topic = Topic
    ) =>
        [
            .. Enumerable
                .Range(first, count)
                .Select(number => from.Messages.Publish(topic, Payload(number, Large))),
        ];
}
