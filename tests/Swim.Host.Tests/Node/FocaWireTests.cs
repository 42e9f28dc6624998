using Swim.Foca;

namespace Swim.Host.Tests;

/// <summary>R19: nodes that speak the protocol of foca. Members that run foca itself are in the vectors of its packets.</summary>
public sealed class FocaWireTests : NodeTests
{
    // A member that was declared down for a moment, as on a busy machine, would miss the broadcasts of that moment.
    private static readonly SwimNodeOptions Options = TestCluster.Options with
    {
        WireProtocol = FocaProtocol.ForNodes(FocaFormat.Postcard),
    };

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Nodes_join_tell_each_other_items_and_leave_and_their_recording_replays()
    {
        var path = Folder["recording"];

        var stores = new[] { new Store(), new Store(), new Store() };
        var first = Cluster.Start(Options with { RecordingPath = path }, stores[0]);

        // A member that waits for a late seed checks its port with an empty datagram, which the seed would count as refused.
        var second = Cluster.Start(Options with { AloneAfter = TimeSpan.Zero }, stores[1], first);

        // By default, a broadcast is sent in four packets, and on a busy machine all can go to the second member, whose answers to the
        // repeated join come in a burst. Without the multiplier, it is sent in 255, which include a probe of the first member.
        var repeating = Options with { Config = Options.Config with { TransmissionMultiplier = 0 } };
        var third = Cluster.Start(repeating, stores[2], second);
        await first.SeesAsync(second, third);
        await third.SeesAsync(first, second);

        Assert.True(await third.BroadcastAsync(Store.Item(1, 1, 7), Deadline.Token));
        Assert.Equal([7], await stores[0].Arrival(1, 1).Within("the item arrives"));

        await Deadline.UntilAsync(
            () => first.Statistics.ProbesAnswered > 20,
            () => $"probes are answered; {first.Statistics}"
        );
        await second.LeaveAsync(Deadline.Token);
        await first.SeesAsync(third);
        Assert.Empty(first.Statistics.PacketsRefused);
        await first.DisposeAsync();

        Assert.True(ReplayedNode.Of(path, Options.WireProtocol).Steps.Count > 20);
    }

    [Fact]
    public async Task A_cluster_name_has_no_effect_and_is_a_warning()
    {
        var named = Cluster.Start(Options with { ClusterName = "prod" });
        await named.SeesAsync(Cluster.Start(Options, named));
        await Cluster.Log.UntilAsync(84, 1, "it warns");
    }

    [Fact]
    public async Task What_the_protocol_has_no_packets_for_is_refused_with_a_reason()
    {
        Assert.Throws<ArgumentException>("WireProtocol", () => SwimNode.Start(Options with { Name = "a" }));
        Assert.Throws<ArgumentException>(() => SwimNode.Start(Options with { Keys = [SwimKey.Create()] }));

        var node = Cluster.Start(Options);
        await Assert.ThrowsAsync<NotSupportedException>(() =>
            node.SetStateAsync("key", new byte[] { 1 }, Deadline.Token)
        );
        await Assert.ThrowsAsync<NotSupportedException>(() =>
            node.PublishAsync("event", cancellationToken: Deadline.Token)
        );
        Assert.True(node.Snapshot.Incarnation == 0 && !node.Completion.IsCompleted);
    }

    /// <summary>R19.2: longer ones than the node itself sends.</summary>
    [Fact]
    public async Task The_longest_packets_of_foca_are_read()
    {
        var node = Cluster.Start(Options);
        var others = Enumerable
            .Range(1, 136)
            .Select(number => Down(new NodeIdentity(IPEndPoint.Parse($"127.0.1.{number}:7946"), 1)))
            .ToArray();
        var header = Header(MessageKind.Gossip, Peer.Identity, node.Identity);
        var buffer = new byte[1400];
        var format = Options.WireProtocol!.CreateFormat();
        Assert.True(format.TryEncode(Packet.create(header, others, default), buffer, out var length));
        Assert.InRange(length, 1390, 1400);

        Peer.Send(buffer.AsSpan(0, length), node);
        await Deadline.UntilAsync(
            () => node.Snapshot.MembershipState.Count == others.Length + 1,
            () => $"all are known; refused: {string.Join(", ", node.Statistics.PacketsRefused)}"
        );
    }

    [Fact]
    public async Task Nodes_of_the_two_protocols_ignore_each_other()
    {
        var node = Cluster.Start();
        var foca = Cluster.Start(Options, node);
        await Deadline.UntilAsync(
            () => node.Statistics.PacketsRefused.Values.Sum() > 0,
            () => "the announce is refused"
        );
        Assert.Empty(node.Snapshot.MembershipState);
        Assert.Empty(foca.Snapshot.MembershipState);
    }
}
