namespace Swim.Host.Tests;

/// <summary>Received packets wait in a queue with a bound; what does not fit is dropped and counted.</summary>
public sealed class ReceiveQueueTests : NodeTests
{
    private const int Capacity = 16;

    [Fact]
    public async Task A_node_whose_loop_is_held_up_drops_what_it_cannot_keep_and_is_well_after()
    {
        const int Sent = 200;
        using var gate = new Gate();
        var node = Cluster.Start(TestCluster.Options with { ReceiveQueueCapacity = Capacity }, gate);
        Peer.Broadcast(node, [1]);
        await gate.Entered.Within("the loop is held up");

        await SendJunkAsync(node, Sent);
        await Deadline.UntilAsync(
            () => node.Statistics.ReceiveQueueDrops == Sent - Capacity,
            () => $"what does not fit is counted; {node.Statistics}"
        );
        Assert.Empty(node.Statistics.PacketsRefused);
        gate.Open();

        var other = Cluster.Start(TestCluster.Options, node);
        await other.UntilAsync("the node answers", snapshot =>
            snapshot.Members.Any(member => member.Identity == node.Identity)
        );
        Assert.Equal(Capacity, node.Statistics.PacketsRefused[SwimError.Decode]);
    }

    /// <summary>
    /// After a pause the loop takes what waits before it fires its late timers, and then it does fire them, with
    /// more waiting than it takes at once and nothing arriving any more.
    /// </summary>
    [Theory]
    [InlineData(10)]
    [InlineData(2_000)]
    [Trait("Tier", "Slow")]
    public async Task After_a_pause_the_loop_continues_by_itself(int waiting)
    {
        using var gate = new Gate();
        var clock = new SteppedClock();
        var node = Cluster.Start(TestCluster.Hasty with { TimeProvider = clock }, gate);
        await Peer.AnnounceAsync(node);
        await clock.ProbeAlarmSetAsync(node);
        Peer.Broadcast(node, [1]);
        await gate.Entered.Within("the loop is held up");

        await SendJunkAsync(node, waiting);
        clock.Advance(TimeSpan.FromSeconds(10));
        gate.Open();

        await clock.AlarmSetAsync();
        Assert.Contains(await Peer.ReceivedAsync(), packet => packet.Header.Kind == MessageKind.Ping);
        await Deadline.UntilAsync(
            () => node.Statistics.PacketsRefused[SwimError.Decode] == waiting,
            () => $"all that waited was taken; {node.Statistics}"
        );
    }

    /// <summary>
    /// The word that clears a suspect waits in the queue, behind more than the loop takes at once, while the suspect's
    /// time runs out: it is heard first.
    /// </summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1_000)]
    public async Task After_a_pause_what_waits_is_heard_before_anyone_is_declared_down(int before)
    {
        using var gate = new Gate();
        var clock = new SteppedClock();
        var node = Cluster.Start(TestCluster.Hasty with { TimeProvider = clock }, gate);
        await Peer.AnnounceAsync(node);
        await clock.ProbeAlarmSetAsync(node);

        while (node.Snapshot.RecordOf(Peer.Identity).Status == MemberStatus.Alive)
        {
            await clock.StepAsync();
        }

        Peer.Broadcast(node, [1]);
        await gate.Entered.Within("the loop is held up");
        await SendJunkAsync(node, before);
        Peer.Refute(node, incarnation: 1);

        // One more: when that is received, the one before it waits in the queue for certain.
        await SendJunkAsync(node, 1);
        clock.Advance(TimeSpan.FromMinutes(1));
        gate.Open();

        await clock.AlarmSetAsync();
        Assert.Equal(Alive(Peer.Identity, 1), node.Snapshot.RecordOf(Peer.Identity));
    }

    /// <summary>Sends junk no faster than the system's own buffer is emptied.</summary>
    private async Task SendJunkAsync(SwimNode node, int count)
    {
        var before = node.Statistics.PacketsReceived;

        for (var sent = 1; sent <= count; sent++)
        {
            Peer.Send([1, 2, 3], node);
            var expected = before + sent;

            if (sent % 100 == 0 || sent == count)
            {
                await Deadline.UntilAsync(
                    () => node.Statistics.PacketsReceived >= expected,
                    () => $"{expected} datagrams are received; {node.Statistics}"
                );
            }
        }
    }
}
