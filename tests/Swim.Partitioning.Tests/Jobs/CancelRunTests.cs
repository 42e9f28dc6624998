using System.Text;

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
    public async Task A_member_of_an_earlier_release_begins_no_run_and_is_named_in_the_error()
    {
        await using var earlier = await JobService.StartAsync(_ => { });
        var requests = new List<string>();
        using var calls = earlier
            .Cluster.GetContext()
            .Attach(effects => new EarlierRelease(effects, requests), new TopicUse(MemberJobs.CallName));
        await using var web = await JobService.StartAsync(_ => { }, earlier);
        await web.KnowsJobsOfAsync(earlier);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => CancelAsync(web));

        Assert.Contains($"{earlier.Cluster.LocalEndPoint}, whose release cannot cancel", refusal.Message);
        Assert.Contains("\"runs\":false", Assert.Single(requests));
    }

    private static Task<JobRunRecord?> CancelAsync(JobService service, string name = nameof(Report)) =>
        ClusterJob.CancelRunAsync(service.Cluster, name, Deadline.Token);

    /// <summary>Answers as the holder of a job does in release 0.1.0-alpha.0.698.</summary>
    private sealed class EarlierRelease(IExtensionEffects effects, List<string> requests) : Extension(effects)
    {
        public override void Received(SwimMessage message)
        {
            if (message.Kind == SwimMessageKind.Call)
            {
                requests.Add(Encoding.UTF8.GetString(message.Payload.Span));
                message.Reply("""{"refusal":null,"run":null}""");
            }
        }
    }
}
