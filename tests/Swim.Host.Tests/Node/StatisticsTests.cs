namespace Swim.Host.Tests;

/// <summary>Every datagram is counted once, as what it was.</summary>
public sealed class StatisticsTests : NodeTests
{
    [Fact]
    public void A_new_node_has_done_nothing()
    {
        var statistics = Cluster.Start(TestCluster.Frozen).Statistics;
        Assert.Empty(statistics.PacketsRefused);

        Assert.Equal(
            new(0, 0, 0, 0, 0, 0, 0, statistics.PacketsRefused, 0, 0, 0, 0, 0, statistics.Messages),
            statistics
        );

        Assert.Equal(
            Enum.GetValues<MessageKind>().Select(kind => new SwimMessageCount(kind, 0, 0, 0, 0)),
            statistics.Messages
        );
    }

    [Fact]
    public async Task What_is_received_sent_and_refused_is_counted()
    {
        // Without the watch and the relay of news, the Feed is the only packet that the node sends.
        var config = TestCluster.Options.Config with { PeriodicGossip = null };
        var node = Cluster.Start(TestCluster.Frozen with { Config = config, FastCrashDetection = false });
        var announce = Peer.Packet(MessageKind.Announce, node);
        byte[] junk = [1, 2, 3];
        var broken = (byte[])announce.Clone();
        broken[^1] ^= 1;

        // A packet about ourselves, from a sender that claims to be us.
        using var twin = new RawPeer { Identity = node.Identity };
        var impostor = twin.Packet(MessageKind.Gossip, node);

        Peer.Send(junk, node);
        Peer.Send(broken, node);
        Peer.Send(impostor, node);
        var feed = Assert.Single(await Peer.AnnounceAsync(node));
        await node.SettleAsync();

        var statistics = node.Statistics;
        Assert.Equal(4, statistics.PacketsReceived);
        Assert.Equal(
            junk.Length + broken.Length + impostor.Length + announce.Length,
            statistics.BytesReceived
        );
        Assert.Equal(1, statistics.PacketsSent);
        Assert.Equal(feed.Data.Length, statistics.BytesSent);
        Assert.Equal(2, statistics.PacketsRefused.Count);
        Assert.Equal(2, statistics.PacketsRefused[SwimError.Decode]);
        Assert.Equal(1, statistics.PacketsRefused[SwimError.DataFromOurselves]);
        Assert.Equal(0, statistics.ReceiveQueueDrops + statistics.SendFailures + statistics.ReceiveFailures);
        Assert.Equal(2, Cluster.Log.RefusedByReason["Decode"]);
        Assert.Equal(1, Cluster.Log.RefusedByReason["DataFromOurselves"]);
    }

    /// <summary>
    /// One byte more than allowed shows as too long, rather than cut off to something that may pass for a packet.
    /// </summary>
    [Fact]
    public async Task A_datagram_that_is_too_long_is_refused_as_such()
    {
        var node = Cluster.Start(TestCluster.Frozen);
        var longest = TestCluster.Frozen.Config.MaxPacketSize;
        int[] tooLong = [longest + 1, longest * 2, 65_503];

        Peer.Send(RawPacket.Junk(longest), node);

        foreach (var length in tooLong)
        {
            Peer.Send(RawPacket.Junk(length), node);
        }

        await Peer.AnnounceAsync(node);
        Assert.Equal(tooLong.Length, node.Statistics.PacketsRefused[SwimError.DataTooBig]);
        Assert.Equal(1, node.Statistics.PacketsRefused[SwimError.Decode]);
        Assert.Equal(5, node.Statistics.PacketsReceived);
    }

    /// <summary>A member with an IPv6 endpoint, to a socket that has IPv4 only.</summary>
    [Fact]
    public async Task What_cannot_be_sent_is_counted()
    {
        var clock = new SteppedClock();
        var node = Cluster.Start(TestCluster.Frozen with { TimeProvider = clock });
        var unreachable = new NodeIdentity(new IPEndPoint(IPAddress.IPv6Loopback, 9), 1);

        Peer.Gossip(node, Alive(unreachable));
        await clock.AlarmSetAsync();
        await Deadline.UntilAsync(() => node.Members.Count > 1, () => "the gossip arrives");

        while (node.Statistics.SendFailures == 0)
        {
            Assert.True(clock.Elapsed < TimeSpan.FromMinutes(1), "no failure was counted");
            await clock.StepAsync();
        }

        Assert.Contains(node.Members, member => member.Identity == unreachable);
    }
}
