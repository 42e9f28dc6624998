using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.ServiceDiscovery;

namespace Swim.ServiceDiscovery.Tests;

/// <summary>Which cluster a name is looked up in, and when the lookup answers.</summary>
public sealed class LookupTests
{
    [Fact]
    public async Task A_lookup_waits_while_the_member_still_joins()
    {
        using var silentSeed = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await using var joining = SwimNode.Start(
            new()
            {
                BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                Seeds = [SeedAddress.Parse($"{silentSeed.Client.LocalEndPoint}")],
                Streams = false,
            }
        );
        using var directory = new ServiceDirectory(joining, NullLogger.Instance);

        var finding = directory.FindAsync("catalog", Deadline.Token).AsTask();

        // No event says that a lookup still waits, so a wrong answer gets some time to arrive.
        await Assert.ThrowsAsync<TimeoutException>(() =>
            finding.WaitAsync(TimeSpan.FromMilliseconds(200), Deadline.Token)
        );
        await joining.DisposeAsync();
        await finding.Within("the lookup ends");
    }

    [Fact]
    public async Task Services_are_found_in_the_cluster_that_the_options_name()
    {
        await using var peers = new Peers();
        await using var bluePeers = new Peers();
        peers.Start(("service.catalog", "http://10.0.0.1:80"));
        bluePeers.Start(("service.catalog", "http://10.0.0.2:80"));

        await using var caller = await Caller.StartAsync(peers, services =>
        {
            services.AddSwim("blue").Configure(bluePeers.Quicken);
            services.AddSwimServiceEndpointProvider(options => options.Cluster = "blue");
        });

        await caller.FindsAsync("http://catalog", "http://10.0.0.2/");
    }

    [Fact]
    public async Task A_host_name_with_dots_does_not_need_the_cluster()
    {
        await using var services = new ServiceCollection()
            .AddSwimServiceEndpointProvider()
            .BuildServiceProvider();
        var factory = services.GetRequiredService<IServiceEndpointProviderFactory>();
        Assert.True(ServiceEndpointQuery.TryParse("http://example.org", out var query));

        Assert.False(factory.TryCreateProvider(query, out _));
    }

    [Fact]
    public void Another_address_of_the_same_member_is_a_change()
    {
        var table = new ServiceTable();
        Serve("http://10.0.0.1:80");
        var changed = table.Find("catalog").Changed;

        Serve("http://10.0.0.1:81");

        Assert.True(changed.HasChanged);

        void Serve(string address) =>
            table.Set(
                IPEndPoint.Parse("10.0.0.1:7946"),
                new() { ["catalog"] = new ServingMember([new Uri(address)], IsSuspected: false) }
            );
    }
}
