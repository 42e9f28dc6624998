using System.Diagnostics;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>Any member can ask for a run of a job, and learns how it has ended.</summary>
public sealed class RunNowTests
{
    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_member_without_the_job_gets_a_run_and_finds_it_among_the_recent_ones()
    {
        await using var worker = await JobService.WithReportAsync();
        await using var web = await JobService.StartAsync(_ => { }, worker);
        await web.KnowsJobsOfAsync(worker);

        var record = await web.RunNowAsync();

        Assert.Equal((JobOutcome.Succeeded, worker.Cluster.Identity), (record.Outcome, record.Member));
        Assert.Equal(Assert.Single(worker.Runs), record.Run);
        Assert.True(record.Run is { IsRequested: true, ScheduledAt: null });
        Assert.Equal(record, await web.LearnsOfAsync(JobOutcome.Succeeded));
        Assert.Null(ClusterJob.LastRunOf(worker.Cluster, nameof(Report)));
    }

    [Fact]
    public async Task An_endpoint_can_return_a_run_as_JSON()
    {
        await using var service = await JobService.WithReportAsync();
        var record = await service.RunNowAsync();

        var json = JsonSerializer.Serialize(record, JsonSerializerOptions.Web);

        Assert.Contains($"\"member\":\"{service.Cluster.Identity}\"", json);
        Assert.Contains("\"outcome\":\"Succeeded\"", json);
        Assert.Equal(record, JsonSerializer.Deserialize<JobRunRecord>(json, JsonSerializerOptions.Web));
    }

    [Fact]
    public async Task Requests_at_both_members_run_at_the_holder()
    {
        await using var first = await JobService.WithReportAsync();
        await first.RunNowAsync();
        await using var second = await JobService.WithReportAsync(seed: first);

        // The second member has the job by then, so it refuses the run, and does not merely lack it.
        await first.KnowsJobsOfAsync(second);
        var record = await second.RunNowAsync();

        Assert.Equal(first.Cluster.Identity, record.Member);
        Assert.Equal((2, 0), (first.Runs.Count, second.Runs.Count));
    }

    [Fact]
    public async Task A_new_host_does_not_wait_for_the_default_settle_time()
    {
        var settleTime = new ClusterJobOptions().SettleTime;
        await using var service = await JobService.WithReportAsync(job => job.SettleTime = settleTime);
        var watch = Stopwatch.StartNew();

        var record = await service.RunNowAsync();

        TestContext.Current.TestOutputHelper?.WriteLine($"The run took {watch.Elapsed}.");
        Assert.Equal(JobOutcome.Succeeded, record.Outcome);
        Assert.InRange(watch.Elapsed, TimeSpan.Zero, settleTime * 0.8);
    }

    [Fact]
    public async Task A_host_whose_clock_stands_still_runs_its_job_on_request()
    {
        await using var service = await JobService.StartAsync(swim =>
            swim.AddClusterJob<Report>(job => job.Schedule = JobService.NotSoon)
                .Services.AddSingleton<TimeProvider>(new FakeTimeProvider())
        );

        Assert.Equal(JobOutcome.Succeeded, (await service.RunNowAsync()).Outcome);
    }

    [Fact]
    public async Task A_run_that_fails_returns_its_error_and_is_not_repeated()
    {
        await using var service = await JobService.WithReportAsync(work: _ =>
            throw new IOException("The disk is full.")
        );

        var failed = await service.RunNowAsync();
        service.Work = _ => Task.CompletedTask;
        var next = await service.RunNowAsync();

        Assert.Equal((JobOutcome.Failed, "IOException: The disk is full."), (failed.Outcome, failed.Error));
        Assert.Equal((JobOutcome.Succeeded, null), (next.Outcome, next.Error));
        Assert.Equal([failed.Run, next.Run], service.Runs);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_cancelled_wait_leaves_the_run_going()
    {
        var mayEnd = new TaskCompletionSource();
        await using var service = await JobService.WithReportAsync(work: mayEnd.Task.WaitAsync);
        using var waiting = new CancellationTokenSource();
        var asking = ClusterJob.RunNowAsync(service.Cluster, nameof(Report), waiting.Token);
        await service.LearnsOfAsync(JobOutcome.Running);

        await waiting.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asking.Within("the wait ends"));
        mayEnd.SetResult();
        await service.Log.SaysAsync("The job Report is done");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_run_whose_member_stops_is_returned_as_cancelled()
    {
        await using var worker = await JobService.WithReportAsync(work: JobService.UntilCancelledAsync);
        await using var web = await JobService.StartAsync(_ => { }, worker);
        await web.KnowsJobsOfAsync(worker);
        var asking = web.RunNowAsync();
        await worker.LearnsOfAsync(JobOutcome.Running);

        await worker.StopAsync();

        Assert.Equal(JobOutcome.Cancelled, (await asking).Outcome);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_unknown_name_is_refused_with_the_names_that_exist()
    {
        await using var service = await JobService.WithReportAsync();

        var refusal = await Assert.ThrowsAsync<ArgumentException>(() => service.RunNowAsync("Reprot"));

        Assert.Equal(
            "No member has a job named 'Reprot'. The jobs of this member are Report.",
            refusal.Message
        );
    }

    [Fact]
    public async Task A_member_without_streams_runs_its_own_job()
    {
        await using var service = await JobService.StartAsync(swim =>
            WithoutStreams(swim.AddClusterJob<Report>(job => job.Schedule = JobService.NotSoon))
        );

        Assert.Equal(JobOutcome.Succeeded, (await service.RunNowAsync()).Outcome);
        Assert.Single(service.Runs);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_job_that_runs_on_each_side_runs_at_the_oldest_member()
    {
        await using var oldest = await JobService.WithReportAsync(job => job.RunOnEachSide = true);
        await using var younger = await JobService.WithReportAsync(job => job.RunOnEachSide = true, oldest);
        await younger.KnowsJobsOfAsync(oldest);
        await younger.Log.SaysAsync("it is the turn of the oldest member");

        Assert.Equal(oldest.Cluster.Identity, (await younger.RunNowAsync()).Member);
        Assert.Empty(younger.Runs);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_job_that_can_run_nowhere_is_refused_with_the_reason()
    {
        await using var service = await JobService.WithReportAsync(job => job.MinimumMembers = 2);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            ClusterJob.RunNowAsync(service.Cluster, nameof(Report), Deadline.Token)
        );

        Assert.Contains("it needs 2 members, and this one sees 1", refusal.Message);
    }

    private static void WithoutStreams(ISwimBuilder swim) =>
        swim.Configure(options => options.Streams = false);
}
