namespace Swim.Host.Tests;

/// <summary>The events as a user of a node sees them.</summary>
public sealed class WatchTests : NodeTests
{
    [Fact]
    public async Task Joining_and_leaving_are_told_in_order()
    {
        var node = Cluster.Start(TestCluster.Frozen);
        await using var events = await node.FollowAsync();

        var other = Cluster.Start(TestCluster.Frozen, node);
        var (up, active) = ((await NextAsync()).Event!.Value, await NextAsync());
        await other.SeesAsync(node);
        await other.DisposeAsync();
        var (down, idle) = ((await NextAsync()).Event!.Value, await NextAsync());

        Assert.Equal((SwimEventKind.MemberUp, other.Identity), (up.Kind, up.Identity));
        Assert.Equal((SwimEventKind.Active, node.Identity), (active.Event?.Kind, active.Event?.Identity));
        Assert.Equal((SwimEventKind.MemberDown, other.Identity), (down.Kind, down.Identity));
        Assert.Equal((SwimEventKind.Idle, node.Identity), (idle.Event?.Kind, idle.Event?.Identity));
        Assert.Single(active.Snapshot.Members);
        Assert.Empty(idle.Snapshot.Members);

        // The metadata of a member arrives at any time after the member.
        async Task<WatchedEvent> NextAsync() =>
            await events.NextAsync() is var next && next.Event?.Kind == SwimEventKind.MetadataChanged
                ? await NextAsync()
                : next;
    }

    [Fact]
    public async Task The_stream_ends_when_the_node_is_disposed()
    {
        var node = Cluster.Start();
        await using var events = await node.FollowAsync();

        await node.DisposeAsync();
        var left = await events.NextEventAsync();
        Assert.Equal((SwimEventKind.Defunct, ChangeCause.Leave), (left.Kind, left.Cause));
        await events.EndsAsync();
    }

    [Fact]
    public async Task A_stream_can_be_cancelled()
    {
        using var cancel = new CancellationTokenSource();
        var node = Cluster.Start();
        await using var events = node.WatchAsync(cancel.Token).Read();
        await events.ResynchronizedAsync();
        var waiting = events.MoveNextAsync().AsTask();

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.Within("the wait ends"));
    }

    /// <summary>A reader that reads a stream twice must not wait without end the second time.</summary>
    [Fact]
    public async Task A_stream_that_is_read_again_ends_too()
    {
        var node = Cluster.Start();
        var events = node.WatchAsync(Deadline.Token);

        await foreach (var watched in events)
        {
            Assert.True(watched.IsResynchronize);
            break;
        }

        var again = new Folding().ReadAsync(events);
        await node.DisposeAsync();
        await again.Within("the stream ends");
    }

    /// <summary>
    /// Hundreds of ups, downs, renames, suspicions and refutations in any order, read by a reader that keeps up and by
    /// one whose queue holds two: a reader that believes the stream ends with what the node knows. Where no event is
    /// lost, each begins with the record with which the one before it ended.
    /// </summary>
    [Theory]
    [InlineData(4096)]
    [InlineData(2)]
    public async Task A_reader_that_believes_its_stream_ends_with_what_the_node_knows(int capacity)
    {
        var node = Cluster.Start(
            TestCluster.Frozen with
            {
                EventQueueCapacity = capacity,
                LeaveOnDispose = false,
            }
        );
        var told = new Folding();
        var reading = told.ReadAsync(node.WatchAsync(Deadline.Token));
        var random = new Random(1);

        for (var round = 0; round < 100; round++)
        {
            Peer.Gossip(node, [.. Enumerable.Range(0, 20).Select(_ => AnyRecord(random))]);

            await Peer.AnnounceAsync(node);
        }

        await node.DisposeAsync();
        await reading.Within("the stream ends");

        told.AssertKnows(node);
        Assert.Equal(node.Statistics.Resynchronizations + 1, told.Resynchronized);
        Assert.Equal(capacity == 2, node.Statistics.Resynchronizations > 0);

        if (capacity > 2)
        {
            Assert.Equal(0, told.Gaps);
        }
    }

    // No such members exist: the clock stands still, so nothing is ever sent to them.
    private static MemberRecord<NodeIdentity> AnyRecord(Random random)
    {
        var identity = new NodeIdentity(
            new(IPAddress.Loopback, random.Next(1, 30)),
            (ulong)random.Next(1, 20)
        );
        var (incarnation, status) = ((ushort)random.Next(3), (MemberStatus)random.Next(3));
        return status == MemberStatus.Down ? Down(identity) : new(identity, incarnation, status, null);
    }
}
