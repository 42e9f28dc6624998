namespace Swim.Host.Tests.Simulated;

/// <summary>R20.2: what idle members send on their channels, and how current that keeps their subscriptions.</summary>
public sealed class HeartbeatTests : ChannelTest
{
    private const int Seconds = 20;

    [Theory]
    [InlineData(3, "swim:news", 3, 1)]
    [InlineData(3, Topic, 4, 1)]
    [InlineData(Heartbeats.ManyConnections + 2, "swim:news", 1.5, 2)]
    [InlineData(Heartbeats.ManyConnections + 2, Topic, 4, 1)]
    [Trait("Tier", "Slow")]
    public void R20_2_Heartbeats_for_features_share_frames_and_are_rarer_among_many_members(
        int size,
        string topic,
        double framesOfPair,
        double period
    )
    {
        var members = Cluster.Form(size);
        Array.ForEach(members, member => member.Messages.AddPublication(topic));
        var subscriptions = Array.ConvertAll(members, member => member.Messages.Subscribe(topic));
        Cluster.Run(15);
        var frames = 0;
        Array.ForEach(members, member => member.Messages.Tap = _ => frames++);
        var dials = members.Sum(member => member.Messages.Dials);

        for (var look = 0; look < Seconds * 8; look++)
        {
            Cluster.Run(0.125);
            Assert.All(subscriptions, one => Assert.InRange(one.UnconfirmedSeconds, 0, period + 0.05));
        }

        var pairs = size * (size - 1) / 2;
        Assert.InRange((double)frames / pairs / Seconds, 0.7 * framesOfPair, 1.02 * framesOfPair);
        Assert.Equal(dials, members.Sum(member => member.Messages.Dials));
    }

    [Fact]
    public void R20_2_The_end_that_has_accepted_a_connection_pings_by_itself_if_the_opener_does_not()
    {
        var members = Cluster.Form(2);
        Array.ForEach(members, member => member.Messages.AddPublication("swim:news"));
        var subscriptions = Array.ConvertAll(members, member => member.Messages.Subscribe("swim:news"));
        Cluster.Run(5);
        var opener = Array.FindIndex(members, member => member.Messages.Sockets.Single().Connection!.IsOwn);

        subscriptions[opener].Dispose();
        Cluster.Run(4);

        Assert.InRange(subscriptions[1 - opener].UnconfirmedSeconds, 0, 1.05);
    }
}
