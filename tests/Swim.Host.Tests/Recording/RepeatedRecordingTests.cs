namespace Swim.Host.Tests;

/// <summary>A node that records to a path at which there is a file already.</summary>
public sealed class RepeatedRecordingTests : NodeTests
{
    [Fact]
    public async Task Each_start_with_a_bound_records_and_keeps_the_start_before_it()
    {
        NodeIdentity? previous = null;

        for (var start = 0; start < 4; start++)
        {
            var identity = await RecordAsync();

            Assert.Equal(identity, ReplayedNode.Of(Folder["node"]).Last.Identity);

            if (previous is not null)
            {
                Assert.Equal(previous, ReplayedNode.Of(Folder["node.1"]).Last.Identity);
            }

            previous = identity;
        }
    }

    private async Task<NodeIdentity> RecordAsync()
    {
        var node = Cluster.Start(
            TestCluster.Options with
            {
                RecordingPath = Folder["node"],
                RecordingMaxBytes = 65_536,
            }
        );
        await node.DisposeAsync().Within("the node stops");
        return node.Identity;
    }
}
