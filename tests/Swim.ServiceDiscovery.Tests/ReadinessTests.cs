using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Swim.ServiceDiscovery.Tests;

/// <summary>The health checks of an instance decide whether it is called.</summary>
public sealed class ReadinessTests
{
    [Fact]
    public async Task An_instance_is_called_only_while_its_check_passes()
    {
        await using var peers = new Peers();
        peers.Start(("service.catalog", "http://10.0.0.1:80"));
        var health = new Health { Status = HealthStatus.Unhealthy };
        await using var server = await StartAsync(peers, health);
        Assert.Equal("warm", server.Tags["not-ready"]);
        await using var caller = await Caller.StartAsync(peers);
        await Acquaintance.WaitAsync([caller.Cluster, server.Cluster]);
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/");
        await server.LogsAsync(20);

        health.Status = HealthStatus.Degraded;
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/", server.Address);
        await server.LogsAsync(21);

        health.Status = HealthStatus.Unhealthy;
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/");
        Assert.Contains("warm is unhealthy (the database)", await server.LogsAsync(22));
    }

    [Fact]
    public async Task A_check_that_failed_only_while_the_member_had_left_does_not_mark_it_later()
    {
        await using var peers = new Peers();
        peers.Start();
        var health = new Health();
        await using var server = await StartAsync(peers, health);
        await server.Cluster.WaitWhileJoiningAsync(Deadline.Token);
        await server.HasTagsAsync("service.catalog");
        await server.Cluster.LeaveAsync(Deadline.Token);

        foreach (var status in new[] { HealthStatus.Unhealthy, HealthStatus.Healthy })
        {
            health.Status = status;
            var runs = health.Runs;
            await Deadline.UntilAsync(() => health.Runs > runs + 3, () => $"the check is {status}");
        }

        await server.Cluster.RejoinAsync(Deadline.Token);
        await server.Cluster.UpdateTagsAsync(Peers.ToTags(("zone", "a")), Deadline.Token);

        await server.HasTagsAsync("service.catalog", "zone");
    }

    [Fact]
    public async Task A_dependency_that_fails_at_all_instances_leaves_all_of_them_in_use()
    {
        await using var peers = new Peers();
        peers.Start();
        var health = new Health();
        await using var first = await StartAsync(peers, health);
        await using var second = await StartAsync(peers, health);
        await using var caller = await Caller.StartAsync(peers);
        await Acquaintance.WaitAsync([caller.Cluster, first.Cluster, second.Cluster]);

        health.Status = HealthStatus.Unhealthy;

        await first.HasTagsAsync("service.catalog", "not-ready");
        await second.HasTagsAsync("service.catalog", "not-ready");
        await caller.FindsAsync("http://catalog", first.Address, second.Address);
    }

    [Fact]
    public async Task An_unready_instance_keeps_its_service_tag_beside_a_ready_instance()
    {
        await using var peers = new Peers();
        peers.Start(("service.catalog", "http://10.0.0.1:80"));
        await using var server = await StartAsync(peers, new Health { Status = HealthStatus.Unhealthy });
        await server.Cluster.WaitWhileJoiningAsync(Deadline.Token);

        await server.HasTagsAsync("service.catalog", "not-ready");
    }

    [Fact]
    public async Task The_tags_of_the_service_neither_hide_nor_preserve_that_it_is_not_ready()
    {
        await using var peers = new Peers();
        var health = new Health { Status = HealthStatus.Unhealthy };
        await using var server = await StartAsync(peers, health);
        await server.Cluster.UpdateTagsAsync(Peers.ToTags(("zone", "eu-1")), Deadline.Token);
        await server.HasTagsAsync("service.catalog", "not-ready", "zone");
        await server.Cluster.UpdateTagsAsync(server.Tags, Deadline.Token);
        await Assert.ThrowsAsync<ArgumentException>(() =>
            server.Cluster.UpdateTagsAsync(Peers.ToTags(("", "refused")), Deadline.Token)
        );

        health.Status = HealthStatus.Healthy;

        await server.HasTagsAsync("service.catalog", "zone");
    }

    [Theory]
    [InlineData("not-ready", "no")]
    [InlineData("not-ready", "False")]
    public async Task An_own_tag_with_a_name_of_readiness_is_kept_and_does_not_decide(
        string key,
        string value
    )
    {
        await using var peers = new Peers();
        peers.Start(("service.catalog", "http://10.0.0.1:80"));
        var health = new Health();
        await using var server = await StartAsync(peers, health);
        await using var caller = await Caller.StartAsync(peers);
        await server.Cluster.UpdateTagsAsync(Peers.ToTags((key, value)), Deadline.Token);
        await Deadline.UntilAsync(
            () => caller.Cluster.GetMetadata(server.Cluster.Identity).Tags.ContainsKey(key),
            () => "the caller has the tag"
        );
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/", server.Address);

        health.Status = HealthStatus.Unhealthy;
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/");
        Assert.Equal(value, server.Tags[key]);
        await server.Cluster.UpdateTagsAsync(server.Tags, Deadline.Token);

        health.Status = HealthStatus.Healthy;
        await caller.FindsAsync("http://catalog", "http://10.0.0.1/", server.Address);
        await server.HasTagsAsync("service.catalog", key);
        Assert.Equal(value, server.Tags[key]);
    }

    [Fact]
    public async Task An_operator_cannot_overwrite_that_an_instance_is_not_ready()
    {
        await using var peers = new Peers();
        await using var server = await StartAsync(peers, new Health { Status = HealthStatus.Unhealthy });

        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            ((ISwimControl)server.Cluster).ChangeTagsAsync(
                Peers.ToTags(("not-ready", "no")),
                [],
                Deadline.Token
            )
        );
    }

    [Theory]
    [InlineData("other", false, true)]
    [InlineData("other", true, false)]
    [InlineData("ready", false, false)]
    public async Task Checks_that_decide_without_being_chosen_are_logged_with_the_setting_that_turns_them_off(
        string tag,
        bool hasPredicate,
        bool isLogged
    )
    {
        await using var peers = new Peers();
        await using var server = await Server.StartAsync(peers, (builder, swim) =>
        {
            swim.AnnounceService("catalog")
                .ConfigureReadiness(options => options.Predicate = hasPredicate ? _ => true : null);
            builder.Services.AddHealthChecks().AddCheck("disk", () => HealthCheckResult.Unhealthy(), [tag]);
        });

        // The log keeps its order, and this entry comes later.
        await server.LogsAsync(20);
        var entries = server
            .Entries(24)
            .Where(entry => entry.Message.Contains("disk. To run none, call Conf"));
        Assert.Equal(isLogged ? 1 : 0, entries.Count());
    }

    [Theory]
    [InlineData("other", false, "a, b")]
    [InlineData("ready", false, "a")]
    [InlineData("readiness", false, "a")]
    [InlineData("ready", true, "b")]
    public async Task The_checks_for_readiness_decide_or_else_all_but_that_of_the_member(
        string tag,
        bool hasPredicate,
        string expected
    )
    {
        await using var peers = new Peers();
        await using var server = await Server.StartAsync(peers, (builder, swim) =>
        {
            swim.AnnounceService("catalog")
                .ConfigureReadiness(options =>
                    options.Predicate = hasPredicate ? check => check.Name == "b" : null
                );
            builder
                .Services.AddHealthChecks()
                .AddCheck("a", () => HealthCheckResult.Unhealthy(), [tag])
                .AddCheck("b", () => throw new IOException());

            // This check is unhealthy before the member has started, which is when all checks first run.
            builder.Services.AddHealthChecks().AddSwim(tags: [tag]);
        });

        await Deadline.UntilAsync(() => server.Tags["not-ready"] == expected, () => $"only {expected} fail");
        Assert.DoesNotContain("swim is unhealthy", await server.LogsAsync(20));
    }

    [Theory]
    [InlineData(HealthStatus.Unhealthy, "took more than")]
    [InlineData(HealthStatus.Degraded, null)]
    public async Task A_check_that_hangs_has_the_status_of_its_failure(HealthStatus status, string? expected)
    {
        await using var services = new ServiceCollection().BuildServiceProvider();
        var health = new Health { Gate = new TaskCompletionSource().Task };
        var registration = new HealthCheckRegistration(
            "slow",
            health,
            status,
            null,
            TimeSpan.FromMilliseconds(20)
        );
        var check = new ReadinessCheck(registration, TimeSpan.FromSeconds(1), services, TimeProvider.System);
        using var stop = new CancellationTokenSource();

        var running = check.RunAsync(() => { }, stop.Token);
        await check.FirstResult.Within("the check times out");

        Assert.Equal(expected, check.Failure?[..14]);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.Within("the check ends"));
    }

    [Fact]
    public async Task A_period_of_zero_is_refused()
    {
        await using var peers = new Peers();

        var refusal = await Assert.ThrowsAnyAsync<ArgumentException>(() =>
            Server.StartAsync(peers, (builder, swim) =>
            {
                builder.Services.AddHealthChecks();
                swim.AnnounceService("catalog").ConfigureReadiness(options => options.Period = TimeSpan.Zero);
            })
        );

        Assert.Contains("ReadinessOptions.Period", refusal.Message);
    }

    [Fact]
    public async Task A_slow_first_check_does_not_hold_up_the_start_and_counts_as_not_ready()
    {
        await using var peers = new Peers();
        var gate = new TaskCompletionSource();
        await using var server = await StartAsync(peers, new Health { Gate = gate.Task });
        Assert.Equal("warm", server.Tags["not-ready"]);

        gate.SetResult();

        await server.HasTagsAsync("service.catalog");
    }

    private static Task<Server> StartAsync(Peers peers, Health health) =>
        Server.StartAsync(peers, (builder, swim) =>
        {
            swim.AnnounceService("catalog")
                .ConfigureReadiness(options => options.Period = TimeSpan.FromMilliseconds(20));
            builder.Services.AddHealthChecks().AddCheck("warm", health);
        });

    private sealed class Health : IHealthCheck
    {
        public HealthStatus Status { get; set; } = HealthStatus.Healthy;

        public int Runs { get; private set; }

        public Task Gate { get; init; } = Task.CompletedTask;

        public async Task<HealthCheckResult> CheckHealthAsync(
            HealthCheckContext context,
            CancellationToken cancellationToken = default
        )
        {
            await Gate;
            Runs++;
            return new HealthCheckResult(Status, "the database");
        }
    }
}
