namespace Swim.Host.Tests;

/// <summary>The builder, the health check, and the smaller parts of the hosted service.</summary>
public sealed class ServicePartTests : NodeTests
{
    [Fact]
    public async Task The_seeds_of_a_named_member_belong_to_that_member()
    {
        var seed = new StaticSeedProvider(SeedAddress.Parse($"{Cluster.Start().LocalEndPoint}"));
        using var host = TestHost.Create(services =>
            services.AddSwim("blue").Configure(options => TestHost.Quicken(options)).AddSeeds(_ => seed)
        );

        await host.StartAsync(Deadline.Token);

        await host.Services.GetRequiredKeyedService<ISwimCluster>("blue").SeesAsync(1);
    }

    [Fact]
    public async Task A_provider_of_seeds_in_the_options_of_the_node_is_used()
    {
        var seed = new StaticSeedProvider(SeedAddress.Parse($"{Cluster.Start().LocalEndPoint}"));

        using var host = await StartWithHealthCheckAsync(options =>
            options.ConfigureNode = node => node with { SeedProviders = [seed] }
        );

        await host.Cluster.SeesAsync(1);
    }

    [Fact]
    public async Task The_service_passes_a_lifetime_and_a_filter_on_to_its_member()
    {
        using var host = await StartWithHealthCheckAsync(options => options.Name = "web");
        var filter = new MemberFilter { Names = ["db"] };

        var answers = host.Cluster.QueryAsync("ping", filter: filter, cancellationToken: Deadline.Token);

        Assert.Empty(await answers.ToListAsync(Deadline.Token));
        await Assert.ThrowsAsync<ArgumentException>("lifetime", () =>
            host.Cluster.SetStateAsync("key", "", TimeSpan.Zero, Deadline.Token)
        );
    }

    [Fact]
    public void A_comment_in_a_list_of_addresses_ends_with_its_line() =>
        Assert.Equal(["a:1", "b:2"], AddressText.Entries("a:1 # the first\nb:2"));

    [Fact]
    public void A_handler_without_a_name_is_refused_when_it_is_added() =>
        Assert.Throws<ArgumentException>("name", () =>
            new ServiceCollection().AddSwim().AddQueryHandler("", (_, _) => "answer")
        );

    [Fact]
    public async Task An_isolated_member_counts_only_itself_for_its_health()
    {
        var other = Cluster.Start();
        using var host = await StartWithHealthCheckAsync(options =>
            options.Seeds.Add($"{other.LocalEndPoint}")
        );
        await host.Cluster.SeesAsync(1);

        host.Cluster.SetHint(SwimHintKind.CutOff, "", "It is cut off.");

        Assert.Equal(1, (await host.HealthAsync()).Data["members"]);
    }

    [Fact]
    public async Task A_member_whose_loop_failed_is_unhealthy()
    {
        var log = new TestLog
        {
            OnRefused = () => throw new InvalidOperationException("a fault in the loop"),
        };
        using var host = await StartWithHealthCheckAsync(options =>
            options.ConfigureNode = node => node with { Logger = log }
        );
        var node = host.Services.GetRequiredKeyedService<SwimService>("").Running!;

        Peer.Send([1, 2, 3], node);
        await Assert.ThrowsAsync<InvalidOperationException>(() => node.Completion.Within("the loop fails"));

        var health = await host.HealthAsync();
        Assert.Equal((HealthStatus.Unhealthy, "failed: loop"), (health.Status, health.Description));
    }

    [Fact]
    public async Task Draining_overrides_a_tag_of_the_user()
    {
        var node = Cluster.Start(Metadata.Named("web", ("draining", "false")));

        await new LastingTags([]).DrainAsync(node, Deadline.Token);

        Assert.True(node.GetMetadata(node.Identity).IsDraining);
    }

    [Fact]
    public void A_caller_that_has_waited_for_the_start_frees_its_place()
    {
        var start = new HostStart(() => new TestLog());
        start.Begin();

        for (var caller = 0; caller < 6; caller++)
        {
            // The delay stands for a member that starts while the caller waits.
            Assert.True(start.WaitFor(Task.Delay(20, Deadline.Token)));
        }
    }

    [Fact]
    public async Task A_running_member_can_be_read_before_its_start_has_completed()
    {
        using var host = TestHost.Create(services =>
            services.AddSwim(options => TestHost.Quicken(options)).AddDashboardPage<IdentityPage>()
        );

        await host.StartAsync(Deadline.Token);

        Assert.Equal(host.Cluster.Identity, host.Services.GetRequiredService<IdentityPage>().Identity);
    }

    private static async Task<TestHost> StartWithHealthCheckAsync(Action<SwimOptions> configure)
    {
        var host = TestHost.Create(services =>
        {
            services.AddSwim(options => TestHost.Quicken(options)).Configure(configure);
            services.AddHealthChecks().AddSwim();
        });
        await host.StartAsync(Deadline.Token);
        return host;
    }

    /// <summary>
    /// A page whose constructor reads the member's identity. The host creates pages right after the node, so the read happens during the start.
    /// </summary>
    private sealed class IdentityPage(ISwimCluster cluster) : IDashboardPage
    {
        public NodeIdentity Identity { get; } = cluster.Identity;

        public string Name => "identity";

        public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken) =>
            default;
    }
}
