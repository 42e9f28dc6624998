namespace Swim.Host.Tests;

/// <summary>What keeps a node from starting is said at once, with what to change.</summary>
public sealed class StartTests : NodeTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public void A_port_that_is_taken(string address)
    {
        Needs.Addresses(address);
        var bind = new IPEndPoint(IPAddress.Parse(address), 0);
        var first = Cluster.Start(TestCluster.Options with { BindEndPoint = bind });

        var refused = Assert.Throws<SwimStartException>(() =>
            SwimNode.Start(TestCluster.Options with { BindEndPoint = first.LocalEndPoint })
        );

        Assert.Contains(first.LocalEndPoint.ToString(), refused.Message);
        Assert.Contains("the port is taken", refused.Message);
        Assert.Contains("bind", refused.Message, StringComparison.OrdinalIgnoreCase);
        Assert.IsType<SocketException>(refused.InnerException);
    }

    /// <summary>An address for documentation, which no machine has.</summary>
    [Fact]
    public void An_address_that_is_not_of_this_machine()
    {
        var bind = new IPEndPoint(IPAddress.Parse("192.0.2.1"), 7946);

        var refused = Assert.Throws<SwimStartException>(() =>
            SwimNode.Start(TestCluster.Options with { BindEndPoint = bind })
        );

        Assert.Contains("192.0.2.1:7946", refused.Message);
        Assert.Contains("no such address", refused.Message);
        Assert.Contains("Bind", refused.Message);
    }

    /// <summary>Port 0 takes a free one, for the socket and in what others are told.</summary>
    [Theory]
    [InlineData(null, 0)]
    [InlineData("127.0.0.2", 0)]
    [InlineData("127.0.0.2", 7946)]
    public void The_identity_is_where_others_reach_the_node(string? advertised, int port)
    {
        var node = Cluster.Start(
            TestCluster.Options with
            {
                AdvertiseEndPoint = advertised is null ? null : new(IPAddress.Parse(advertised), port),
            }
        );

        var expected = new IPEndPoint(
            IPAddress.Parse(advertised ?? "127.0.0.1"),
            port == 0 ? node.LocalEndPoint.Port : port
        );

        Assert.NotEqual(0, node.LocalEndPoint.Port);
        Assert.Equal(expected, node.Identity.EndPoint);
    }
}
