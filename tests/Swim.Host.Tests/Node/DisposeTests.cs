using System.Net;
using System.Net.Sockets;

namespace Swim.Host.Tests.Node;

/// <summary>The end of a node.</summary>
public sealed class DisposeTests : NodeTests
{
    [Fact]
    public async Task After_it_every_operation_says_that_the_node_is_disposed()
    {
        var node = Cluster.Start();
        await node.DisposeAsync();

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

    [Fact]
    public async Task It_ends_the_node_without_an_exception_and_frees_its_port()
    {
        var node = Cluster.Start();
        Assert.False(node.Completion.IsCompleted);

        await node.DisposeAsync();
        await node.Completion.Within("the node ends");

        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Bind(node.LocalEndPoint);
    }

    [Fact]
    public async Task Waiting_to_become_active_ends_with_the_node()
    {
        var node = Cluster.Start();
        var waiting = node.WaitUntilActiveAsync(Deadline.Token);
        Assert.False(waiting.IsCompleted);

        await node.DisposeAsync();
        await DisposedAsync(() => waiting);
    }

    /// <summary>No answer, no such name: the joiner is in the middle of asking.</summary>
    [Fact]
    public async Task It_does_not_wait_for_seeds_that_cannot_be_reached()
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
    public async Task It_gives_up_on_a_loop_that_hangs_which_ends_later_without_an_exception()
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
        Peer.Send(
            Peer.Packet(
                MessageKind.Ping,
                node,
                broadcasts:
                [
                    [1],
                ]
            ),
            node
        );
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
