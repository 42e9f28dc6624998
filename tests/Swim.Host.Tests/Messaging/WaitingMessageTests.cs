namespace Swim.Host.Tests;

/// <summary>R20.5 and R20.8: a message that waits for room ends as soon as that room can no longer come.</summary>
public sealed class WaitingMessageTests : ChannelTest
{
    private const int Large = 64 * Kilobyte;

    // These options have long timeouts, because a timeout would hide a wait that nothing else ends.
    private static SwimNodeOptions Patient =>
        Small with
        {
            Messaging = Small.Messaging with
            {
                WaitForSlowSubscribers = [Topic],
                SendTimeout = TimeSpan.FromMinutes(10),
            },
        };

    [Fact]
    public void A_waiting_send_fails_and_a_waiting_publish_ends_when_their_receiver_crashes()
    {
        var (from, to, subscription) = Pair(Patient);
        var (_, send, publish) = Block(from, to, subscription);

        to.Crash();

        Cluster.Within(60, () => send.HasEnded && publish.HasEnded);
        Assert.Equal(MessageError.MemberGone, ErrorOf(send));
        Assert.Null(publish.Failure);
    }

    [Fact]
    public void A_stop_ends_the_waiting_messages_in_time_for_a_gap_and_the_farewell()
    {
        var (from, to, subscription) = Pair(Patient);
        var (accepted, send, publish) = Block(from, to, subscription);

        from.Process.Stop();
        Cluster.Within(5, () => !from.IsRunning);
        subscription.IsReading = true;
        Cluster.Run(0.1);

        Assert.IsType<ObjectDisposedException>(send.Failure);
        Assert.True(publish is { HasEnded: true, Failure: null });
        Assert.Equal($"{Numbers(1, accepted)} Gap(1) Farewell", subscription.Story);
    }

    [Fact]
    public void R20_8_A_publish_that_still_waits_for_the_join_arrives_before_the_farewell()
    {
        var subscriber = Cluster.Form(1)[0];
        var subscription = subscriber.Messages.Subscribe(Topic);
        Cluster.Run(2);
        var unreachableSeed = Cluster.Add();
        unreachableSeed.HasRoute = false;
        var newcomer = Cluster.Start(Defaults, unreachableSeed);
        var publish = newcomer.Messages.Publish(Topic, Payload(1));
        Cluster.Run(0.1);

        // A member can have the offers of others before its join is complete.
        var metadata = subscriber.Member.Snapshot.GetMetadata(subscriber.Identity);
        newcomer.Messages.Call(messenger =>
            messenger.Update(new PeerFacts(subscriber.Identity, Standing.Active, metadata))
        );
        Cluster.Run(0.1);
        newcomer.Messages.Call(messenger => messenger.Stopping.Stop(TimeSpan.FromSeconds(1.5), () => { }));
        Cluster.Run(0.1);

        Assert.True(publish is { HasEnded: true, Failure: null });
        Assert.Equal("1 Farewell", subscription.Story);
    }

    [Fact]
    public void R20_8_A_publisher_that_stops_at_any_moment_of_its_join_does_not_vanish()
    {
        var subscriber = Cluster.Form(1)[0];
        var subscription = subscriber.Messages.Subscribe(Topic);
        Cluster.Degrade(percent: 0);
        Cluster.Run(2);

        for (var moment = 0; moment < 40; moment++)
        {
            var pod = Cluster.Start(Defaults, subscriber);
            pod.HidesClosedPorts = true;
            pod.Messages.Call(_ => { });
            Cluster.Within(0.02, () => pod.Sees(subscriber));

            // A change of the offer is gossiped at once, so it overtakes the first sync.
            pod.Messages.Call(messenger => messenger.Publications.TryAddPublication(Topic));
            Cluster.Run(moment * 0.0002);
            pod.Process.DisposeNode();
            Cluster.Within(1, () => !pod.IsRunning);
        }

        Cluster.Run(2 * Leaving.ConnectTime.TotalSeconds);
        Assert.Equal(["Farewell"], subscription.Story.Split(' ').Distinct());
    }

    [Fact]
    public void A_waiting_publish_ends_when_the_offer_of_its_subscriber_loses_the_topic()
    {
        var (from, to, subscription) = Pair(Patient);
        var (_, _, publish) = Block(from, to, subscription);

        from.Messages.Call(messenger =>
            messenger.Update(new PeerFacts(to.Identity, Standing.Active, MemberMetadata.None))
        );

        Assert.True(publish is { HasEnded: true, Failure: null });
    }

    [Fact]
    public void Sends_that_wait_for_the_join_are_bounded_by_MaxWaitingBytes()
    {
        var seed = Cluster.Add();
        seed.HasRoute = false;
        var member = Cluster.Start(Defaults with { Messaging = new() { MaxWaitingBytes = 4 * Large } }, seed);
        Cluster.Run(0.1);

        var sends = Enumerable
            .Range(1, 4)
            .Select(number => member.Messages.Send(Nodes.At(1), Topic, Payload(number, Large)))
            .ToList();

        Assert.Equal([false, false, false, true], sends.Select(send => send.HasEnded));
        Assert.Contains("MaxWaitingBytes", sends[^1].Failure!.Message);
    }

    /// <summary>Sends to a subscription that is not read until a send waits, and puts a publish behind that send.</summary>
    private (int Accepted, Transmission Send, Transmission Publish) Block(
        VirtualMachine from,
        VirtualMachine to,
        VirtualSubscription subscription
    )
    {
        subscription.IsReading = false;

        for (var number = 1; ; number++)
        {
            Assert.True(number < 30, "No send waits.");
            var send = from.Messages.Send(to.Identity, Topic, Payload(number, Large));
            Cluster.Run(0.1);

            if (!send.HasEnded)
            {
                var publish = from.Messages.Publish(Topic, Payload(number + 1));
                Cluster.Run(0.1);
                Assert.False(send.HasEnded || publish.HasEnded);
                return (number - 1, send, publish);
            }
        }
    }
}
