namespace Swim.Host.Tests.Simulated;

/// <summary>
/// How long channels take to make up for a loss, and to stop. A heartbeat would do each of these within a second too, so the tests try several
/// moments between two heartbeats.
/// </summary>
public sealed class DelayTests : ChannelTest
{
    [Theory, InlineData(0), InlineData(0.5)]
    public void R20_14_A_message_arrives_soon_after_its_acknowledgements_were_lost(double moment)
    {
        var (from, to, subscription) = PairWithoutTcp(moment);
        Cluster.CarriesSegment = (sender, _) => sender != to;

        // The message is longer than any window, so its end waits for an acknowledgement.
        from.Messages.Publish(Topic, Payload(1, 100 * Kilobyte));
        Cluster.Run(0.02);
        Cluster.CarriesSegment = (_, _) => true;
        Cluster.Run(0.3);

        Assert.Equal("1", subscription.Story);
    }

    [Theory, InlineData(0), InlineData(0.5)]
    public void R20_14_On_a_fast_network_a_lost_segment_is_repeated_within_fifty_milliseconds(double moment)
    {
        var (from, _, subscription) = PairWithoutTcp(moment);
        Cluster.CarriesSegment = (_, _) => false;

        from.Messages.Publish(Topic, Payload(1));
        Cluster.Run(0.001);
        Cluster.CarriesSegment = (_, _) => true;
        Assert.Empty(subscription.Read);
        Cluster.Run(0.05);

        Assert.Equal("1", subscription.Story);
    }

    [Theory, InlineData(0), InlineData(0.5)]
    public void R20_8_A_farewell_is_acknowledged_at_once(double moment)
    {
        var (from, _, _) = Pair();
        Cluster.Run(moment);
        var hasStopped = false;

        from.Messages.Call(messenger =>
            messenger.Stopping.Stop(TimeSpan.FromSeconds(2), () => hasStopped = true)
        );
        Cluster.Run(0.01);

        Assert.True(hasStopped);
    }

    /// <summary>The heartbeats of the first seconds let both ends measure the round trip.</summary>
    private (VirtualMachine From, VirtualMachine To, VirtualSubscription Subscription) PairWithoutTcp(
        double moment
    )
    {
        Cluster.Network.HasStreams = false;
        var pair = Pair();
        Cluster.Run(5 + moment);
        return pair;
    }
}
