using System.Diagnostics.Metrics;
using Microsoft.Data.Sqlite;
using Swim.ServiceDiscovery;

namespace Swim.Features.Tests;

/// <summary>R20.16: a member is unhealthy when an exception has ended one of its parts, and its health check names that part.</summary>
public sealed class FailedPartTests
{
    private readonly InvalidOperationException _fault = new("a fault");

    [Fact]
    public async Task A_messenger_that_has_failed_is_named()
    {
        using var host = await StartAsync();

        NodeOf(host).Context.Messenger.Driver.Post(_ => throw _fault);

        var health = await FailsAsync(host, "messenger");
        Assert.Same(_fault, health.Exception!.InnerException);
    }

    [Fact]
    public async Task A_listener_that_has_failed_is_named()
    {
        using var host = await StartAsync();
        var streams = Private.Read<NodeLoop>(NodeOf(host), "_loop").Streams!;
        streams.Arrived = () => throw _fault;

        streams.Send(NodeIdentity.Unknown(host.Cluster.LocalEndPoint), [1, 2, 3], answer: null);

        await FailsAsync(host, "listener");
    }

    [Fact]
    public async Task An_extension_that_has_failed_is_logged_once_and_named_until_it_begins_again()
    {
        using var host = await StartAsync();
        var member = NodeOf(host).Context;
        var driver = member.Attach(effects => new Idle(effects), new TopicUse("swim:example"));
        var hasThrown = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        driver.Post(() => throw _fault);
        driver.Post(() => throw _fault);
        driver.Post(hasThrown.SetResult);

        await hasThrown.Task.Within("both have thrown");
        driver.Dispose();
        await FailsAsync(host, "swim:example");
        await member.FlushLogAsync().Within("the log is written");
        Assert.Single(host.Log.Ids, 88);

        using var again = member.Attach(effects => new Idle(effects), new TopicUse("swim:example"));
        Assert.Equal(HealthStatus.Healthy, (await host.HealthAsync()).Status);
    }

    [Fact]
    public async Task A_job_that_has_failed_is_named_and_of_many_only_the_first()
    {
        using var host = await StartAsync();

        foreach (var number in Enumerable.Range(10, 12))
        {
            var options = new ClusterJobOptions { Name = $"{number}" }.Checked();
            var setup = new JobSetup(
                new JobIdentity($"{number}", JobIdentity.HashOf($"{number}"), ""),
                _ => Task.CompletedTask,
                options,
                TimeProvider.System,
                new TestLog()
            );
            JobRunner.Attach(NodeOf(host).Context, setup).Post(() => throw _fault);
        }

        var named = Enumerable.Range(10, 10).Select(number => $"job {number}");
        var health = await FailsAsync(host, $"{string.Join(", ", named)} and 2 more");
        Assert.Equal(12, Assert.IsType<string[]>(health.Data["failed"]).Length);
    }

    [Fact]
    public async Task A_handler_whose_reading_has_ended_is_named()
    {
        using var host = await StartAsync(swim => swim.AddMessageHandler<Ignorer>("news"));
        var meters = host.Services.GetRequiredService<IMeterFactory>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == meters && instrument.Name == "messaging.process.duration")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, _, _, _) => throw _fault);
        listener.Start();

        await NodeOf(host).Messenger.SendAsync(host.Cluster.Identity, "news", new byte[1], Deadline.Token);

        await FailsAsync(host, "handler news");
    }

    [Fact]
    public async Task Keyed_workers_that_have_failed_are_named()
    {
        using var host = await StartAsync();
        var setup = new WorkerSetup(
            new SwimKeyedWorkerOptions { Name = "Sync" }.Checked(),
            _ => Task.FromResult(KeyList.Empty),
            (_, _) => Task.CompletedTask,
            TimeProvider.System,
            new TestLog()
        );

        WorkerRunner.Attach(NodeOf(host).Context, setup).Post(() => throw _fault);

        await FailsAsync(host, "workers Sync");
    }

    [Fact]
    public async Task Ownership_that_has_failed_is_named()
    {
        using var host = await StartAsync();
        await using var ownership = ClusterOwnership.Start(host.Cluster);

        // Handling the next event fails without this field.
        Private.Write(ownership, "_choice", null!);
        using var other = await TestHost.StartMemberAsync(host.Cluster);

        await FailsAsync(host, "ownership");
    }

    [Fact]
    public async Task Service_discovery_that_has_failed_is_named()
    {
        using var host = await StartAsync();
        using var directory = new ServiceDirectory(host.Cluster, new TestLog());

        // Handling the next event fails without this field.
        Private.Write(directory, "_follower", null!);
        using var other = await TestHost.StartMemberAsync(host.Cluster);

        await FailsAsync(host, "service discovery");
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_check_of_readiness_that_runs_no_more_is_named()
    {
        var result = new TaskCompletionSource<HealthCheckResult>();
        var runs = 0;
        using var host = await StartAsync(swim =>
            swim.AnnounceService("shop", "http://127.0.0.1:8080")
                .Services.AddHealthChecks()
                .AddAsyncCheck(
                    "cache",
                    () =>
                        Interlocked.Increment(ref runs) == 1
                            ? result.Task
                            : Task.FromResult(HealthCheckResult.Healthy()),
                    ["ready"]
                )
        );
        await Deadline.UntilAsync(() => Volatile.Read(ref runs) == 1, () => "the check runs");

        result.SetException(new UnreadableException());

        await Deadline.UntilAsync(
            () => NodeOf(host).Context.Failures.All is [{ Key: "readiness cache" }],
            () => "it is named"
        );
    }

    [Fact]
    public async Task Database_seeds_that_have_failed_are_named()
    {
        using var host = await StartAsync();
        await using var source = SqliteFactory.Instance.CreateDataSource("Data Source=:memory:");
        await using var provider = new DatabaseSeedProvider(source, new DatabaseSeedOptions());
        provider.SeedsChanged += (_, _) => throw _fault;

        provider.Start(NodeOf(host));

        await FailsAsync(host, "database seeds");
    }

    [Fact]
    public async Task A_task_that_ends_with_its_member_is_no_failure()
    {
        using var host = await StartAsync();
        var member = NodeOf(host).Context;
        member.Watch("cancelled", Task.FromCanceled(new CancellationToken(canceled: true)));
        await host.StopAsync(Deadline.Token);

        member.Watch("stopped", Task.FromException(_fault));

        Assert.Empty(member.Failures.All);
    }

    private static SwimNode NodeOf(TestHost host) => host.Services.GetSwimService("").Running!;

    private static Task<TestHost> StartAsync(Action<ISwimBuilder>? add = null) =>
        TestHost
            .Create(services =>
            {
                var swim = services.AddSwim(options => TestHost.Quicken(options));
                add?.Invoke(swim);
                services.AddHealthChecks().AddSwim();
            })
            .StartedAsync();

    private static async Task<HealthReportEntry> FailsAsync(TestHost host, string parts)
    {
        HealthReportEntry health = default;
        await Deadline.PollAsync(
            async () => (health = await host.HealthAsync()).Description == $"failed: {parts}",
            () => $"{parts} is named, and not: {health.Description}"
        );
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        return health;
    }

    private sealed class Idle(IExtensionEffects effects) : Extension(effects);

    /// <summary>
    /// An exception whose message cannot be read. An ordinary exception of a check is only a result, but this exception makes the reporting code
    /// fail.
    /// </summary>
    private sealed class UnreadableException : Exception
    {
        public override string Message => throw new NotSupportedException();
    }

    private sealed class Ignorer : IMessageHandler
    {
        public ValueTask HandleAsync(SwimMessage message, CancellationToken cancellationToken) => default;
    }
}
