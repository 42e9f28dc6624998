namespace Swim.Host.Tests;

/// <summary>
/// A loop that fails, by a fault in what the user gave to the node: everyone who waits is told, and nothing is
/// left running.
/// </summary>
public sealed class FailureTests : NodeTests
{
    private static readonly InvalidOperationException Fault = new("a fault in the user's code");

    [Fact]
    public async Task All_who_wait_for_a_node_whose_loop_fails_are_told_and_later_callers_that_it_is_gone()
    {
        using var gate = new Gate { Verdict = BroadcastVerdict.Invalid };
        var log = new TestLog { OnRefused = () => throw Fault };
        var node = SwimNode.Start(TestCluster.Options with { Logger = log }, gate);
        var waiting = node.WaitUntilActiveAsync(Deadline.Token);
        var reading = node.WatchAsync(Deadline.Token).CountAsync(Deadline.Token).AsTask();
        Peer.Broadcast(node, [1], MessageKind.Ping);
        await gate.Entered.Within("the loop hangs");
        Task[] asked = [node.LeaveAsync(Deadline.Token), node.BroadcastAsync(new byte[1], Deadline.Token)];
        gate.Open();

        Assert.Same(Fault, await Record.ExceptionAsync(() => node.Completion.Within("the loop fails")));
        Assert.Same(Fault, Assert.Single(log.Entries(TestLog.LoopFailed)).Exception);
        Assert.NotEqual(0, await reading.Within("the stream ends"));
        await Assert.AllAsync(asked, one =>
            Assert.ThrowsAnyAsync<InvalidOperationException>(() => one.Within("it ends"))
        );

        // The peer was seen before the fault came to light.
        await waiting.Within("waiting ends");
        await Assert.ThrowsAsync<ObjectDisposedException>(() => node.LeaveAsync(Deadline.Token));
        await node.DisposeAsync().Within("it can be disposed");
    }

    /// <summary>Leaving runs the user's code; what that throws must not keep the node from stopping.</summary>
    [Fact]
    public async Task A_fault_while_leaving_does_not_keep_the_node_from_stopping()
    {
        using var gate = new Gate();
        gate.Open();
        var node = Cluster.Start(
            TestCluster.Frozen with
            {
                LeaveTimeout = TestCluster.UnconfirmedLeave,
            },
            gate
        );
        await Peer.AnnounceAsync(node);
        await node.BroadcastAsync(new byte[1], Deadline.Token);

        gate.OnFilter = () => throw Fault;
        await Record.ExceptionAsync(() => node.DisposeAsync().AsTask());

        await node.Completion.Within("the node stops");
    }
}
