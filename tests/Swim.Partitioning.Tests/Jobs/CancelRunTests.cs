using System.Text.Json;

namespace Swim.Partitioning.Tests.Jobs;

/// <summary>Any member can cancel the run of a job.</summary>
public sealed class CancelRunTests
{
    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_member_without_the_job_cancels_its_run_and_then_finds_none()
    {
        await using var worker = await JobService.WithReportAsync(work: JobService.UntilCancelledAsync);
        await using var web = await JobService.StartAsync(_ => { }, worker);
        await web.KnowsJobsOfAsync(worker);
        var running = web.RunNowAsync();
        await Deadline.UntilAsync(() => !worker.Runs.IsEmpty, () => "the run begins");

        var cancelled = await CancelAsync(web);

        Assert.Equal((JobOutcome.Cancelled, worker.Cluster.Identity), (cancelled!.Outcome, cancelled.Member));
        Assert.Equal(cancelled, await running);
        Assert.Null(await CancelAsync(web));
        await Assert.ThrowsAsync<ArgumentException>(() => CancelAsync(web, "Reprot"));
    }

    [Fact]
    public void A_reply_has_the_field_by_which_the_previous_release_accepts_it() =>
        Assert.Equal(
            """{"refusal":null,"run":null,"acknowledgesCancel":true}""",
            JsonSerializer.Serialize(new RunNowReply(null, null), JobJson.Default.RunNowReply)
        );

    private static Task<JobRunRecord?> CancelAsync(JobService service, string name = nameof(Report)) =>
        ClusterJob.CancelRunAsync(service.Cluster, name, Deadline.Token);
}
