namespace Swim.Host.Tests;

/// <summary>Binding under the rules of each system, whichever runs the tests.</summary>
public sealed class NodeSocketsTests
{
    /// <summary>Windows hands ports out in order, and here the next 100 are reserved for TCP, like a third of all others.</summary>
    [Fact]
    public void A_free_port_is_found_where_the_system_offers_a_block_of_reserved_ones()
    {
        for (var seed = 1; seed <= 100; seed++)
        {
            var next = 50_100;

            var port = NodeSockets.BindFreePort(
                wanted =>
                {
                    var given = wanted == 0 ? next++ : wanted;
                    return given / 100 % 3 == 0 ? throw new SwimStartException("reserved") : given;
                },
                new Random(seed)
            );

            Assert.InRange(port, 49_152, 65_535);
        }
    }

    [Fact]
    public void A_search_for_a_free_port_ends_with_the_error_of_its_first_attempt()
    {
        var attempts = 0;

        var refused = Assert.Throws<SwimStartException>(() =>
            NodeSockets.BindFreePort<int>(
                port => throw new SwimStartException($"attempt {++attempts} at port {port}"),
                new Random(1)
            )
        );

        Assert.Equal("attempt 1 at port 0", refused.Message);
    }

    [Theory]
    [InlineData(false, false, "from 1024 up")]
    [InlineData(true, false, "Permit it")]
    [InlineData(false, true, "excludedportrange udp")]
    [InlineData(true, true, "excludedportrange tcp")]
    public void The_advice_for_a_denied_port_fits_the_system(bool isTcp, bool isWindows, string advice)
    {
        var denied = new SocketException((int)SocketError.AccessDenied);
        var explanation = NodeSockets.Explain(denied, isTcp, isWindows);

        Assert.Contains(advice, explanation);
        Assert.Equal(isWindows, explanation.Contains("the port is taken"));
    }

    /// <summary>A service binds all addresses by default, and the agent the loopback address.</summary>
    [Fact]
    public void A_port_that_is_bound_at_all_addresses_is_taken_at_each()
    {
        using var service = NodeSockets.Listen(new IPEndPoint(IPAddress.Any, 0), SocketType.Dgram);
        var single = new IPEndPoint(IPAddress.Loopback, ((IPEndPoint)service.LocalEndPoint!).Port);

        var refused = Assert.Throws<SwimStartException>(() => NodeSockets.Listen(single, SocketType.Dgram));
        Assert.Contains("the port is taken", refused.Message);
    }
}
