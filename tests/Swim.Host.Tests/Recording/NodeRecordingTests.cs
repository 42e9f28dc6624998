namespace Swim.Host.Tests;

/// <summary>Live nodes on loopback that are recorded replay exactly, and are the same nodes all along.</summary>
public sealed class NodeRecordingTests : NodeTests
{
    [Fact]
    public async Task A_node_that_joins_talks_and_leaves_replays_exactly()
    {
        var time = DateTimeOffset.UtcNow;
        var whole = Stopwatch.StartNew();

        var first = Cluster.Start();
        var node = Cluster.Start(TestCluster.Options with { RecordingPath = Folder["node"] }, first);
        var recording = Stopwatch.StartNew();

        await node.SeesAsync(first);
        var config = TestCluster.Options.Config with { MaxTransmissions = 9 };
        await node.SetConfigAsync(config, Deadline.Token);
        var atLeast = recording.Elapsed;
        await node.DisposeAsync();

        var atMost = whole.Elapsed;
        var replayed = ReplayedNode.Of(Folder["node"]);
        var start = Assert.IsType<MemberStarted<NodeIdentity>>(replayed.Entries[0]);
        Assert.Equal(node.Identity, start.Identity);
        Assert.Single(replayed.Entries.OfType<ConfigChanged<NodeIdentity>>());
        Assert.IsType<MemberStopped<NodeIdentity>>(replayed.Entries[^1]);
        Assert.True(replayed.Last.HasLeft);

        var began = DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds(replayed.Header.StartedAt);
        Assert.InRange(began, time - TimeSpan.FromSeconds(1), DateTimeOffset.UtcNow);
        var took = TimeSpan.FromMicroseconds(replayed.Entries[^1].Microseconds);
        Assert.InRange(took, atLeast, atMost);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Custom_broadcasts_replay_with_and_without_their_contents(bool keepsPayloads)
    {
        byte[] secret = [11, 22, 33, 44, 55, 66, 77, 88];
        var node = Cluster.Start(
            TestCluster.Options with
            {
                RecordingPath = Folder["node"],
                RecordBroadcastPayloads = keepsPayloads,
                LeaveTimeout = TestCluster.UnconfirmedLeave,
            },
            new Store()
        );
        await node.BroadcastAsync(Store.Item(7, 1, secret), Deadline.Token);
        Peer.Broadcast(node, Store.Item(7, 2, secret));
        await Peer.AnnounceAsync(node);
        await node.DisposeAsync();
        var accepted = ReplayedNode
            .Of(Folder["node"])
            .Steps.Select(step => step.Entry.Event)
            .Where(one => one.IsBroadcastAccepted);
        Assert.Equal([false, true], accepted.Select(one => ((RecordedKey)one.key!).Answers.Contains(true)));
        Assert.Equal(keepsPayloads, File.ReadAllBytes(Folder["node"]).AsSpan().IndexOf(secret) >= 0);
    }
}
