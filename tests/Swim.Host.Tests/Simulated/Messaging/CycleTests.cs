namespace Swim.Host.Tests.Simulated;

/// <summary>R20.5: handlers that publish to each other while their queues are full are freed by the deadline of a publish.</summary>
public sealed class CycleTests : ChannelTest
{
    private const int Large = 64 * Kilobyte;

    /// <summary>For each message of a burst, the handler on each member publishes one follow-up.</summary>
    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(2, 1, false)]
    [InlineData(2, 10, false)]
    [InlineData(2, 1, true)]
    [InlineData(3, 1, false)]
    [InlineData(3, 10, true)]
    [InlineData(5, 1, false)]
    [InlineData(5, 10, false)]
    public void R20_5_Members_that_publish_to_the_topic_that_they_handle_wait_once_for_each_full_queue(
        int size,
        int kilobytes,
        bool succeeds
    )
    {
        var messaging = Small.Messaging with { WaitForSlowSubscribers = succeeds ? [Topic] : [] };
        var members = Cluster.Form(size, Small with { Messaging = messaging });

        // The burst is large enough to fill the queues three times.
        Assert.InRange(RunCycle(members, [Topic], kilobytes), 10, 35);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R20_5_A_handler_that_publishes_to_two_full_topics_is_freed_too()
    {
        var members = Cluster.Form(2, Small);

        Assert.InRange(RunCycle(members, [Topic, "other"], 1), 10, 35);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R20_5_A_subscriber_that_reads_nothing_costs_a_slow_subscriber_no_message(bool isSlowLocal)
    {
        var members = Cluster.Form(3, Small);
        var (stalled, slow) = (
            Connect(members[0], members[1]),
            Connect(members[0], members[isSlowLocal ? 0 : 2])
        );
        stalled.IsReading = slow.IsReading = false;
        var (publish, count) = (members[0].Messages.Publish(Topic, Payload(1, Large)), 1);

        for (var step = 0; step < 600; step++)
        {
            if (publish.HasEnded && count < 40)
            {
                publish = members[0].Messages.Publish(Topic, Payload(++count, Large));
            }

            Cluster.After(0.05, step % 5 == 0 ? slow.ReadOne : () => { });
            Cluster.Run(0.1);
        }

        Assert.Equal(Numbers(1, 40), slow.Story);
    }

    [Fact]
    public void R20_5_A_member_whose_handler_has_emptied_its_queue_waits_again_at_once()
    {
        var member = Cluster.Start(Small);
        var subscription = Connect(member, member);
        subscription.IsReading = false;
        PublishInTurn(member, 1, 4, Large);
        var missed = member.Messages.Publish(Topic, Payload(5, Large));
        Cluster.Within(11, () => missed.Failure is not null);
        subscription.IsReading = true;
        Cluster.Run(0.1);

        subscription.IsReading = false;
        PublishInTurn(member, 1, 4, Large);

        Assert.False(member.Messages.Publish(Topic, Payload(5, Large)).HasEnded);
    }

    /// <summary>Returns the seconds until all is handled. Checks the deadline of each publish, and that it arrives or is counted by a gap.</summary>
    private double RunCycle(VirtualMachine[] members, string[] topics, int kilobytes)
    {
        var handlers = members
            .SelectMany(member =>
                topics.Select(topic => new Publisher(member, member.Messages.Subscribe(topic)))
            )
            .ToList();
        handlers.ForEach(one => one.Inbox!.IsReading = false);
        Array.ForEach(members, member => Array.ForEach(topics, member.Messages.AddPublication));
        Cluster.Run(5);

        var burst = new Publisher(members[0], null);
        var (began, publishes) = (Cluster.Seconds, new List<Transmission>());
        List<Publisher> all = [burst, .. handlers];

        for (var count = 0; count < 600 / kilobytes; count++)
        {
            Array.ForEach(topics, topic => burst.Due.Enqueue((topic, 1)));
        }

        while (all.Exists(one => one.IsBusy) && Cluster.Seconds < began + 40)
        {
            all.ForEach(Step);
            Cluster.Run(0.01);
        }

        var seconds = Cluster.Seconds - began;
        handlers.ForEach(one => one.Inbox!.IsReading = true);
        Cluster.Run(2);

        foreach (var inbox in handlers.Select(one => one.Inbox!))
        {
            var sent = publishes.Count(one => one.Name == inbox.Subscriber.Inbox.Name);
            Assert.Equal(sent, inbox.Read.Sum(one => one.IsMark ? one.Missed : 1));
        }

        Assert.All(publishes, one =>
            Assert.True(one.IsAdmitted || one.Failure is not null || !HasDeadline())
        );
        return seconds;

        bool HasDeadline() => members[0].Messages.Logic.Publications.PacingOf(Topic) == Pacing.WaitOrFail;

        void Step(Publisher one)
        {
            for (var count = 0; count < (one == burst ? 100 : 10) && one.Last?.HasEnded != false; count++)
            {
                if (one.Due.TryDequeue(out var next))
                {
                    var payload = Payload(next.Hops, kilobytes * Kilobyte);
                    publishes.Add(one.Last = one.Member.Messages.Publish(next.Topic, payload));
                    one.WaitsSince = Cluster.Seconds;
                }
                else if (one.ReadOne() is { IsMark: false } message && message.Payload.Span[0] == 1)
                {
                    Array.ForEach(topics, topic => one.Due.Enqueue((topic, 0)));
                }
            }

            var waited = one.Last?.HasEnded == false ? Cluster.Seconds - one.WaitsSince : 0;
            Assert.InRange(waited, 0, HasDeadline() ? 10.02 : 11);
        }
    }

    /// <summary>A task that awaits each of its publishes. A handler reads on only when its publishes have ended.</summary>
    private sealed record Publisher(VirtualMachine Member, VirtualSubscription? Inbox)
    {
        public Queue<(string Topic, int Hops)> Due { get; } = [];
        public Transmission? Last { get; set; }
        public double WaitsSince { get; set; }

        public bool IsBusy =>
            Due.Count > 0 || Last?.HasEnded == false || Inbox?.Subscriber.UnreadMessages > 0;

        public SwimMessage? ReadOne()
        {
            var before = Inbox?.Read.Count;
            Inbox?.ReadOne();
            return Inbox?.Read.Count > before ? Inbox.Read[^1] : null;
        }
    }
}
