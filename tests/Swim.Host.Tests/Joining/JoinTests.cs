namespace Swim.Host.Tests;

/// <summary>Nodes find each other over real sockets.</summary>
public sealed class JoinTests : NodeTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task Two_nodes_join_through_a_seed_and_see_each_other(string address)
    {
        Needs.Addresses(address);
        var bind = new IPEndPoint(IPAddress.Parse(address), 0);
        var first = Cluster.Start(TestCluster.Options with { BindEndPoint = bind });
        var second = Cluster.Start(TestCluster.Options with { BindEndPoint = bind }, first);

        await second.WaitUntilActiveAsync(Deadline.Token).Within("the second is active");
        await first.WaitUntilActiveAsync(Deadline.Token).Within("the first is active");
        await first.SeesAsync(second);
        await second.SeesAsync(first);

        Assert.Equal(ConnectionState.Active, first.ConnectionState);
        Assert.Equal(first.LocalEndPoint, first.Identity.EndPoint);
    }

    /// <summary>One that listens on all addresses of both families, and is known by an IPv4 one.</summary>
    [Fact]
    public async Task A_node_on_both_families_joins_ones_on_IPv4()
    {
        Needs.Addresses("::");
        var first = Cluster.Start();

        var both = Cluster.Start(
            TestCluster.Options with
            {
                BindEndPoint = new IPEndPoint(IPAddress.IPv6Any, 0),
                AdvertiseEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            },
            first
        );

        var third = Cluster.Start(both);
        await first.SeesAsync(both, third);
        await both.SeesAsync(first, third);
        await third.SeesAsync(first, both);

        Assert.Equal(new IPEndPoint(IPAddress.Loopback, both.LocalEndPoint.Port), both.Identity.EndPoint);
        Assert.Equal(0, both.Statistics.SendFailures);
    }
}
