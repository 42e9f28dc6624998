namespace Swim.Host.Tests.Node;

/// <summary>Custom broadcasts through a handler as users write them: a versioned key-value store.</summary>
public sealed class BroadcastTests : NodeTests
{
    private const byte Name = 7;

    [Fact]
    public async Task What_cannot_be_broadcast_is_refused_with_a_reason()
    {
        var node = Cluster.Start(TestCluster.Options, new Store());
        var without = Cluster.Start();

        await RefusesAsync(node, [], SwimError.MalformedPacket);
        await RefusesAsync(node, [1, 2], SwimError.CustomBroadcast);
        await RefusesAsync(node, new byte[TestCluster.Options.Config.MaxPacketSize], SwimError.DataTooBig);
        await RefusesAsync(without, Store.Item(Name, 1), SwimError.CustomBroadcast);
        Assert.Equal(0, node.Snapshot.CustomBroadcastBacklog);
    }

    /// <summary>An item from the network that the handler rejects is counted.</summary>
    [Fact]
    public async Task A_rejected_item_is_counted_and_the_node_continues()
    {
        var node = Cluster.Start(TestCluster.Options, new Store());

        Peer.Broadcast(node, [1]);
        await Peer.AnnounceAsync(node);

        var refused = Assert.Single(node.Statistics.PacketsRefused);
        Assert.Equal(new(SwimError.CustomBroadcast, 1), refused);
    }

    private static async Task RefusesAsync(SwimNode node, byte[] data, SwimError reason)
    {
        var refused = await Assert.ThrowsAsync<SwimException>(() =>
            node.BroadcastAsync(data, Deadline.Token)
        );
        Assert.Equal(reason, refused.Error);
    }
}
