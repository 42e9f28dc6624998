namespace Swim.Host.Tests;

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

    [Fact]
    public async Task A_long_queue_is_logged_once_and_refuses_nothing()
    {
        const int QueueIsLong = 67;
        var node = Cluster.Start(TestCluster.Options, new AlwaysFresh());

        for (var count = 0; count < 4200; count++)
        {
            Assert.True(await node.BroadcastAsync(new byte[1], Deadline.Token));
        }

        Assert.Single(await Cluster.Log.UntilAsync(QueueIsLong, 1, "the long queue is logged"));
        Assert.Equal(4200, node.Snapshot.CustomBroadcastBacklog);
    }

    private static async Task RefusesAsync(SwimNode node, byte[] data, SwimError reason)
    {
        var refused = await Assert.ThrowsAsync<SwimException>(() =>
            node.BroadcastAsync(data, Deadline.Token)
        );
        Assert.Equal(reason, refused.Error);
    }

    private sealed class AlwaysFresh : IBroadcastHandler<NodeIdentity, AlwaysFresh>, IInvalidates<AlwaysFresh>
    {
        public bool Invalidates(AlwaysFresh other) => false;

        public BroadcastVerdict Receive(
            ReadOnlySpan<byte> data,
            bool isLocal,
            NodeIdentity sender,
            out AlwaysFresh key
        )
        {
            key = this;
            return BroadcastVerdict.Fresh;
        }
    }
}
