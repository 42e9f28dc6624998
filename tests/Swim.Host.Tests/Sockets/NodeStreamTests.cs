namespace Swim.Host.Tests;

/// <summary>The streams of a whole node: its ports, its end, and what it reports.</summary>
public sealed class NodeStreamTests : NodeTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task A_port_that_is_taken_for_tcp_is_named_with_what_to_do(string address)
    {
        Needs.Addresses(address);
        using var other = new TcpListener(IPAddress.Parse(address), 0);
        other.Start();
        var taken = TestCluster.Options with { BindEndPoint = (IPEndPoint)other.LocalEndpoint };

        var refused = Assert.Throws<SwimStartException>(() => SwimNode.Start(taken));
        Assert.Contains(other.LocalEndpoint.ToString()!, refused.Message);
        Assert.Contains("over TCP: the port is taken", refused.Message);
        Assert.Contains("BindEndPoint", refused.Message);
        Assert.Contains("turn Streams off", refused.Message);

        // The UDP port is free again, and enough for a node without streams.
        Cluster.Start(taken with { Streams = false });
    }

    /// <summary>The port that the system gives for UDP is taken for TCP three times.</summary>
    [Fact]
    public void Any_free_port_is_one_that_is_free_for_both()
    {
        using var telemetry = new NodeTelemetry(null, null, TimeProvider.System);
        var taken = new List<TcpListener>();

        var (packets, streams) = NodeSockets.Bind(TestCluster.Options, telemetry, endPoint =>
        {
            if (taken.Count < 3)
            {
                taken.Add(new TcpListener(endPoint));

                try
                {
                    taken[^1].Start();
                }
                catch (SocketException)
                {
                    // Another process has it, which is as good.
                }
            }

            return new StreamTransport(endPoint, new StreamSettings(), telemetry);
        });

        using (packets)
        using (streams)
        {
            Assert.DoesNotContain(packets.LocalEndPoint, taken.Select(other => other.LocalEndpoint));
        }

        taken.ForEach(other => other.Dispose());
    }

    [Fact]
    public async Task A_node_reports_its_streams_and_closes_one_of_junk()
    {
        using var collected = new Collected("streaming");
        var node = Cluster.Start(
            TestCluster.Options with
            {
                MeterFactory = collected,
                NodeName = "streaming",
            }
        );
        using var junk = await RawStream.ConnectAsync(node.LocalEndPoint);
        await junk.SendAsync([.. RawStream.Frame(6, 0), .. RawPacket.Tag, 0, 0]);
        await junk.ClosedAsync();
        Assert.Equal(1, collected.Of("swim.packets.refused", ("error.type", "decode")));
        Assert.Equal(10, collected.Of("swim.streams.bytes", ("network.io.direction", "receive")));

        using var peer = await RawStream.ConnectAsync(node.LocalEndPoint);
        await Deadline.UntilAsync(() => collected.Of("swim.streams.open") == 1, () => "one is open");

        node.IsCutOff = true;
        await peer.ClosedAsync();
        await RawStream.RefusedAsync(node.LocalEndPoint);
        node.IsCutOff = false;
        using var after = await RawStream.ConnectAsync(node.LocalEndPoint);
        await Deadline.UntilAsync(() => collected.Of("swim.streams.open") == 1, () => "it is accepted");
        await node.DisposeAsync();
        await after.ClosedAsync();
    }

    [Fact]
    public async Task Members_that_share_an_address_do_not_count_against_its_limit()
    {
        using var collected = new Collected("shared");
        var node = Cluster.Start(TestCluster.Frozen with { MeterFactory = collected, NodeName = "shared" });
        var ping = RawPacket.Encode(Header(MessageKind.Ping, Peer.Identity, node.Identity));
        var limit = new StreamSettings().MaxIncomingPerAddress;
        List<RawStream> open = [];

        try
        {
            for (var number = 1; number <= 2 * limit; number++)
            {
                open.Add(await RawStream.ConnectAsync(node.LocalEndPoint));
                await open[^1].SendAsync([.. RawStream.Frame(ping.Length, 0), .. ping]);

                // The answer begins with its length.
                await open[^1].ReadAsync(sizeof(int));
            }

            // Connections without a packet still count.
            for (var number = 0; number <= limit; number++)
            {
                open.Add(await RawStream.ConnectAsync(node.LocalEndPoint));
            }

            await open[2 * limit].ClosedAsync();
            Assert.NotEqual(0, collected.Of("swim.streams.refused", ("error.type", "too_many_from_address")));
        }
        finally
        {
            open.ForEach(stream => stream.Dispose());
        }
    }

    [Fact]
    public async Task A_node_without_streams_does_not_listen()
    {
        var node = Cluster.Start(TestCluster.Options with { Streams = false });
        using var other = new TcpListener(node.LocalEndPoint);
        other.Start();
    }
}
