using Medallion.Threading.Postgres;
using Npgsql;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>A job runs only while it has a lock of its own. The long tests take it with the package DistributedLock.</summary>
public sealed class LockTests
{
    private const string HeldElsewhere = "InvalidOperationException: The job's own lock is held elsewhere.";
    private const string Lost =
        "InvalidOperationException: The job has lost its own lock, and was cancelled.";

    [Fact]
    public async Task A_job_that_returns_when_its_lock_is_lost_has_failed()
    {
        using var lost = new CancellationTokenSource();
        var handle = new MemoryStream();
        await using var service = await JobService.WithReportAsync(
            job => job.AcquireLock = (_, _) => ValueTask.FromResult<JobLock?>(new(handle, lost.Token)),
            work: _ => lost.CancelAsync()
        );

        var record = await service.RunNowAsync();

        Assert.Equal((JobOutcome.Failed, Lost), (record.Outcome, record.Error));
        Assert.False(handle.CanRead);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Two_clusters_share_a_lock_in_PostgreSQL_and_never_overlap()
    {
        Needs.Postgres();
        await using var server = await PostgresServer.StartAsync();
        await using var blue = await StartAsync(server, _ => Task.CompletedTask);
        await using var green = await StartAsync(server, _ => Task.CompletedTask);

        foreach (var (holder, other) in new[] { (blue, green), (green, blue) })
        {
            var mayEnd = new TaskCompletionSource();
            holder.Work = mayEnd.Task.WaitAsync;
            holder.Runs.Clear();
            other.Runs.Clear();
            var holding = holder.RunNowAsync();
            await Deadline.UntilAsync(() => !holder.Runs.IsEmpty, () => $"it has the lock. {holder.Log}");

            var refused = await other.RunNowAsync();

            Assert.Equal((JobOutcome.Failed, HeldElsewhere), (refused.Outcome, refused.Error));
            Assert.Empty(other.Runs);
            mayEnd.SetResult();
            Assert.Equal(JobOutcome.Succeeded, (await holding).Outcome);
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_run_is_cancelled_when_its_session_is_killed_and_the_next_gets_the_lock()
    {
        Needs.Postgres();
        await using var server = await PostgresServer.StartAsync();
        await using var service = await StartAsync(server, JobService.UntilCancelledAsync);
        var running = service.RunNowAsync();
        await Deadline.UntilAsync(() => !service.Runs.IsEmpty, () => $"it has the lock. {service.Log}");

        await using var database = NpgsqlDataSource.Create(server.ConnectionString);
        await using var kill = database.CreateCommand(
            "select pg_terminate_backend(pid) from pg_locks where locktype = 'advisory'"
        );
        Assert.Equal(true, await kill.ExecuteScalarAsync(Deadline.Token));

        var record = await running;
        Assert.Equal((JobOutcome.Failed, Lost), (record.Outcome, record.Error));
        service.Work = _ => Task.CompletedTask;
        Assert.Equal(JobOutcome.Succeeded, (await service.RunNowAsync()).Outcome);
    }

    private static Task<JobService> StartAsync(PostgresServer server, Func<CancellationToken, Task> work)
    {
        var locks = new PostgresDistributedSynchronizationProvider(server.ConnectionString);

        return JobService.WithReportAsync(
            job =>
                job.AcquireLock = async (run, token) =>
                {
                    var key = new PostgresAdvisoryLockKey(run.Name, allowHashing: true);
                    var handle = await locks.CreateLock(key).TryAcquireAsync(TimeSpan.Zero, token);
                    return handle is null ? null : new JobLock(handle, handle.HandleLostToken);
                },
            work: work
        );
    }
}
