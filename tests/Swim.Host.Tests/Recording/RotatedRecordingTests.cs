namespace Swim.Host.Tests;

/// <summary>A recording with a bound stays within it, and what is kept of it replays.</summary>
public sealed class RotatedRecordingTests : NodeTests
{
    private const int MaxBytes = 65_536;

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_recording_stays_within_its_bound_and_each_file_replays_by_itself()
    {
        var paths = new[] { Folder["node.1"], Folder["node"] };

        var node = Cluster.Start(
            TestCluster.Frozen with
            {
                RecordingPath = Folder["node"],
                RecordingMaxBytes = MaxBytes,
            }
        );

        for (var round = 0; round < 1_500; round++)
        {
            Peer.Gossip(node, Alive(At(1 + (round % 60)), (ushort)(round / 60)));
            await Peer.AnnounceAsync(node);

            if (round % 20 == 0)
            {
                Assert.InRange(paths.Sum(SizeOf), 1, MaxBytes);
            }
        }

        await node.DisposeAsync();

        Assert.All(paths, path => Assert.InRange(SizeOf(path), 1, MaxBytes / 2));
        var replayed = paths.Select(path => ReplayedNode.Of(path)).ToArray();
        Assert.All(replayed, file => Assert.IsType<MemberCheckpoint<NodeIdentity>>(file.Entries[0]));
        Assert.All(replayed, file => Assert.NotEmpty(file.Steps));

        // The second continues where the first ends.
        Assert.Equal(replayed[0].Entries[^1].Microseconds, replayed[1].Entries[0].Microseconds);
        Assert.Equal(replayed[0].Header, replayed[1].Header);
        var resumed = replayed[1].Steps[0].Before;
        Assert.Equal(ReplayedNode.Hash(replayed[0].Last), ReplayedNode.Hash(resumed));
        Assert.True(resumed.Members.Count > 60);
        Assert.IsType<MemberStopped<NodeIdentity>>(replayed[1].Entries[^1]);
        Assert.True(replayed[1].Last.HasLeft);
    }

    [Fact]
    public async Task A_node_that_knows_too_many_ends_its_recording_and_continues()
    {
        var node = Cluster.Start(
            TestCluster.Frozen with
            {
                // With syncs a stranger could not introduce that many (R18.4).
                Config = TestCluster.Options.Config with
                {
                    Syncs = false,
                },
                RecordingPath = Folder["node"],
                RecordingMaxBytes = MaxBytes,
            }
        );

        for (var batch = 0; batch < 80; batch++)
        {
            Peer.Gossip(node, Crowd(1 + (batch * 40), 40));
            await Peer.AnnounceAsync(node);
        }

        var full = await Cluster.Log.UntilAsync(TestLog.RecordingFull, 1, "it is logged");
        Assert.Equal(LogLevel.Error, Assert.Single(full).Level);
        Assert.Contains(Folder["node"], full[0].Message);
        Assert.Contains("Raise RecordingMaxBytes", full[0].Message);
        Assert.Empty(Cluster.Log.Entries(TestLog.RecordingFailed));
        Assert.True(node.Members.Count > 3_000);

        // What there is up to then is good, and was not touched.
        Assert.NotEmpty(ReplayedNode.Of(Folder["node"]).Steps);
        Assert.False(File.Exists(Folder["node.1"]));
    }

    private static long SizeOf(string path) => File.Exists(path) ? new FileInfo(path).Length : 0;
}
