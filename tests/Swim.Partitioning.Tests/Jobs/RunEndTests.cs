using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>What happens when a run of a job ends, and what is kept of it.</summary>
public sealed class RunEndTests
{
    private const int FileFailed = 10;
    private const int DoesNotEnd = 11;

    private readonly KeptLog _log = new();

    [Fact]
    public async Task A_run_that_returns_has_its_token_cancelled_at_once_and_without_a_warning()
    {
        await using var node = TestService.StartNode();
        using var stop = new CancellationTokenSource();
        var clock = new FakeTimeProvider();
        var began = new TaskCompletionSource();
        var mayReturn = new TaskCompletionSource();
        var cancelled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var options = new ClusterJobOptions { SettleTime = TimeSpan.FromMilliseconds(1) };
        var setup = new JobSetup(JobIdentity.Named("report"), RunAsync, options, clock, _log.Logger);
        var running = JobRunner.RunAsync(node.GetContext(), setup, stop.Token);
        await Deadline.UntilAsync(HasBegun, () => "the job begins");

        // The clock stands still from here on, so no timer can make the runner look.
        mayReturn.SetResult();

        await cancelled.Task.Within("what the run left running is cancelled");
        await stop.CancelAsync();
        await running.Within("the runner ends");
        Assert.DoesNotContain(DoesNotEnd, _log.Ids);

        bool HasBegun()
        {
            if (began.Task.IsCompleted)
            {
                return true;
            }

            clock.Advance(options.SettleTime);
            return false;
        }

        async Task RunAsync(CancellationToken token)
        {
            began.SetResult();
            await mayReturn.Task;
            token.Register(cancelled.SetResult);
        }
    }

    [Theory]
    [InlineData(true, JobOutcome.Cancelled)]
    [InlineData(false, JobOutcome.Succeeded)]
    public async Task Only_a_cancellation_before_the_job_returns_undoes_its_success(
        bool waitsInJob,
        JobOutcome outcome
    )
    {
        var gate = new Gate(waitsInJob);
        await using var service = await JobService.StartAsync(swim =>
            swim.AddClusterJob<GatedJob>(job => job.Schedule = "never").Services.AddSingleton(gate)
        );
        var running = service.RunNowAsync(nameof(GatedJob));
        await gate.Reached.Task.Within("the run waits");

        await ClusterJob.CancelRunAsync(service.Cluster, nameof(GatedJob), Deadline.Token);

        Assert.Equal(outcome, (await running).Outcome);
    }

    [Fact]
    public void A_file_that_cannot_be_written_is_logged_once_for_each_outage()
    {
        using var folder = new Folder();
        var file = new LastRunFile("report", folder["state/report"], _log.Logger);

        file.TrySave(RanOnDay(1), null);
        file.TrySave(RanOnDay(2), null);
        Assert.Equal([FileFailed], _log.Ids);

        Directory.CreateDirectory(folder["state"]);
        file.TrySave(RanOnDay(3), null);
        folder.Delete("state");
        file.TrySave(RanOnDay(4), null);
        Assert.Equal([FileFailed, FileFailed], _log.Ids);

        static RunMark RanOnDay(int day) => new(DateTimeOffset.UnixEpoch.AddDays(day), HasRun: true);
    }

    [Theory]
    [InlineData("ran 2026-01-01T00:00:00Z", true)]
    [InlineData("since 2026-01-01T00:00:00Z", false)]
    [InlineData("ran 0001-01-01T00:00:00Z", false)]
    public async Task Only_a_run_after_1970_is_the_last_run(string mark, bool isRun)
    {
        await using var node = TestService.StartNode();

        await node.GetContext()
            .SetStateAsync(RunMark.KeyOf("report"), Encoding.UTF8.GetBytes(mark))
            .Within("the write ends");

        Assert.Equal(isRun, ClusterJob.LastRunOf(node, "report") is not null);
    }

    [Fact]
    public async Task A_key_of_the_application_is_no_last_run()
    {
        await using var node = TestService.StartNode();

        await node.SetStateAsync("job/report", "ran 2026-01-01T00:00:00Z", Deadline.Token);

        Assert.Null(ClusterJob.LastRunOf(node, "report"));
    }

    [Fact]
    public void A_job_does_not_see_later_changes_of_its_options()
    {
        var options = new ClusterJobOptions();
        var own = options.Checked();

        options.MinimumMembers = 5;

        Assert.Equal(1, own.MinimumMembers);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_job_with_a_schedule_runs_only_at_the_members_that_its_filter_names()
    {
        var ranAt = new TaskCompletionSource<NodeIdentity>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        using var oldest = await TestService.StartAsync(builder => Add(builder.Services, "other"));
        using var named = await TestService.StartAsync(
            builder => Add(builder.Services, "chosen"),
            "",
            oldest
        );

        Assert.Equal(named.Cluster.Identity, await ranAt.Task.Within("the job runs"));

        void Add(IServiceCollection services, string name) =>
            services
                .AddSingleton(ranAt)
                .AddSwim(options => options.Name = name)
                .AddClusterJob<Report>(job =>
                {
                    job.Schedule = "1s";
                    job.SettleTime = TimeSpan.FromMilliseconds(1);
                    job.Filter = new MemberFilter { Names = ["chosen"] };
                });
    }

    private sealed class Report(ISwimCluster cluster, TaskCompletionSource<NodeIdentity> ranAt) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken)
        {
            ranAt.TrySetResult(cluster.Identity);
            return Task.CompletedTask;
        }
    }

    private sealed record Gate(bool WaitsInJob)
    {
        public TaskCompletionSource Reached { get; } = new();
    }

    /// <summary>Waits for its cancellation without throwing, either in its run or in its disposal.</summary>
    private sealed class GatedJob(Gate gate) : IClusterJob, IAsyncDisposable
    {
        private CancellationToken _stop;

        public Task RunAsync(CancellationToken cancellationToken)
        {
            _stop = cancellationToken;
            return gate.WaitsInJob ? WaitAsync() : Task.CompletedTask;
        }

        public ValueTask DisposeAsync() => new(WaitAsync());

        private async Task WaitAsync()
        {
            gate.Reached.TrySetResult();
            await Task.Delay(Timeout.Infinite, _stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
