using System.Net;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>The tasks and the file around the turns of a job, which the simulated tests play in virtual time.</summary>
public sealed class RunnerTests : IAsyncDisposable
{
    private readonly SwimNode _node = SwimNode.Start(new() { BindEndPoint = new(IPAddress.Loopback, 0) });
    private readonly ClusterJobOptions _options = new()
    {
        Name = "report",
        SettleTime = TimeSpan.FromMilliseconds(1),
    };

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_job_that_threw_runs_again_and_stopping_waits_for_its_end_and_keeps_the_run()
    {
        using var folder = new Folder();
        using var stop = new CancellationTokenSource();
        (_options.Schedule, _options.LastRunFile) = ("1000d", folder["report"]);
        File.WriteAllText(folder["report"], "ran 2001-01-01T00:00:00Z");
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously),
            mayEnd = new();
        var runs = 0;

        // The stop comes while the lock is released, because a run that is cancelled before it returns has not succeeded.
        _options.AcquireLock = (_, turn) => new(new JobLock(new Release(() => ReleaseAsync(turn))));
        var running = ClusterJob.RunAsync(_node, RunAsync, _options, null, stop.Token);
        await cancelled.Task.Within("the job is cancelled");
        Assert.False(running.IsCompleted);
        mayEnd.SetResult();
        await running.Within("it ends");
        var saved = new LastRunFile("report", folder["report"], NullLogger.Instance).Load().Run!;
        Assert.Equal((true, saved.Time), (saved.Time.Year > 2001, ClusterJob.LastRunOf(_node, "report")));

        Task RunAsync(CancellationToken turn)
        {
            ArgumentOutOfRangeException.ThrowIfZero(runs++);
            return Task.CompletedTask;
        }

        async Task ReleaseAsync(CancellationToken turn)
        {
            if (runs > 1)
            {
                turn.Register(cancelled.SetResult);
                await stop.CancelAsync();
                await mayEnd.Task;
            }
        }
    }

    [Theory]
    [InlineData("\n", false)]
    [InlineData("a key", true)]
    public void A_file_with_other_text_is_not_overwritten(string text, bool isKept)
    {
        using var folder = new Folder();
        File.WriteAllText(folder["report"], text);
        var file = new LastRunFile("report", folder["report"], NullLogger.Instance);
        Assert.Null(file.Load().Run);
        file.TrySave(new RunMark(DateTimeOffset.UnixEpoch, HasRun: true), null);
        Assert.Equal(isKept, File.ReadAllText(folder["report"]) == text);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_job_runs_although_its_file_cannot_be_written_and_ends_with_its_member()
    {
        (_options.Schedule, _options.LastRunFile) = ("1s", "/no/such/folder/report");
        await ClusterJob
            .RunAsync(_node, _ => _node.DisposeAsync().AsTask(), _options, null, Deadline.Token)
            .Within("it ends");
        Assert.True(_node.Snapshot.HasLeft);
    }

    private sealed class Release(Func<Task> release) : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => new(release());
    }
}
