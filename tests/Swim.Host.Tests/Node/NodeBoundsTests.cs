namespace Swim.Host.Tests;

/// <summary>The calls of a node accept the values at their bounds, and refuse those just beyond.</summary>
public sealed class NodeBoundsTests : NodeTests
{
    [Fact]
    public async Task The_longest_payload_is_published()
    {
        var node = Cluster.Start();
        await using var events = node.SubscribeAsync("long", Deadline.Token).Read();

        await node.PublishAsync("long", new byte[SharedItem.MaxLength], Deadline.Token);

        Assert.Equal(SharedItem.MaxLength, (await events.NextAsync()).Payload.Length);
    }

    [Fact]
    public async Task A_key_lives_for_thirty_days_at_most()
    {
        var node = Cluster.Start();
        var longest = TimeSpan.FromDays(30);

        await node.SetStateAsync("key", "", longest, Deadline.Token);

        await Assert.ThrowsAsync<ArgumentException>("lifetime", () =>
            node.SetStateAsync("key", "", longest + TimeSpan.FromTicks(1), Deadline.Token)
        );
    }

    [Fact]
    public async Task The_smallest_packet_size_for_signatures_can_be_set()
    {
        var node = Cluster.Start(TestCluster.Options with { Signing = SwimSigning.Required });
        var smallest = Patient with { MaxPacketSize = SwimNodeOptions.MinSignedPacket };

        Assert.Null(await Record.ExceptionAsync(() => node.SetConfigAsync(smallest, Deadline.Token)));
    }

    [Fact]
    public async Task An_encrypted_datagram_that_is_one_byte_too_long_is_refused_as_such()
    {
        var node = Cluster.Start(TestCluster.Frozen);
        var envelope = new byte[Patient.MaxPacketSize + Envelope.MaxAdded + 1];
        Envelope.WriteStart(
            envelope,
            Envelope.TagOf("swim"),
            Envelope.PacketKind,
            key: 1,
            new PacketNumber(1, 1)
        );

        Peer.Send(envelope, node);

        await Deadline.UntilAsync(() => node.Statistics.PacketsRefused.Count > 0, () => "it is refused");
        Assert.Equal([SwimError.DataTooBig], node.Statistics.PacketsRefused.Keys);
    }

    [Fact]
    public async Task Tags_are_copied_before_the_call_returns()
    {
        using var gate = new Gate();
        var node = Cluster.Start(TestCluster.Options, gate);
        Peer.Broadcast(node, [1], MessageKind.Ping);
        await gate.Entered.Within("the loop is held up");
        var tags = Metadata.Tags(("load", "low"));

        var updating = node.UpdateTagsAsync(tags, Deadline.Token);
        tags["load"] = "changed by the caller";
        gate.Open();
        await updating.Within("the tags are updated");

        Assert.Equal("low", node.GetMetadata(node.Identity).Tags["load"]);
    }
}
