using Swim.Simulation;

namespace Swim.Host.Tests.Simulated;

/// <summary>R20.2: members that are so slow that a handshake takes longer than its first timeout.</summary>
public sealed class SlowHandshakeTests : ChannelTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R20_2_A_handshake_that_has_run_out_of_time_gives_the_next_one_longer(bool dialsBoth)
    {
        var config = Defaults.Config with { SuspectToDownAfter = TimeSpan.FromMinutes(10) };
        var members = Cluster.Form(2, Defaults with { Config = config });
        var subscription = members[1].Messages.Subscribe(Topic);
        members[0].Messages.Subscribe(Topic);
        Cluster.Run(3);
        Cluster.CarriesSegment = (_, _) => false;

        // Each member runs only for a moment in three seconds, so each step of a handshake waits for that.
        for (var turn = 0; turn < 50; turn++)
        {
            var throttled = members[turn % 2];
            Cluster.After(turn * 1.5, () => throttled.Process.Pause(2.99995));
        }

        members[0].Messages.Send(members[1].Identity, Topic, Payload(1));

        if (dialsBoth)
        {
            members[1].Messages.Send(members[0].Identity, Topic, Payload(1));
        }

        Assert.InRange(Cluster.Within(60, () => subscription.Story == "1"), 10, 60);
    }

    [Fact]
    public void R20_2_Two_members_that_connect_at_once_over_a_slow_link_keep_one_connection()
    {
        var config = Defaults.Config with { SuspectToDownAfter = TimeSpan.FromMinutes(10) };
        var members = Cluster.Form(2, Defaults with { Config = config });
        var subscriptions = Array.ConvertAll(members, one => one.Messages.Subscribe(Topic));
        Cluster.Run(3);
        Cluster.NeedTcp();
        var delay = TimeSpan.FromMilliseconds(400);
        Cluster.Network.Quality = new(Latency.NewUniform(delay, delay), 0, null, 0, 0, TimeSpan.Zero, 0);

        members[0].Messages.Send(members[1].Identity, Topic, Payload(1));
        members[1].Messages.Send(members[0].Identity, Topic, Payload(1));

        Cluster.Within(4, () => subscriptions.All(one => one.Story == "1"));
    }
}
