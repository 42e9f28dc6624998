namespace Swim.Host.Tests;

/// <summary>The end of a node.</summary>
public sealed class DisposeTests : NodeTests
{
    [Fact]
    public async Task Disposing_frees_the_port_and_fails_every_waiting_or_later_operation()
    {
        var node = Cluster.Start();
        var waiting = node.WaitUntilActiveAsync(Deadline.Token);
        Assert.False(waiting.IsCompleted || node.Completion.IsCompleted);
        await node.DisposeAsync();
        await node.Completion.Within("the node ends");
        using var successor = new UdpClient(node.LocalEndPoint);
        await DisposedAsync(() => waiting);

        await DisposedAsync(() => node.BroadcastAsync(new byte[1], Deadline.Token));
        await DisposedAsync(() => node.LeaveAsync(Deadline.Token));
        await DisposedAsync(() => node.RejoinAsync(Deadline.Token));
        await DisposedAsync(() => node.SetConfigAsync(TestCluster.Options.Config, Deadline.Token));
        await DisposedAsync(() => node.WaitUntilActiveAsync(Deadline.Token));
        Assert.Throws<ObjectDisposedException>(() => node.WatchAsync(Deadline.Token));
    }

    [Fact]
    public async Task After_it_what_the_node_knew_can_still_be_read()
    {
        var nodes = await Cluster.FormAsync(2);
        await nodes[0].DisposeAsync();

        Assert.Equal(nodes[1].Identity, Assert.Single(nodes[0].Members).Identity);
        Assert.Equal(nodes[0].LocalEndPoint, nodes[0].Identity.EndPoint);
        Assert.Equal(ConnectionState.Defunct, nodes[0].ConnectionState);
        Assert.True(nodes[0].Statistics.PacketsReceived > 0);
    }

    /// <summary>No answer, no such name: the joiner is in the middle of asking.</summary>
    [Fact]
    public async Task Disposing_does_not_wait_for_seeds_that_cannot_be_reached()
    {
        using var silent = new RawPeer();

        var node = Cluster.Start(
            TestCluster.Options with
            {
                Seeds = [silent.Seed, SeedAddress.Parse($"{Names.Unresolvable}:7946")],
                LeaveTimeout = TimeSpan.FromDays(1),
            }
        );

        await silent.ReceiveUntilAsync(MessageKind.Announce);
        await node.DisposeAsync().Within("it is disposed");
    }

    /// <summary>When the hanging loop continues, its socket is closed; that is no failure of the node.</summary>
    [Fact]
    public async Task Disposing_gives_up_on_a_loop_that_hangs_which_ends_later_without_an_exception()
    {
        using var gate = new Gate();
        var node = Cluster.Start(
            TestCluster.Options with
            {
                LeaveTimeout = TimeSpan.FromMilliseconds(200),
            },
            gate
        );

        // The ping is answered after the item was handled.
        Peer.Broadcast(node, [1], MessageKind.Ping);
        await gate.Entered.Within("the loop hangs");
        await node.DisposeAsync().Within("it is disposed");
        Assert.Single(Cluster.Log.Entries(TestLog.LeaveTimedOut));
        gate.Open();

        await node.Completion.Within("the loop ends");
        Assert.Empty(Cluster.Log.Entries(TestLog.LoopFailed));
    }

    private static Task DisposedAsync(Func<Task> operation) =>
        Assert.ThrowsAsync<ObjectDisposedException>(async () =>
            await operation().Within("the operation ends")
        );
}
