namespace Swim.Host.Tests;

/// <summary>Leaving: with a farewell, without one, and for a while.</summary>
public sealed class LeaveTests : NodeTests
{
    /// <summary>Probing would declare no member Down for minutes, so it was the farewell of the leaving node.</summary>
    [Fact]
    public async Task A_node_that_is_disposed_is_seen_as_left_at_once()
    {
        var nodes = await Cluster.FormAsync(3, TestCluster.Options);
        var leaver = nodes[2];

        await leaver.DisposeAsync();

        foreach (var other in nodes[..2])
        {
            await other.LosesAsync(leaver.Identity);
            Assert.True(other.Snapshot.RecordOf(leaver.Identity).HasLeft);
        }

        Assert.True(leaver.Snapshot.HasLeft);
    }

    [Fact]
    public async Task A_node_that_left_comes_back_under_a_higher_generation_when_it_rejoins()
    {
        var nodes = await Cluster.FormAsync(3, TestCluster.Options);
        var (first, second, third) = (nodes[0], nodes[1], nodes[2]);
        var before = third.Identity;

        await third.LeaveAsync(Deadline.Token);
        Assert.Equal(ConnectionState.Defunct, third.ConnectionState);
        await first.LosesAsync(before);
        await second.LosesAsync(before);

        await third.RejoinAsync(Deadline.Token);
        await first.SeesAsync(second, third);
        await second.SeesAsync(first, third);
        await third.SeesAsync(first, second);
        Assert.True(third.Identity.HasSameAddress(before));
        Assert.True(third.Identity.Generation > before.Generation);
    }

    [Fact]
    public async Task Only_a_node_that_is_defunct_can_rejoin()
    {
        var node = Cluster.Start();

        var refused = await Assert.ThrowsAsync<SwimException>(() => node.RejoinAsync(Deadline.Token));
        Assert.Equal(SwimError.NotUndead, refused.Error);
    }

    [Fact]
    public async Task A_node_that_is_told_not_to_leave_vanishes_without_a_word()
    {
        var node = Cluster.Start(TestCluster.Frozen with { LeaveOnDispose = false });
        await Peer.AnnounceAsync(node);
        await node.SettleAsync();
        var sent = node.Statistics.PacketsSent;
        await node.DisposeAsync();
        Assert.Equal((false, sent), (node.Snapshot.HasLeft, node.Statistics.PacketsSent));
    }
}
