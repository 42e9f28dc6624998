namespace Swim.Host.Tests;

/// <summary>Changing the parameters of a running node (R10.2).</summary>
public sealed class ConfigTests : NodeTests
{
    private static readonly SwimConfig Current = SwimConfig.Simple();

    [Fact]
    public async Task What_needs_a_new_node_or_is_out_of_bounds_is_refused_by_name()
    {
        var node = Cluster.Start(TestCluster.Options with { Config = Current });
        await RefusesAsync<SwimException>("ProbeRtt", Current with { ProbeRtt = Current.ProbeRtt / 2 });
        await RefusesAsync<ArgumentException>("ProbePeriod must be more than zero", default);

        // The receive buffers were made when the node started.
        await RefusesAsync<ArgumentException>("MaxPacketSize", Current with { MaxPacketSize = 1401 });

        async Task RefusesAsync<T>(string words, SwimConfig config)
            where T : Exception =>
            Assert.Contains(words, (await Assert.ThrowsAsync<T>(() => node.SetConfigAsync(config))).Message);
    }

    [Fact]
    public async Task Packets_with_signatures_need_more_room()
    {
        var node = Cluster.Start(TestCluster.Options with { Signing = SwimSigning.Optional });
        var small = TestCluster.Options.Config with { MaxPacketSize = 511 };
        var refused = await Assert.ThrowsAsync<ArgumentException>(() =>
            node.SetConfigAsync(small, Deadline.Token)
        );
        Assert.Contains("at least 512", refused.Message);
    }

    /// <summary>What was as long as the packets of others may be is too long from then on.</summary>
    [Fact]
    public async Task A_smaller_packet_size_is_heeded_from_then_on()
    {
        var node = Cluster.Start(TestCluster.Options with { Config = Current });
        var junk = RawPacket.Junk(200);

        Peer.Send(junk, node);
        await Peer.AnnounceAsync(node);
        await node.SetConfigAsync(Current with { MaxPacketSize = 199 }, Deadline.Token);
        Peer.Send(junk, node);
        await Peer.AnnounceAsync(node);

        Assert.Equal(1, node.Statistics.PacketsRefused[SwimError.Decode]);
        Assert.Equal(1, node.Statistics.PacketsRefused[SwimError.DataTooBig]);
    }
}
