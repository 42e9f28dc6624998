using Microsoft.Extensions.ServiceDiscovery;

namespace Swim.ServiceDiscovery.Tests;

/// <summary>Which members are called by a name.</summary>
public sealed class EndpointTests
{
    [Fact]
    public async Task A_name_is_that_of_the_members_that_say_so_at_any_moment()
    {
        await using var peers = new Peers();
        var first = peers.Start(("service.catalog", "http://10.0.0.1:80"));
        var second = peers.Start(("service.catalog", "http://10.0.0.2:80"), ("zone", "eu-1"));
        peers.Start(("service.basket", "http://10.0.0.3:80"));
        await using var caller = await Caller.StartAsync(peers);
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/", "http://10.0.0.2/");

        await first.UpdateTagsAsync(Peers.ToTags(("service.catalog", "http://10.0.0.4:80")), Deadline.Token);
        await caller.FindsAsync("http://catalog", "http://10.0.0.2/", "http://10.0.0.4/");

        peers.Start(("service.catalog", "http://10.0.0.5:80"));
        await caller.FindsAsync("http://catalog", "http://10.0.0.2/", "http://10.0.0.4/", "http://10.0.0.5/");

        await second.LeaveAsync(Deadline.Token);
        await caller.FindsAsync("http://catalog", "http://10.0.0.4/", "http://10.0.0.5/");
        await caller.FindsAsync("http://basket", "http://10.0.0.3/");
    }

    /// <summary>No member is declared Down in this test, so what changes does so by suspicion alone.</summary>
    [Fact]
    public async Task A_suspected_member_is_called_only_if_all_are()
    {
        await using var peers = new Peers();
        var first = peers.Start(("service.catalog", "http://10.0.0.1:80"));
        var second = peers.Start(("service.catalog", "http://10.0.0.2:80"));
        await using var caller = await Caller.StartAsync(peers);
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/", "http://10.0.0.2/");

        await second.DisposeAsync();
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/");
        await first.DisposeAsync();
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/", "http://10.0.0.2/");
    }

    [Fact]
    public async Task The_first_scheme_that_there_is_any_of_is_taken()
    {
        await using var peers = new Peers();
        var first = peers.Start(("service.catalog", "http://10.0.0.1:80 https://10.0.0.1:443"));
        peers.Start(("service.catalog", "http://10.0.0.2:80"));
        await using var caller = await Caller.StartAsync(peers);
        await caller.FindsAsync("https+http://catalog", "https://10.0.0.1/");
        await caller.FindsAsync("http+https://catalog", "http://10.0.0.1/", "http://10.0.0.2/");
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/", "http://10.0.0.2/");
        await caller.FindsAsync("https://catalog", "https://10.0.0.1/");
        await caller.FindsAsync("catalog", "http://10.0.0.1/", "http://10.0.0.2/", "https://10.0.0.1/");

        await first.LeaveAsync(Deadline.Token);
        await caller.FindsAsync("https+http://catalog", "http://10.0.0.2/");
    }

    [Fact]
    public async Task A_scheme_that_is_not_allowed_is_not_taken()
    {
        await using var peers = new Peers();
        peers.Start(("service.catalog", "http://10.0.0.1:80 https://10.0.0.1:443"));
        await using var caller = await Caller.StartAsync(peers, services =>
            services.Configure<ServiceDiscoveryOptions>(options =>
            {
                options.AllowAllSchemes = false;
                options.AllowedSchemes = ["https"];
            })
        );
        await caller.FindsAsync("http+https://catalog", "https://10.0.0.1/");
        await caller.FindsAsync("catalog", "https://10.0.0.1/");
    }

    [Fact]
    public async Task An_endpoint_can_have_a_name_of_its_own()
    {
        await using var peers = new Peers();
        peers.Start(
            ("service.catalog", "http://10.0.0.1:80"),
            ("service._admin.catalog", "http://10.0.0.1:81")
        );
        await using var caller = await Caller.StartAsync(peers);
        await caller.FindsAsync("http://_admin.catalog", "http://10.0.0.1:81/");
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/");
    }

    [Fact]
    public async Task The_configuration_comes_before_the_cluster_and_other_hosts_are_left_alone()
    {
        await using var peers = new Peers();
        peers.Start(
            ("service.catalog", "http://10.0.0.1:80"),
            ("service.basket", "http://10.0.0.1:80"),
            ("service.example.org", "http://10.0.0.1:80"),
            ("service.localhost", "http://10.0.0.1:80")
        );
        await using var caller = await Caller.StartAsync(
            peers,
            null,
            ("Services:catalog:http:0", "http://10.0.0.9:80")
        );
        await caller.FindsAsync("http://basket", "http://10.0.0.1/");
        await caller.FindsAsync("http://catalog", "http://10.0.0.9/");

        // What no provider knows stays as it is.
        await caller.FindsAsync("http://example.org", "example.org:80");
        await caller.FindsAsync("http://localhost", "localhost:80");
        await caller.FindsAsync("http://absent", "absent:80");
    }

    [Fact]
    public async Task The_scheme_swim_asks_for_members_whatever_is_configured()
    {
        await using var peers = new Peers();
        peers.Start(("service.catalog", "http://10.0.0.1:80 https://10.0.0.1:443"));
        await using var caller = await Caller.StartAsync(
            peers,
            null,
            ("Services:catalog:https:0", "https://10.0.0.9:443"),
            ("Services:basket:https:0", "https://10.0.0.9:443")
        );
        await caller.FindsAsync("https+swim://catalog", "https://10.0.0.1/");
        await caller.FindsAsync("http+swim://catalog", "http://10.0.0.1/");
        await caller.FindsAsync("swim://catalog", "http://10.0.0.1/", "https://10.0.0.1/");
        await caller.FindsAsync("https://catalog", "https://10.0.0.9/");

        // No member has it.
        await caller.FindsAsync("https+swim://basket", "https://10.0.0.9/");
    }

    [Fact]
    public async Task An_address_that_cannot_be_used_is_named_in_the_log()
    {
        await using var peers = new Peers();
        peers.Start(("service.catalog", "http://10.0.0.1:80 8080"));
        await using var caller = await Caller.StartAsync(peers);
        var log = caller.Log;
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/");
        await Deadline.UntilAsync(() => Warnings().Any(), () => "it is named");
        Assert.Contains("service.catalog, 'http://10.0.0.1:80 8080'", Assert.Single(Warnings()).Message);

        IEnumerable<Microsoft.Extensions.Logging.Testing.FakeLogRecord> Warnings() =>
            log.GetSnapshot()
                .Where(it => it is { Category: "Swim.ServiceDiscovery", Level: LogLevel.Warning });
    }

    /// <summary>YARP keeps the token, and the library disposes a provider that is not asked for some seconds.</summary>
    [Fact]
    public async Task A_change_is_told_after_the_provider_is_gone()
    {
        await using var peers = new Peers();
        var first = peers.Start(("service.catalog", "http://10.0.0.1:80"));
        await using var caller = await Caller.StartAsync(peers);
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/");

        var resolver = caller.Services.GetRequiredService<ServiceEndpointResolver>();
        var endpoints = await resolver.GetEndpointsAsync("http://catalog", Deadline.Token);
        await resolver.DisposeAsync();
        await first.UpdateTagsAsync(Peers.ToTags(), Deadline.Token);
        await endpoints.ChangeToken.FiresAsync("the change is told");
    }

    [Fact]
    public async Task A_request_names_the_service_as_its_host_if_the_options_say_so()
    {
        await using var peers = new Peers();
        peers.Start(("service.catalog", "https://10.0.0.1:443"));
        await using var caller = await Caller.StartAsync(peers, services =>
            services.AddSwimServiceEndpointProvider(options =>
                options.ShouldApplyHostNameMetadata = endpoint => endpoint.EndPoint is UriEndPoint
            )
        );
        await caller.FindsAsync("https://catalog", "https://10.0.0.1/");
        var found = await caller
            .Services.GetRequiredService<ServiceEndpointResolver>()
            .GetEndpointsAsync("https://catalog", Deadline.Token);
        Assert.Equal("catalog", found.Endpoints[0].Features.Get<IHostNameFeature>()?.HostName);
    }

    [Fact]
    public async Task Without_a_cluster_the_first_call_says_what_is_missing()
    {
        await using var services = new ServiceCollection()
            .AddSwimServiceEndpointProvider(options => options.Cluster = "blue")
            .BuildServiceProvider();
        var resolver = services.GetRequiredService<ServiceEndpointResolver>();
        var exception = await Assert.ThrowsAsync<InvalidOperationException>(async () =>
            await resolver.GetEndpointsAsync("http://catalog", Deadline.Token)
        );
        Assert.Contains("AddSwim(\"blue\")", exception.Message);
    }
}
