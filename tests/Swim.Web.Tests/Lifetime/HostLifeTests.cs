using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Caching;
using Swim.Partitioning;

namespace Swim.Web.Tests.Lifetime;

/// <summary>All the ways in which a host starts and ends, for all features at once.</summary>
[Trait("Tier", "Slow")]
public sealed class HostLifeTests
{
    private const int WaitsForStart = 87;

    private static readonly UdpClient Silent = new(new IPEndPoint(IPAddress.Loopback, 0));

    private static readonly Dictionary<string, Func<FullService, Task>> Ends = new()
    {
        ["stop"] = service => service.EndAsync(stops: true),
        ["concurrent stop"] = service => service.EndAsync(stops: true),
        ["disposal"] = service => service.AbandonAsync(),
        ["two stops at once"] = service =>
            Task.WhenAll(service.StopAsync(Deadline.Token), service.StopAsync(Deadline.Token)),
        ["synchronous disposal"] = service => Task.Run(service.Dispose),
    };

    private static readonly Dictionary<string, Func<IServiceProvider, Task>> Waits = new()
    {
        ["WaitWhileJoiningAsync"] = services => Cluster(services).WaitWhileJoiningAsync(Deadline.Token),
        ["SetStateAsync"] = services => Cluster(services).SetStateAsync("key", "value", Deadline.Token),
        ["WatchAsync"] = services => Cluster(services).WatchAsync().FirstAsync(Deadline.Token).AsTask(),
        ["QueryAsync"] = services => Cluster(services).QueryAsync("ping").FirstAsync(Deadline.Token).AsTask(),
        ["JoinAsync"] = services =>
            services
                .GetRequiredService<ISwimControl>()
                .JoinAsync(
                    [SeedAddress.Parse($"{Silent.Client.LocalEndPoint}")],
                    TimeSpan.FromMilliseconds(1),
                    Deadline.Token
                ),
        ["PublishAsync"] = services =>
            Messenger(services).PublishAsync("news", "seeded", Deadline.Token).AsTask(),
        ["WaitUntilReadyAsync"] = services =>
            Messenger(services).Subscribe("news").WaitUntilReadyAsync(Deadline.Token),
        ["WaitForLeadershipAsync"] = async services =>
            (
                await services.GetRequiredService<IClusterLeader>().WaitForLeadershipAsync(Deadline.Token)
            ).Dispose(),
        ["IOwnership.WatchAsync"] = services =>
            services.GetRequiredService<IOwnership>().WatchAsync().FirstAsync(Deadline.Token).AsTask(),
    };

    public static TheoryData<string> AllEnds => [.. Ends.Keys];

    public static TheoryData<string> AllWaits => [.. Waits.Keys];

    [Theory, MemberData(nameof(AllEnds))]
    public async Task An_instance_hands_over_its_job_its_leadership_and_its_last_changes(string end)
    {
        await using var ending = await new FullService(null, swim => Prepare(swim, end)).StartedAsync();
        await Deadline.UntilAsync(
            () => ending.Runs.Count == 1 && ending.Leader.IsLeader,
            () => "it runs the job"
        );
        await using var staying = await new FullService(ending).StartedAsync();
        await using var witness = await Witness.OfAsync(staying);
        await Deadline.UntilAsync(
            () => KnowsAllOf(ending, staying),
            () => "it knows the features of the other"
        );

        // An offer names a second lease only after a pause. An instance that has not heard a holder waits for its settle time.
        await staying.Log.SaysAsync("The job Work waits: it runs at");
        await staying.Log.SaysAsync("The job lead waits: it runs at");

        var key = await ChangeAllAsync(ending);
        await Ends[end](ending).Within("it ends");

        await witness.SeesAllAsync(key);
        await Deadline.UntilAsync(
            () => staying.Runs.Count == 1 && staying.Leader.IsLeader,
            () => $"the other takes over. {staying.Log}"
        );
        Assert.Equal([null, ConnectionState.Active], ending.Runs);
        Assert.Empty(ending.Complaints);
    }

    [Theory, MemberData(nameof(AllEnds))]
    public async Task A_tool_that_ends_at_once_delivers_what_it_has_changed_before_its_start(string end)
    {
        await using var staying = await new FullService().StartedAsync();
        await using var witness = await Witness.OfAsync(staying);
        await using var tool = new FullService(staying, swim => Prepare(swim, end));

        await tool.Cache.RemoveAsync("price", Deadline.Token);
        await tool.Clients.SendAsync("Receive", Deadline.Token);
        await tool.StartAsync(Deadline.Token);
        var key = CreateKey(tool);
        await Ends[end](tool).Within("it ends");

        await witness.SeesAllAsync(key);
        Assert.Empty(tool.Complaints);
    }

    [Fact]
    public async Task A_process_that_exits_without_a_stop_delivers_its_last_changes_and_leaves_its_job_running()
    {
        var cluster = new SwimTestCluster();
        await using var exiting = await FullService.In(cluster).StartedAsync();
        await Deadline.UntilAsync(() => exiting.Runs.Count == 1, () => "it runs the job");
        await using var staying = await FullService.In(cluster).StartedAsync();
        await using var witness = await Witness.OfAsync(staying);
        await Deadline.UntilAsync(
            () => KnowsAllOf(exiting, staying),
            () => "it knows the features of the other"
        );
        var service = exiting.Services.GetSwimService("");

        var key = await ChangeAllAsync(exiting);
        await Task.Run(() => service.FinishAtExit(null, EventArgs.Empty), Deadline.Token).Within("it exits");
        cluster.Split([exiting.Services]);

        await witness.SeesAllAsync(key);
        Assert.Single(exiting.Runs);
        cluster.Heal();
    }

    [Theory]
    [InlineData("is never started")]
    [InlineData("has a service that fails to start")]
    [InlineData("finds its port taken")]
    public async Task A_host_whose_member_never_starts_ends_at_once_and_ends_all_waits(string how)
    {
        await using var other = await TestHost.StartMemberAsync();
        await using var service = new FullService(null, Spoil);
        var waits = Waits.Values.Select(wait => wait(service.Services)).ToList();
        await service.Cache.RemoveAsync("price", Deadline.Token);

        if (how != "is never started")
        {
            await Assert.ThrowsAnyAsync<Exception>(() => service.StartAsync(Deadline.Token));
        }

        await service.AbandonAsync();

        await Deadline.UntilAsync(
            () => waits.All(wait => wait.IsCompleted),
            () => $"all waits end: {string.Join(' ', waits.Select(wait => wait.Status))}"
        );
        Assert.All(waits, wait => Assert.True(wait.IsFaulted));
        Assert.Empty(service.Runs);

        void Spoil(ISwimBuilder swim) =>
            _ =
                how == "finds its port taken"
                    ? swim.Configure(options => options.Bind = $"{other.Cluster.LocalEndPoint}").Services
                    : swim.Services.AddHostedService(_ => new Starter(() =>
                        throw new IOException("The migration has failed.")
                    ));
    }

    [Theory, MemberData(nameof(AllWaits))]
    public async Task A_call_that_waits_for_the_start_logs_why_and_then_completes(string call)
    {
        await using var service = new FullService();
        service.Services.GetMemberContext("").HostStart.TimeLimit = TimeSpan.FromMilliseconds(1);

        var waiting = Waits[call](service.Services);

        Assert.Equal(
            LogLevel.Warning,
            await service.Log.SaysAsync(
                $"{call} waits for the member, which does not run yet because the host has not been started"
            )
        );
        await service.StartAsync(Deadline.Token);
        await waiting.Within("the call completes");
    }

    [Fact]
    public async Task During_a_slow_start_only_a_call_of_the_application_is_logged()
    {
        FullService service = null!;
        await using var _ = service = new FullService(null, swim =>
            swim.Services.AddHostedService(_ => new Starter(MigrateAsync))
        );
        service.Services.GetMemberContext("").HostStart.TimeLimit = TimeSpan.FromMilliseconds(1);

        await service.StartAsync(Deadline.Token);

        var warning = Assert.Single(service.Log.Of(typeof(SwimNode).FullName!, WaitsForStart));
        Assert.StartsWith("SetStateAsync waits", warning.Message);

        // Only the first wait is logged, and all features have begun theirs by now.
        Task MigrateAsync() =>
            Task.WhenAny(
                Waits["SetStateAsync"](service.Services),
                service.Log.SaysAsync("after all other hosted services")
            );
    }

    [Fact]
    public async Task The_metrics_of_all_features_have_the_name_of_the_node()
    {
        await using var service = new FullService(null, swim => swim.Configure(Name));
        var meters = service.Measure("swim.");
        await using var other = new FullService(await service.StartedAsync());
        await using var witness = await Witness.OfAsync(await other.StartedAsync());
        await Deadline.UntilAsync(
            () => KnowsAllOf(service, other),
            () => "it knows the features of the other"
        );
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        await witness.SeesAllAsync(await ChangeAllAsync(service));
        await http.GetStringAsync($"{service.Url}/7", Deadline.Token);
        meters.Observe("swim.job.holders");

        Assert.Superset(
            new HashSet<string> { "cache", "forwarding", "job", "signalr" },
            meters.All.Select(one => one.Instrument.Name.Split('.')[1]).ToHashSet()
        );
        Assert.All(meters.All, one => Assert.Equal("blue", one.Tags.GetValueOrDefault("swim.node.name")));

        static void Name(SwimOptions options) =>
            options.ConfigureNode = node => node with { Config = Nodes.Patient, NodeName = "blue" };
    }

    [Fact]
    public async Task A_host_that_is_only_disposed_ends_its_member_before_what_the_extensions_use()
    {
        await using var service = new FullService(null, AddUser);
        await service.StartAsync(Deadline.Token);
        var used = service.Services.GetRequiredService<UsedService>();

        await service.AbandonAsync();

        Assert.Equal(MemberPhase.Stopped, used.PhaseAtDisposal);

        static void AddUser(ISwimBuilder swim)
        {
            swim.Services.AddSingleton(services => new UsedService(services.GetMemberContext("")));
            swim.AddExtension((services, _) => services.GetRequiredService<UsedService>());
        }
    }

    [Fact]
    public async Task A_job_that_the_application_runs_itself_is_handed_over_but_returns_only_when_the_member_has_stopped()
    {
        await using var service = await new FullService().StartedAsync();
        var member = service.Services.GetMemberContext("");
        var began = new TaskCompletionSource();
        var options = new ClusterJobOptions { Name = "own", SettleTime = TimeSpan.FromMilliseconds(1) };
        var running = RunAsync();
        await began.Task.Within("the job begins");

        await service.Services.GetSwimService("").StoppingAsync(Deadline.Token);
        await service.EndAsync(stops: true);

        Assert.Equal(MemberPhase.Stopped, await running.Within("the call returns"));

        async Task<MemberPhase> RunAsync()
        {
            await ClusterJob.RunAsync(service.Cluster, WorkAsync, options, null, Deadline.Token);
            return member.View.Phase;
        }

        Task WorkAsync(CancellationToken stop)
        {
            began.TrySetResult();
            return Task.Delay(Timeout.Infinite, stop);
        }
    }

    [Fact]
    public async Task The_removals_of_an_import_before_the_start_become_one_that_clears_all()
    {
        await using var staying = await new FullService().StartedAsync();
        await staying.GetAsync("kept", "old");
        await using var import = new FullService(staying);

        await import.Cache.RemoveAsync(Enumerable.Range(0, 100_001).Select(key => $"{key}"), Deadline.Token);
        await import.StartAsync(Deadline.Token);

        await Deadline.PollAsync(
            async () => await staying.GetAsync("kept", "new") == "new",
            () => "all is cleared"
        );
    }

    [Fact]
    public void A_container_that_has_only_resolved_features_can_be_disposed_synchronously()
    {
        var services = new ServiceCollection().AddLogging();
        services.AddSwim().AddClusterCache().AddClusterLeader("lead");
        var provider = services.BuildServiceProvider();
        provider.GetRequiredService<HybridCache>();
        provider.GetRequiredService<IClusterLeader>();

        Assert.Null(Record.Exception(provider.Dispose));
    }

    [Fact]
    public async Task The_health_check_of_jobs_names_AddSwim_if_there_is_no_member()
    {
        var services = new ServiceCollection().AddLogging();
        services.AddHealthChecks().AddSwimJobs();
        await using var provider = services.BuildServiceProvider();
        var checks = provider.GetRequiredService<HealthCheckService>();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            checks.CheckHealthAsync(Deadline.Token)
        );

        Assert.Contains("AddSwim(", error.Message);
    }

    private static ISwimCluster Cluster(IServiceProvider services) =>
        services.GetRequiredService<ISwimCluster>();

    private static ISwimMessenger Messenger(IServiceProvider services) =>
        services.GetRequiredService<ISwimMessenger>();

    private static void Prepare(ISwimBuilder swim, string end) =>
        swim.Services.Configure<HostOptions>(host =>
            host.ServicesStopConcurrently = end == "concurrent stop"
        );

    private static bool KnowsAllOf(FullService one, FullService other)
    {
        var offered = one.Cluster.GetMetadata(other.Cluster.Identity).Offer.Subscriptions.Keys.Order();
        return offered.SequenceEqual(
            one.Cluster.GetMetadata(one.Cluster.Identity).Offer.Subscriptions.Keys.Order()
        );
    }

    /// <summary>Removes a cached value, sends to all clients, and returns the id of a new key.</summary>
    private static async Task<Guid> ChangeAllAsync(FullService service)
    {
        var key = CreateKey(service);
        await service.Cache.RemoveAsync("price", Deadline.Token);
        await service.Clients.SendAsync("Receive", Deadline.Token);
        return key;
    }

    private static Guid CreateKey(FullService service) =>
        service.Keys.CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90)).KeyId;

    private sealed class UsedService(IMemberContext member) : IDisposable
    {
        public MemberPhase? PhaseAtDisposal { get; private set; }

        public void Dispose() => PhaseAtDisposal = member.View.Phase;
    }

    private sealed class Starter(Func<Task> start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => start();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
