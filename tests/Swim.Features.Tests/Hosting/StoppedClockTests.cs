namespace Swim.Features.Tests;

/// <summary>A test host warns of a fake clock that stands still, but only if something in the host waits for that clock.</summary>
public sealed class StoppedClockTests
{
    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData("job")]
    [InlineData("leader")]
    [InlineData("workers")]
    [InlineData("seed")]
    public async Task A_host_that_waits_for_time_warns_once(string what)
    {
        await using var host = await StartAsync(swim => Add(swim, what), options => AddSeed(options, what));

        Assert.Equal(1, await CountWarningsAsync(host));
    }

    [Fact]
    public async Task A_host_without_a_job_and_without_a_peer_does_not_warn()
    {
        await using var host = await StartAsync(_ => { });

        Assert.Equal(0, await CountWarningsAsync(host));
    }

    [Fact]
    public async Task A_host_does_not_warn_if_the_check_is_acknowledged()
    {
        await using var host = await StartAsync(
            swim => Add(swim, "job"),
            options => options.AcknowledgedChecks.Add("doubtful-setting")
        );

        Assert.Equal(0, await CountWarningsAsync(host));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public async Task A_job_that_begins_later_causes_the_warning_unless_the_clock_has_moved(
        int seconds,
        int warnings
    )
    {
        await using var host = await StartAsync(_ => { });
        _clock.Advance(TimeSpan.FromSeconds(seconds));

        var running = ClusterJob.RunAsync(host.Cluster, _ => Task.CompletedTask, null, null, Deadline.Token);

        Assert.Equal(warnings, await CountWarningsAsync(host));
        await running.Within("the job ends with its member");
    }

    private static void Add(ISwimBuilder swim, string what) =>
        _ = what switch
        {
            "job" => swim.AddClusterJob<Work>(),
            "leader" => swim.AddClusterLeader("leader"),
            "workers" => swim.AddKeyedWorkers<Work>((_, _) => Task.FromResult<IEnumerable<string>>(["a"])),
            _ => swim,
        };

    private static void AddSeed(SwimOptions options, string what)
    {
        if (what == "seed")
        {
            options.ConfigureNode = node => node with { SeedProviders = [new NoSeeds()] };
        }
    }

    /// <summary>Ends the host, so that its log gets no further entries, and counts the warnings about the clock.</summary>
    private static async Task<int> CountWarningsAsync(TestHost host)
    {
        await host.EndAsync(stops: true);
        return host.Log.GetSnapshot().Count(entry => entry.Message == TestMember.ClockAdvice);
    }

    private Task<TestHost> StartAsync(Action<ISwimBuilder> add, Action<SwimOptions>? configure = null) =>
        TestHost
            .Create(services =>
                add(services.AddSingleton<TimeProvider>(_clock).IsolateSwim(new(), configure).AddSwim())
            )
            .StartedAsync();

    private sealed class NoSeeds : ISeedProvider
    {
        public event EventHandler? SeedsChanged
        {
            add { }
            remove { }
        }

        public ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken) =>
            new([]);
    }

    private sealed class Work : IClusterJob, ISwimKeyedWorker
    {
        public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken) =>
            Task.CompletedTask;
    }
}
