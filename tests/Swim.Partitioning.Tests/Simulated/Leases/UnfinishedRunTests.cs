namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.6: a run that returns normally after its cancellation, as a loop that checks its token does.</summary>
public sealed class UnfinishedRunTests
{
    private readonly VirtualCluster _cluster = new();

    [Fact]
    public void A_run_that_returns_when_its_member_stops_is_cancelled_and_repeated()
    {
        var (job, all) = Begin(new() { Name = "report", Schedule = "1m" });

        all[0].Process.Stop();
        _cluster.Run(10);

        Assert.Equal([1, 2], job.History.Select(run => run.Occasion.Attempt));
        Assert.Single(job.History.DistinctBy(run => run.Occasion.ScheduledAt));
        Assert.Equal([JobOutcome.Cancelled, JobOutcome.Running], OutcomesAt(all[1]));
    }

    [Fact]
    public void A_run_that_returns_at_its_time_limit_has_failed_and_is_retried()
    {
        var (job, all) = Begin(
            new()
            {
                Name = "report",
                Schedule = "1m",
                TimeLimit = TimeSpan.FromSeconds(10),
            }
        );

        _cluster.Run(25);

        Assert.Equal([1, 2], job.History.Select(run => run.Occasion.Attempt));
        Assert.Equal([JobOutcome.TimedOut, JobOutcome.Running], OutcomesAt(all[1]));
    }

    [Fact]
    public void A_run_that_returns_when_a_caller_cancels_it_is_reported_as_cancelled()
    {
        var (_, all) = Begin(new() { Name = "report", Schedule = "1m" });

        Assert.Equal(JobOutcome.Cancelled, all[0].Process.Job!.CancelRun().Run!.Outcome);
    }

    private static IEnumerable<JobOutcome> OutcomesAt(VirtualMachine machine) =>
        ClusterJob.RunsIn(machine.Member.Snapshot, "report").Select(run => run.Outcome);

    private (VirtualJob Job, VirtualMachine[] All) Begin(ClusterJobOptions options)
    {
        var job = new VirtualJob(_cluster, options) { CancelFault = null };
        var all = _cluster.Form(3, prepare: one => one.Job = job);
        _cluster.Within(70, () => job.Runners is [_]);
        _cluster.Run(2);
        return (job, all);
    }
}
