namespace Swim.Partitioning.Tests.Simulated;

/// <summary>What follows when a run that hangs is cancelled on request.</summary>
public sealed class CancelledRunTests : LeasedCluster
{
    private double[] ScheduledSeconds =>
        [.. Job.History.Select(run => (run.Occasion.ScheduledAt!.Value - Midnight).TotalSeconds)];

    [Theory]
    [InlineData("stays")]
    [InlineData("stops")]
    [InlineData("crashes")]
    public void A_scheduled_run_is_not_repeated_and_the_schedule_continues(string holder)
    {
        var all = HangUntil(130);

        var reply = all[0].Process.Job!.CancelRun();
        Cluster.Run(holder == "crashes" ? 3 : 0);
        Action next = holder switch
        {
            "stops" => () => all[0].Process.Stop(),
            "crashes" => all[0].Crash,
            _ => () => Assert.Null(all[0].Hint(SwimHintKind.JobOverdue)),
        };
        next();
        Until(185);

        Assert.True(reply is { Run.Outcome: JobOutcome.Cancelled });
        Assert.Equal([60, 180], ScheduledSeconds);
        Assert.False(Job.History[1].Occasion.IsCatchUp);
        Assert.False(all[1].LastRunFile!.HasRun);
    }

    [Fact]
    public void A_run_that_answers_with_another_exception_has_failed_and_is_not_retried()
    {
        Job.CancelFault = new IOException("The query was aborted.");
        var all = HangUntil(70);

        Assert.Equal(JobOutcome.Failed, all[0].Process.Job!.CancelRun().Run!.Outcome);
        Until(125);

        Assert.Equal([60, 120], ScheduledSeconds);
        Assert.Contains("00:02:00", $"{Assert.Single(Job.Log.Entries(8))}");
    }

    [Fact]
    public void A_run_that_ignores_its_token_is_reported_and_no_other_begins_beside_it()
    {
        Job.CancelSeconds = 60;
        var all = HangUntil(70);

        var reply = all[0].Process.Job!.CancelRun();

        Assert.Equal(JobOutcome.Running, reply.Run!.Outcome);
        Assert.Equal(75, Cluster.Seconds, 0.5);
        Assert.Contains("ignores its CancellationToken", all[0].Hint(SwimHintKind.JobOverdue)!.Text);
        Until(185);
        Assert.Equal([60, 180], ScheduledSeconds);
    }

    [Fact]
    public void A_run_that_ignores_its_token_is_not_repeated_after_a_crash_of_its_member()
    {
        Job.CancelSeconds = 1e6;
        var all = HangUntil(70);

        all[0].Process.Job!.CancelRun();
        all[0].Crash();
        Until(125);

        Assert.Equal([60, 120], ScheduledSeconds);
    }

    [Fact]
    public void A_job_without_a_schedule_begins_again_after_the_settle_time()
    {
        var all = Form(3);

        Assert.True(all[1].Process.Job!.CancelRun() is { Run: null, Refusal: not null });
        Assert.Equal(JobOutcome.Cancelled, all[0].Process.Job!.CancelRun().Run!.Outcome);

        Assert.Equal(Options.SettleTime.TotalSeconds, UntilRun(2, atMost: 15), 0.5);
        Assert.Equal(1, Job.History[1].Machine);
    }

    private VirtualMachine[] HangUntil(double second)
    {
        Options.Schedule = "* * * * *";
        var all = Cluster.Form(3, prepare: one => one.Job = Job);
        Until(second);
        return all;
    }

    private void Until(double second) => Cluster.Run(second - Cluster.Seconds);
}
