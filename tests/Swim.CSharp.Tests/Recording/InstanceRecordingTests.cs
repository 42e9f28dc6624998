namespace Swim.CSharp.Tests.Recording;

/// <summary>What instances did on a network in memory replays exactly from what was recorded of them.</summary>
public sealed class InstanceRecordingTests
{
    /// <summary>Items that replace others, items that no member accepts, and a filter that lets some members have none.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Custom_broadcasts_replay_exactly(bool keepsPayloads)
    {
        var recorded = new RecordedCluster<NodeIdentity>(NodeIdentityCodec.Instance, keepsPayloads);

        Array.ForEach([1, 2, 3, 4], number => Add(recorded, number));
        recorded.Cluster.Run(5);

        for (byte version = 0; version < 20; version++)
        {
            var node = recorded.Cluster.Nodes[version % 4];

            foreach (byte topic in new byte[] { 1, 2, (byte)(version % 5) })
            {
                var item = ScriptedHandler.Item(topic, version, length: 3 + (7 * topic));
                node.Instance.AddBroadcast(item);
            }

            node.Instance.Broadcast(node);
            recorded.Cluster.Run(0.1);
        }

        recorded.Cluster.Run(10);
        var replayed = recorded.AssertReplays();

        // Else it was no test of what it is for.
        Assert.Contains(replayed, step => step.Entry.Answers.Contains(false));
        Assert.Contains(replayed, step => step.Entry.Answers.Contains(true));
        Assert.Contains(replayed, step =>
            step.Entry.Event is { IsBroadcastAccepted: true, key: RecordedKey key }
            && key.Answers.Contains(true)
            && key.Answers.Contains(false)
        );
    }

    [Fact]
    public void The_times_are_those_of_the_clock()
    {
        var recorded = new RecordedCluster<NodeIdentity>(NodeIdentityCodec.Instance, keepsPayloads: false);
        var node = Add(recorded, 1);
        recorded.Cluster.Run(0.000_25);
        node.Instance.Gossip(node);
        recorded.Cluster.Run(2);
        node.Instance.Gossip(node);

        var times = Tape.ReadWhole(recorded.Stop()).Select(entry => entry.Microseconds);
        Assert.Equal([0, 250, 2_000_250, 2_000_250], times);
    }

    private static VirtualCluster<NodeIdentity>.Node Add(RecordedCluster<NodeIdentity> recorded, int number)
    {
        var (randomSeed, config) = (
            (ulong)number * 1_000_003,
            SwimConfig.Lan() with
            {
                MaxTransmissions = 6,
            }
        );
        var handler = new ScriptedHandler { Filter = member => member != At(3) };
        return recorded.Add(
            SwimInstance<NodeIdentity>.WithCustomBroadcast(
                At(number),
                config,
                NodeIdentityCodec.Instance,
                randomSeed,
                handler
            ),
            randomSeed
        );
    }
}
