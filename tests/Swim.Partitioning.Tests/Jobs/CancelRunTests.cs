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
    public void A_reply_has_the_fields_of_the_wire_format_and_others_are_ignored()
    {
        var (reply, type) = (new RunNowReply("No.", null), JobJson.Default.RunNowReply);

        Assert.Equal("""{"refusal":"No.","run":null}""", JsonSerializer.Serialize(reply, type));
        Assert.Equal(
            reply,
            JsonSerializer.Deserialize("""{"refusal":"No.","run":null,"unknown":true}""", type)
        );
    }

    private static Task<JobRunRecord?> CancelAsync(JobService service, string name = nameof(Report)) =>
        ClusterJob.CancelRunAsync(service.Cluster, name, Deadline.Token);
}
