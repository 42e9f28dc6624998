using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.ServiceDiscovery;
using Microsoft.Extensions.Time.Testing;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Transforms;

namespace Swim.ServiceDiscovery.Tests;

/// <summary>A call waits for a service name that has not arrived yet, and a name that does not exist is logged.</summary>
public sealed class FirstCallTests
{
    [Fact]
    public async Task The_first_lookup_of_a_member_that_knows_only_its_seed_waits_for_the_sync()
    {
        await using var peers = new Peers();
        peers.Start(("service.catalog", "http://10.0.0.1:80"));

        for (var round = 0; round < 10; round++)
        {
            var node = peers.Start();
            await node.WaitUntilActiveAsync(Deadline.Token);
            using var directory = new ServiceDirectory(node, NullLogger.Instance);

            Assert.Single((await directory.FindAsync("catalog", Deadline.Token)).Members);
        }
    }

    [Fact]
    public async Task A_name_that_DNS_resolves_does_not_wait_for_the_cluster()
    {
        // This clock stands still, so no wait reaches its limit.
        using var silentSeed = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await using var joining = SwimNode.Start(
            new()
            {
                BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                Seeds = [SeedAddress.Parse($"{silentSeed.Client.LocalEndPoint}")],
                Streams = false,
            }
        );
        using var directory = new ServiceDirectory(joining, NullLogger.Instance, new FakeTimeProvider());

        Assert.Empty((await directory.FindAsync("localhost", Deadline.Token)).Members);
        Assert.False(directory.IsSettled);
    }

    [Fact]
    public async Task A_call_that_begins_before_the_member_has_started_reaches_the_service()
    {
        await using var peers = new Peers();
        peers.Start();
        await using var server = await Server.StartAsync(peers, (_, swim) => swim.AnnounceService("catalog"));
        await server.Cluster.WaitWhileJoiningAsync(Deadline.Token);

        await using var caller = await Server.StartAsync(peers, (builder, _) =>
            AddClient(builder)
                .AddSingleton<EarlyCall>()
                .AddHostedService(services => services.GetRequiredService<EarlyCall>())
        );

        Assert.Equal(
            server.Address,
            await caller.App.Services.GetRequiredService<EarlyCall>().Answer.Within("the answer")
        );
    }

    [Fact]
    public async Task The_first_request_through_a_proxy_waits_until_the_proxy_has_joined()
    {
        await using var peers = new Peers();
        var seed = peers.Start();
        await using var server = await Server.StartAsync(peers, (_, swim) => swim.AnnounceService("catalog"));
        await server.Cluster.WaitWhileJoiningAsync(Deadline.Token);
        var seeds = new LateSeeds(seed.LocalEndPoint);
        await using var proxy = Server.Create(peers, (builder, swim) =>
        {
            swim.Configure(options => options.Seeds.Clear()).AddSeeds(_ => seeds);
            AddProxy(builder.Services);
        });
        proxy.App.Use(
            (context, next) =>
            {
                seeds.Release();
                return next(context);
            }
        );
        proxy.App.MapReverseProxy();
        await proxy.App.StartAsync(Deadline.Token);
        using var client = new HttpClient();

        Assert.Equal(server.Address, await client.GetStringAsync($"{proxy.Address}catalog", Deadline.Token));
    }

    [Fact]
    public async Task The_wait_for_a_silent_seed_has_a_limit()
    {
        using var silentSeed = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await using var joining = SwimNode.Start(
            new()
            {
                BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                Seeds = [SeedAddress.Parse($"{silentSeed.Client.LocalEndPoint}")],
                AloneAfter = TimeSpan.FromHours(1),
                Streams = false,
            }
        );
        var clock = new FakeTimeProvider();
        using var directory = new ServiceDirectory(joining, NullLogger.Instance, clock);

        var finding = directory.FindAsync("vault", Deadline.Token).AsTask();

        await Deadline.UntilAsync(
            () =>
            {
                clock.Advance(TimeSpan.FromSeconds(1));
                return finding.IsCompleted;
            },
            () => "the lookup ends"
        );
        Assert.Empty((await finding).Members);
    }

    [Fact]
    public async Task A_name_that_no_member_has_is_logged_once_with_those_that_exist()
    {
        await using var peers = new Peers();
        var other = peers.Start(
            ("service.catalog", "http://10.0.0.1:80"),
            ("service.basket", "https://10.0.0.1:443")
        );
        await using var caller = await Server.StartAsync(peers, (builder, _) => AddClient(builder));
        var resolver = caller.App.Services.GetRequiredService<ServiceEndpointResolver>();

        var missed = await resolver.GetEndpointsAsync("http://catalgo", Deadline.Token);
        Assert.Matches("catalgo.*: basket, catalog$", await caller.LogsAsync(2));

        await other.UpdateTagsAsync(Peers.ToTags(("service.stock", "https://10.0.0.1:443")), Deadline.Token);
        await missed.ChangeToken.FiresAsync("a service appears");
        await resolver.GetEndpointsAsync("http://catalgo", Deadline.Token);
        await resolver.GetEndpointsAsync("http://stock", Deadline.Token);

        Assert.Matches("http://stock.*schemes: https", await caller.LogsAsync(3));
        Assert.Single(caller.Entries(2));
    }

    private static IServiceCollection AddClient(WebApplicationBuilder builder) =>
        builder
            .Services.AddServiceDiscovery()
            .AddSwimServiceEndpointProvider()
            .ConfigureHttpClientDefaults(http => http.AddServiceDiscovery());

    private static void AddProxy(IServiceCollection services)
    {
        var route = new RouteConfig
        {
            RouteId = "all",
            ClusterId = "catalog",
            Match = new() { Path = "/catalog" },
        };
        var destinations = new Dictionary<string, DestinationConfig>
        {
            ["catalog"] = new() { Address = "http://catalog" },
        };
        services.AddServiceDiscovery().AddSwimServiceEndpointProvider();
        services
            .AddReverseProxy()
            .LoadFromMemory(
                [route.WithTransformPathSet("/")],
                [new() { ClusterId = "catalog", Destinations = destinations }]
            )
            .AddServiceDiscoveryDestinationResolver();
        services.AddServiceDiscoveryForwarderFactory();
    }

    /// <summary>Begins a call while the host starts its services, as a background service does.</summary>
    private sealed class EarlyCall(IHttpClientFactory clients) : IHostedService
    {
        public Task<string> Answer { get; private set; } = null!;

        public Task StartAsync(CancellationToken cancellationToken)
        {
            Answer = clients.CreateClient().GetStringAsync("http://catalog/", Deadline.Token);
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    /// <summary>Names its seed only once it is released.</summary>
    private sealed class LateSeeds(IPEndPoint seed) : ISeedProvider
    {
        private readonly TaskCompletionSource _released = new(
            TaskCreationOptions.RunContinuationsAsynchronously
        );

        public event EventHandler? SeedsChanged
        {
            add { }
            remove { }
        }

        public void Release() => _released.TrySetResult();

        public async ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken)
        {
            await _released.Task.WaitAsync(cancellationToken);
            return [SeedAddress.Parse($"{seed}")];
        }
    }
}
