namespace Swim.Partitioning.Tests.Simulated;

/// <summary>When a schedule makes a job run, and when it calls a run overdue.</summary>
public sealed class ScheduleClockTests
{
    private readonly VirtualCluster _cluster = new();

    [Theory]
    [InlineData("never")]
    [InlineData("0 0 31 2 *")]
    public void A_job_that_is_never_due_runs_only_on_request(string schedule)
    {
        var job = new VirtualJob(_cluster, new() { Name = "report", Schedule = schedule }) { RunSeconds = 1 };
        var all = _cluster.Form(3, prepare: one => one.Job = job);
        _cluster.Run(60);
        all[0].Process.Stop();
        _cluster.Run(60);
        Assert.Empty(job.History);

        var holder = Assert.Single(job.Holders).Process.Job!;
        Assert.Equal(JobOutcome.Succeeded, holder.Ask(runs: true).Run!.Outcome);
        _cluster.Run(60);

        Assert.Single(job.History);
        Assert.Equal("never", holder.Runner.Report().Schedule);
    }

    [Fact]
    public void A_short_run_is_not_overdue_after_the_clock_was_set_back()
    {
        var job = new VirtualJob(_cluster, new() { Name = "report", Schedule = "2s" }) { RunSeconds = 1.3 };
        var one = _cluster.Form(1, prepare: machine => machine.Job = job)[0];
        _cluster.Within(30, () => job.History.Count > 0);
        one.ClockError = TimeSpan.FromMinutes(10);
        _cluster.Run(5);

        one.ClockError = TimeSpan.Zero;
        job.History.Clear();
        _cluster.Run(30);

        Assert.InRange(job.History.Count, 7, 9);
        Assert.Empty(job.Log.Entries(15));
    }
}
