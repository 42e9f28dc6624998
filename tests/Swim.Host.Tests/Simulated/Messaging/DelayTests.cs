using Swim.Simulation;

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

    [Theory, InlineData(40), InlineData(100), InlineData(150)]
    public void R20_14_After_the_delay_of_a_path_has_risen_segments_are_soon_sent_only_once(int milliseconds)
    {
        var (from, _, subscription) = PairWithoutTcp(0);
        var delay = TimeSpan.FromMilliseconds(milliseconds);
        Cluster.Network.Quality = new Quality(
            Latency.NewUniform(delay, delay),
            0,
            null,
            0,
            0,
            TimeSpan.Zero,
            0
        );
        PublishSlowly(1, 5);
        var sent = new List<long>();
        Cluster.CarriesSegment = (sender, segment) =>
        {
            if (sender == from && !segment.Bytes.IsEmpty)
            {
                sent.Add(segment.Number);
            }

            return true;
        };

        PublishSlowly(6, 30);

        Assert.Equal(Numbers(1, 30), subscription.Story);
        Assert.NotEmpty(sent);
        Assert.Distinct(sent);

        void PublishSlowly(int first, int last)
        {
            for (var number = first; number <= last; number++)
            {
                from.Messages.Publish(Topic, Payload(number));
                Cluster.Run(0.5);
            }
        }
    }

    [Fact]
    public void R20_14_The_doubled_wait_ends_with_the_next_measurement_and_not_with_an_acknowledgement()
    {
        var window = new SendWindow();
        const long Millisecond = TimeSpan.TicksPerMillisecond;
        Send(now: 0);
        Assert.Equal(130 * Millisecond, window.DueAt);
        window.TimedOut(130 * Millisecond);
        window.DequeueDue();
        window.Acknowledge(1, 200 * Millisecond);
        Assert.Equal(0, window.Timeouts);

        Send(now: 1000);
        Assert.Equal(1260 * Millisecond, window.DueAt);
        window.Acknowledge(2, 1050 * Millisecond);

        Send(now: 2000);
        Assert.Equal(2130 * Millisecond, window.DueAt);

        void Send(long now)
        {
            window.Add([1], now * Millisecond);
            window.DequeueDue();
        }
    }

    [Theory, InlineData(0), InlineData(0.5)]
    public void R20_8_A_farewell_is_acknowledged_at_once(double moment)
    {
        var (from, _, _) = Pair();
        Cluster.Run(moment);
        var hasStopped = false;

        from.Messages.Call(messenger =>
            messenger.Stopping.Stop(TimeSpan.FromSeconds(1.5), () => hasStopped = true)
        );
        Cluster.Run(0.01);

        Assert.True(hasStopped);
    }

    /// <summary>Starts a pair without TCP, and waits until the first heartbeats have let both ends measure the round trip.</summary>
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
