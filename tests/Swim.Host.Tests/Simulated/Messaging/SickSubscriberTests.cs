namespace Swim.Host.Tests.Simulated;

/// <summary>R20.5: a publish has one deadline, and a subscriber that misses it while another one keeps up harms only itself.</summary>
public sealed class SickSubscriberTests : ChannelTest
{
    private const int Size = 4 * Kilobyte;

    // The publishes of the requests, each with the seconds that it took; null while it waits.
    private readonly List<(Transmission Publish, double? Seconds)> _requests = [];

    private IEnumerable<Transmission> Failed =>
        _requests.Select(one => one.Publish).Where(one => one.Failure is not null);

    [Theory]
    [InlineData(2, false)]
    [InlineData(2, true)]
    [InlineData(1000, false)]
    [InlineData(1000, true)]
    public void R20_5_A_slow_or_hung_subscriber_fails_one_publish_and_is_then_left_out(
        double secondsPerRead,
        bool isLocal
    )
    {
        var (from, healthy, sick, to) = Three(isLocal);
        ReadSlowly(sick, secondsPerRead, (int)(60 / secondsPerRead));

        Request(from, seconds: 60);

        Assert.Contains($"{to.Identity.EndPoint}", Assert.Single(Failed).Failure!.Message);
        Assert.All(_requests, one => Assert.InRange(one.Seconds!.Value, 0, 10.1));
        Assert.All(_requests[400..], one => Assert.Equal(0, one.Seconds));
        Assert.Equal(_requests.Count, healthy.Read.Count);
        Assert.Equal((1, 1), (from.Logged(92), to.Logged(108)));
        Assert.All([from, to], one => Assert.Contains(Topic, one.Hint(SwimHintKind.SlowSubscriber)!.Text));

        sick.IsReading = true;
        Cluster.Run(1);
        Request(from, seconds: 1);

        Assert.Equal(_requests.Count, sick.Read.Sum(one => one.IsMark ? one.Missed : 1));
        Assert.False(sick.Read[^1].IsMark);
        Assert.All([from, to], one => Assert.Null(one.Hint(SwimHintKind.SlowSubscriber)));
    }

    [Fact]
    public void R20_5_A_sick_subscriber_gets_messages_again_only_when_it_has_emptied_its_queue()
    {
        var (from, _, sick, _) = Three();
        Request(from, seconds: 20);

        while (sick.Subscriber.UnreadMessages > 1)
        {
            var unread = sick.Subscriber.UnreadMessages;
            sick.ReadOne();
            Request(from, seconds: 0.2);
            Assert.Equal(unread - 1, sick.Subscriber.UnreadMessages);
        }
    }

    [Fact]
    public void R20_5_If_no_subscriber_keeps_up_each_publish_reaches_all_or_fails_at_its_deadline()
    {
        var (from, first, second, _) = Three();
        Array.ForEach([first, second], one => ReadSlowly(one, 1, 60));

        Request(from, seconds: 50);
        Cluster.Run(11);
        first.IsReading = second.IsReading = true;
        Cluster.Run(1);

        var failed = _requests.FindAll(one => one.Publish.Failure is not null);
        Assert.InRange(failed.Count, 500, 950);
        Assert.All(failed, one => Assert.InRange(one.Seconds!.Value, 10, 10.1));
        Assert.All([first, second], one =>
            Assert.InRange(one.Read.Count(read => !read.IsMark), _requests.Count - failed.Count, 500)
        );
    }

    [Fact]
    public void R20_5_A_publish_that_only_a_sick_subscriber_could_get_fails()
    {
        var members = Cluster.Form(3, Small);
        var (from, healthy) = (members[0], Connect(members[0], members[1]));
        Connect(from, members[2]).IsReading = false;
        Request(from, seconds: 20);
        healthy.IsReading = false;
        Request(from, seconds: 5);
        var waiting = _requests[^1].Publish;
        Assert.False(waiting.HasEnded);

        members[1].Crash();
        Cluster.Run(1);

        Assert.Equal(MessageError.Timeout, ErrorOf(waiting));
        Assert.Equal(MessageError.Timeout, ErrorOf(from.Messages.Publish(Topic, Payload(1, Size))));
    }

    [Fact]
    public void R20_5_After_a_stall_of_all_subscribers_the_one_that_stays_hung_is_left_out()
    {
        var (from, healthy, _, _) = Three();
        healthy.IsReading = false;
        Request(from, seconds: 20);
        Assert.NotNull(_requests[^1].Publish.Failure);

        healthy.IsReading = true;
        Request(from, seconds: 1);
        _requests.Clear();
        Request(from, seconds: 20);

        Assert.Empty(Failed);
    }

    [Fact]
    public void R20_5_A_hung_subscriber_is_found_although_each_publish_is_cancelled_before_its_deadline()
    {
        var (from, _, _, _) = Three();

        Request(from, seconds: 20, cancelAfter: 2);

        Assert.All(_requests[^100..], one => Assert.True(one is { Seconds: 0, Publish.Failure: null }));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R20_5_A_hung_subscriber_is_found_by_a_publisher_that_cancels_one_publish_after_another(
        bool isLocal
    )
    {
        var (from, _, _, _) = Three(isLocal);
        Request(from, seconds: 4, cancelAfter: 0.01);

        for (var count = 0; count < 5; count++)
        {
            Request(from, seconds: 0.05, cancelAfter: 3);
            Cluster.Run(3);
        }

        Assert.True(_requests[^1] is { Seconds: 0, Publish.Failure: null });
    }

    [Theory]
    [InlineData("is cancelled")]
    [InlineData("skips a subscriber that has left")]
    public void R20_5_A_steady_subscriber_is_not_behind_because_a_publish(string what)
    {
        var (from, _, steady, to) = Three();
        ReadSlowly(steady, 0.5, 20);
        Request(from, seconds: 5, cancelAfter: what == "is cancelled" ? 0.01 : null);

        if (what != "is cancelled")
        {
            Leave(from, to);
        }

        Cluster.Run(3);
        Assert.False(steady.Subscriber.Inbox.IsBehind);
        Assert.Equal(0, to.Logged(108));
        steady.IsReading = true;
        Cluster.Run(1);
        Assert.Contains(steady.Read, one => one.Kind == SwimMessageKind.Gap);
    }

    [Fact]
    public void R20_5_At_MaxWaitingBytes_the_subscribers_with_room_still_get_each_publish()
    {
        var messaging = Small.Messaging with { MaxWaitingBytes = 256 * Kilobyte };
        var (from, healthy, _, _) = Three(options: Small with { Messaging = messaging });

        Request(from, seconds: 10);

        Assert.Equal(MessageError.Overloaded, ErrorOf(_requests[^1].Publish));
        Assert.Equal(_requests.Count, healthy.Read.Count);
    }

    [Fact]
    public void R20_5_No_publish_waits_for_a_subscriber_that_has_left()
    {
        var (from, _, _, to) = Three();
        Request(from, seconds: 5);
        Assert.Null(_requests[^1].Seconds);

        Leave(from, to);
        Request(from, seconds: 1);

        Assert.All(_requests, one => Assert.True(one is { Seconds: < 3, Publish.Failure: null }));
    }

    [Fact]
    public void R20_12_A_topic_that_fills_the_buffer_and_its_waiting_bytes_holds_up_no_other_name()
    {
        var messaging = Small.Messaging with { MaxWaitingBytes = 256 * Kilobyte };
        var (from, to, _) = Pair(Small with { Messaging = messaging });
        var other = to.Messages.Subscribe("other");
        Cluster.Run(2);
        var flood = Enumerable.Range(1, 200).Select(_ => from.Messages.Publish(Topic, Payload(1, Size)));
        Assert.Equal(MessageError.Overloaded, ErrorOf(flood.ToList()[^1]));

        var publish = from.Messages.Publish("other", Payload(1, Size));
        var send = from.Messages.Send(to.Identity, "other", Payload(2, Size));
        var large = from.Messages.Publish("other", Payload(3, 100 * Kilobyte));

        Assert.All([publish, send], one => Assert.True(one is { HasEnded: true, Failure: null }));
        Assert.False(large.HasEnded);
        Cluster.Within(1, () => other.Story == "1 2 3");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R20_5_A_tick_costs_the_same_however_many_publishes_wait(bool waitsForSlow)
    {
        Assert.InRange(BytesOfTicks(waiting: 20_000), 0, 2 * BytesOfTicks(waiting: 200));

        long BytesOfTicks(int waiting)
        {
            var cluster = new VirtualCluster();
            var messaging = Small.Messaging with { WaitForSlowSubscribers = waitsForSlow ? [Topic] : [] };
            var member = cluster.Start(Small with { Messaging = messaging });
            member.Messages.Subscribe(Topic).IsReading = false;
            cluster.Run(1);
            member.Messages.Publish(Topic, Payload(1, 300 * Kilobyte));

            for (var count = 0; count < waiting; count++)
            {
                Assert.False(member.Messages.Publish(Topic, Payload(1)).HasEnded);
            }

            var before = GC.GetAllocatedBytesForCurrentThread();
            member.Messages.Call(messenger => messenger.Tick());
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    /// <summary>Tells a publisher that a member has left, whose process keeps running.</summary>
    private static void Leave(VirtualMachine from, VirtualMachine to)
    {
        var facts = new PeerFacts(to.Identity, Standing.Left, to.Member.Snapshot.GetMetadata(to.Identity));
        from.Messages.Call(messenger => messenger.Update(facts));
    }

    /// <summary>A publisher, a subscriber that reads, and one that does not.</summary>
    private (VirtualMachine, VirtualSubscription, VirtualSubscription, VirtualMachine) Three(
        bool isLocal = false,
        SwimNodeOptions? options = null
    )
    {
        var members = Cluster.Form(3, options ?? Small);
        var to = members[isLocal ? 0 : 2];
        var (healthy, sick) = (Connect(members[0], members[1]), Connect(members[0], to));
        sick.IsReading = false;
        return (members[0], healthy, sick, to);
    }

    /// <summary>Publishes twenty times a second, as independent requests do.</summary>
    private void Request(VirtualMachine from, double seconds, double? cancelAfter = null)
    {
        for (var count = 0; count < 20 * seconds; count++)
        {
            var (index, began) = (_requests.Count, Cluster.Seconds);
            var publish = from.Messages.Publish(Topic, Payload(index, Size));
            _requests.Add((publish, publish.HasEnded ? 0 : null));
            publish.Ended = () => _requests[index] = (publish, Cluster.Seconds - began);

            if (cancelAfter is { } delay)
            {
                Cluster.After(delay, () => Cancel(from, publish));
            }

            Cluster.Run(0.05);
        }
    }
}
