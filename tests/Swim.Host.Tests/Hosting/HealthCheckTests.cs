namespace Swim.Host.Tests;

/// <summary>What a service's health says of its place in the cluster.</summary>
public sealed class HealthCheckTests
{
    [Fact]
    public async Task Health_follows_the_life_of_a_member()
    {
        using var first = await TestHost.StartMemberAsync();
        using var host = TestHost.Create(services =>
        {
            services
                .AddSwim(options => TestHost.Quicken(options, first.Cluster))
                .Configure(options => options.MinimumMembers = 3);
            services.AddHealthChecks().AddSwim();
        });

        await IsAsync(host, HealthStatus.Unhealthy, "not started, or stopped");
        await host.StartAsync(Deadline.Token);
        await host.Cluster.SeesAsync(1);
        await IsAsync(host, HealthStatus.Degraded, "2 of at least 3 members");

        using var third = await TestHost.StartMemberAsync(first.Cluster);
        await host.Cluster.SeesAsync(2);
        var report = await IsAsync(host, HealthStatus.Healthy, "3 members");
        Assert.Equal(3, report.Data["members"]);
        Assert.Equal("Active", report.Data["connection"]);

        await host.Cluster.LeaveAsync(Deadline.Token);
        await IsAsync(host, HealthStatus.Unhealthy, "left the cluster");
        await host.StopAsync(Deadline.Token);
        await IsAsync(host, HealthStatus.Unhealthy, "not started, or stopped");
        await third.StopAsync(Deadline.Token);
        await first.StopAsync(Deadline.Token);
    }

    [Fact]
    public async Task The_only_member_is_healthy_if_one_is_enough()
    {
        using var host = TestHost.Create(services =>
        {
            services.AddSwim("blue").Configure(options => TestHost.Quicken(options));
            services.AddHealthChecks().AddSwim("blue", tags: ["ready"]);
        });
        await host.StartAsync(Deadline.Token);
        var hint = await host
            .Services.GetRequiredKeyedService<ISwimCluster>("blue")
            .HintAsync(SwimHintKind.NoSeeds);
        await IsAsync(host, HealthStatus.Healthy, $"1 member. {hint}", "swim-blue");
        await host.StopAsync(Deadline.Token);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_member_in_trouble_says_what_to_do_about_it()
    {
        using var silent = new RawPeer();
        using var host = TestHost.Create(services =>
        {
            services
                .AddSwim(options => TestHost.Quicken(options))
                .Configure(options => options.Seeds.Add($"{silent.EndPoint}"));
            services.AddHealthChecks().AddSwim();
        });
        await host.StartAsync(Deadline.Token);

        var text = (await host.Cluster.HintAsync(SwimHintKind.NoAnswer)).Text;
        var wait = (await host.Cluster.HintAsync(SwimHintKind.NotAdmitted)).Text;
        var report = await IsAsync(
            host,
            HealthStatus.Unhealthy,
            $"not admitted to a cluster yet. {text} {wait}"
        );
        Assert.Equal([text, wait], Assert.IsType<string[]>(report.Data["hints"]).Order());
        await host.StopAsync(Deadline.Token);
    }

    private static async Task<HealthReportEntry> IsAsync(
        TestHost host,
        HealthStatus status,
        string description,
        string check = "swim"
    )
    {
        var entry = await host.HealthAsync(check);
        Assert.Equal((status, description), (entry.Status, entry.Description));
        return entry;
    }
}
