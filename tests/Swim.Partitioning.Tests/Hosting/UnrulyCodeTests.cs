using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>Workers and jobs that block their thread, or whose exceptions and services misbehave.</summary>
[Trait("Tier", "Slow")]
public sealed class UnrulyCodeTests
{
    private readonly Script _script = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Hundreds_that_block_their_thread_all_run_and_leave_the_pool_alone(bool areJobs)
    {
        var (begun, onPool) = (0, 0);
        _script.Work = stop =>
        {
            Interlocked.Increment(ref begun);

            // A blocked pool would hold up the other tests too.
            _ = Thread.CurrentThread.IsThreadPoolThread
                ? Interlocked.Increment(ref onPool) > 0
                : stop.WaitHandle.WaitOne();
        };
        await using var host = await StartAsync(areJobs, count: 300);

        await Deadline.UntilAsync(() => begun == 300, () => $"{begun} have begun");
        Assert.Equal(0, onPool);
        Assert.Equal(
            areJobs ? "300 jobs" : "0 jobs, and 1 kind of workers",
            (await host.HealthAsync("swim-jobs")).Description
        );
    }

    [Fact]
    public async Task Each_run_that_blocks_gets_a_thread_of_its_own()
    {
        var threads = new WorkThreads();
        using var all = new Barrier(50);

        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => RunAsync())).WaitAsync(Deadline.Token);

        Assert.Equal(1, all.CurrentPhaseNumber);

        async Task RunAsync()
        {
            await threads;
            all.SignalAndWait(Deadline.Token);
        }
    }

    [Fact]
    public async Task Quick_runs_share_a_few_threads()
    {
        var threads = new WorkThreads();

        var used = await Task.WhenAll(Enumerable.Range(0, 10_000).Select(_ => RunAsync()))
            .WaitAsync(Deadline.Token);

        Assert.InRange(used.Distinct().Count(), 1, 200);

        async Task<Thread> RunAsync()
        {
            await threads;
            return Thread.CurrentThread;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_exception_without_a_readable_message_is_an_ordinary_failure(bool isJob)
    {
        var runs = 0;
        _script.Work = _ =>
        {
            Interlocked.Increment(ref runs);
            throw new MuteException();
        };
        await using var host = await StartAsync(isJob);

        await DegradedAsync(host, "MuteException, whose message cannot be read");
        await Deadline.UntilAsync(() => runs >= 2, () => "it has not run again");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_service_that_throws_at_its_disposal_does_not_hide_the_error(bool isJob)
    {
        _script.FailsToDispose = true;
        _script.Work = _ => throw new IOException("No route");
        await using var host = await StartAsync(isJob);

        await DegradedAsync(host, "No route");
        await host.Log.SaysAsync("when it was disposed");
    }

    [Theory]
    [InlineData(false, "has returned")]
    [InlineData(true, "The job job-0 failed")]
    public async Task A_failed_disposal_after_a_success_fails_only_a_job(bool isJob, string text)
    {
        _script.FailsToDispose = true;
        await using var host = await StartAsync(isJob);

        await host.Log.SaysAsync(text);
    }

    [Theory]
    [InlineData(false, "these keys get a second worker: key-0.")]
    [InlineData(true, "The job job-0 still runs, but this member stops")]
    public async Task One_that_outlasts_the_stop_of_its_host_is_named(bool isJob, string text)
    {
        var (begun, released) = (
            new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously),
            new TaskCompletionSource()
        );
        using var shutdown = new CancellationTokenSource();
        _script.Work = stop =>
        {
            begun.SetResult();
            stop.WaitHandle.WaitOne();
            _ = shutdown.CancelAsync();
            released.Task.Wait(Deadline.Token);
        };
        await using var host = Create(isJob, count: 1);

        // The member waits half of this time for the release of the lease, which cannot come.
        host.Builder.Services.Configure<SwimOptions>(options =>
            options.LeaveTimeout = TimeSpan.FromSeconds(1)
        );
        await host.StartedAsync();
        await begun.Task.WaitAsync(Deadline.Token);

        await host.StopAsync(shutdown.Token);

        await host.Log.SaysAsync(text);
        released.SetResult();
    }

    [Fact]
    public async Task A_worker_that_is_a_singleton_prevents_startup()
    {
        await using var host = Create(areJobs: false, count: 1);
        host.Builder.Services.AddSingleton<Unruly>();

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => host.StartedAsync());

        Assert.Contains("because Unruly is registered as a singleton", refusal.Message);
    }

    private static async Task DegradedAsync(TestHost host, string text)
    {
        var health = default(HealthReportEntry);
        await Deadline.UntilAsync(
            () => (health = host.HealthAsync("swim-jobs").Result).Description?.Contains(text) == true,
            () => $"The check says: {health.Description}"
        );
        Assert.Equal(HealthStatus.Degraded, health.Status);
    }

    private Task<TestHost> StartAsync(bool areJobs, int count = 1) => Create(areJobs, count).StartedAsync();

    private TestHost Create(bool areJobs, int count) =>
        TestHost.Create(swim =>
        {
            var settleTime = TimeSpan.FromSeconds(0.5);
            var numbers = Enumerable.Range(0, count).ToList();
            swim.Services.AddSingleton(_script).AddHealthChecks().AddSwimJobs();

            if (areJobs)
            {
                numbers.ForEach(number =>
                    swim.AddClusterJob<Unruly>(job =>
                        (job.Name, job.SettleTime) = ($"job-{number}", settleTime)
                    )
                );
            }
            else
            {
                swim.AddKeyedWorkers<Unruly>(
                    (_, _) => Task.FromResult(numbers.Select(number => $"key-{number}")),
                    options => options.SettleTime = settleTime
                );
            }
        });

    private sealed class Script
    {
        public Action<CancellationToken> Work { get; set; } = _ => { };
        public bool FailsToDispose { get; set; }
    }

    private sealed class MuteException : Exception
    {
        public override string Message => throw new NotSupportedException();
    }

    private sealed class Unruly(Script script) : ISwimKeyedWorker, IClusterJob, IDisposable
    {
        public Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken) =>
            RunAsync(cancellationToken);

        public Task RunAsync(CancellationToken cancellationToken)
        {
            script.Work(cancellationToken);
            return Task.CompletedTask;
        }

        public void Dispose() => ObjectDisposedException.ThrowIf(script.FailsToDispose, this);
    }
}
