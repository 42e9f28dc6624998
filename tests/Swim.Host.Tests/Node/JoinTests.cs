using System.Net;

namespace Swim.Host.Tests.Node;

/// <summary>Nodes find each other over real sockets.</summary>
public sealed class JoinTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task Two_nodes_join_through_a_seed_and_see_each_other(string address)
    {
        await using var cluster = new TestCluster();
        var bind = new IPEndPoint(IPAddress.Parse(address), 0);
        var first = cluster.Start(TestCluster.Options with { BindEndPoint = bind });
        var second = cluster.Start(TestCluster.Options with { BindEndPoint = bind }, first);

        await second.WaitUntilActiveAsync(Deadline.Token).Within("the second is active");
        await first.WaitUntilActiveAsync(Deadline.Token).Within("the first is active");
        await first.SeesAsync(second);
        await second.SeesAsync(first);

        Assert.Equal(ConnectionState.Active, first.ConnectionState);
        Assert.Equal(first.LocalEndPoint, first.Identity.EndPoint);
        Assert.Equal(second.Identity, Assert.Single(first.Members).Identity);
        Assert.Equal(first.Identity, Assert.Single(second.Members).Identity);
    }

    /// <summary>One that listens on all addresses of both families, and is known by an IPv4 one.</summary>
    [Fact]
    public async Task A_node_on_both_families_joins_ones_on_IPv4()
    {
        await using var cluster = new TestCluster();
        var first = cluster.Start();

        var both = cluster.Start(
            TestCluster.Options with
            {
                BindEndPoint = new IPEndPoint(IPAddress.IPv6Any, 0),
                AdvertiseEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
            },
            first
        );

        var third = cluster.Start(both);
        await first.SeesAsync(both, third);
        await both.SeesAsync(first, third);
        await third.SeesAsync(first, both);

        Assert.Equal(new IPEndPoint(IPAddress.Loopback, both.LocalEndPoint.Port), both.Identity.EndPoint);
        Assert.Equal(0, both.Statistics.SendFailures);
    }

    /// <summary>
    /// A process that restarts needs no memory of its former self: the clock gives it a higher generation (R12.12).
    /// </summary>
    [Fact]
    public async Task A_node_that_restarts_at_its_endpoint_takes_the_place_of_its_former_self()
    {
        await using var cluster = new TestCluster();
        var first = cluster.Start(TestCluster.SlowToSuspect);
        var before = cluster.Start(TestCluster.SlowToSuspect with { LeaveOnDispose = false }, first);
        await first.SeesAsync(before);
        await before.DisposeAsync();

        var after = cluster.Start(
            TestCluster.SlowToSuspect with
            {
                BindEndPoint = before.LocalEndPoint,
            },
            first
        );

        await first.SeesAsync(after);
        await after.SeesAsync(first);
        Assert.True(after.Identity.HasSameAddress(before.Identity));
        Assert.True(after.Identity.Generation > before.Identity.Generation);
    }
}
