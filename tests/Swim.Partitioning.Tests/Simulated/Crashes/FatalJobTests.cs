namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.16: jobs and leaders that kill their process.</summary>
public sealed class FatalJobTests : LeasedCluster
{
    private const int KeepsCrashing = 55;

    private readonly FatalWork _fatal;

    public FatalJobTests() => Job.Fatal = _fatal = new FatalWork(Cluster, machine => machine.Start());

    [Theory]
    [InlineData(null, 0)]
    [InlineData(null, 1)]
    [InlineData("5s", 0)]
    [InlineData("1m", 1)]
    public void The_first_repetition_is_quick_and_then_the_wait_doubles(string? schedule, double seconds)
    {
        Options.Schedule = schedule;
        (_fatal.Seconds, _fatal.Remaining) = (seconds, 4);
        Start();
        Cluster.Within(400, () => _fatal.IsOver);

        _fatal.CheckSpacing();
        Assert.InRange(_fatal.Pauses[0], 0, 7);
        Assert.InRange(_fatal.Pauses[3], 80, 127);
        Assert.Equal(3, Job.Log.Entries(KeepsCrashing).Count);
        Assert.Contains("job report", Job.Log.Entries(KeepsCrashing)[0].Message);
    }

    [Theory]
    [InlineData(null, 1e6, 62)]
    [InlineData("5s", 4.5, 26)]
    public void A_long_run_or_a_success_resets_the_count(string? schedule, double runSeconds, double pause)
    {
        (Options.Schedule, Job.RunSeconds) = (schedule, runSeconds);
        Form(4);

        for (var crash = 0; crash < 3; crash++)
        {
            Cluster.Within(5, () => Job.Runners is [_]);
            Job.Runners[0].Crash();
            UntilRun(Job.History.Count + 1, atMost: 7);
            Cluster.Run(pause);
        }
    }

    [Theory]
    [InlineData(false, 10)]
    [InlineData(true, 11)]
    public void A_holder_that_is_a_quorum_by_itself_gives_the_other_voter_a_second(
        bool isSilent,
        double pause
    )
    {
        Form(3);
        (Job.RunSeconds, Job.Failing) = (5, [2]);
        Job.Runners[0].Crash();
        UntilRun(2, atMost: 7);
        Cluster.Run(14);
        Cluster.Running.Except(Job.Holders).Single().IsUnplugged = isSilent;
        UntilRun(3, atMost: 3);

        Assert.Equal(pause, Job.History[2].BeganAt - Job.History[1].EndedAt!.Value, tolerance: 0.2);
    }

    [Fact]
    public void A_graceful_stop_never_counts()
    {
        Form(4);

        for (var stop = 0; stop < 3; stop++)
        {
            Job.Runners[0].Process.Stop(0);
            UntilRun(stop + 2, atMost: 2);
            Cluster.Run(3);
        }

        Assert.Equal(0, Job.Runners[0].Process.Job!.Lease.Progress!.Crashes!.Count);
    }

    [Fact]
    public void The_wait_for_a_lost_machine_counts_towards_the_wait()
    {
        Form(5);
        Job.Runners[0].IsUnplugged = true;
        UntilRun(2, atMost: 23);
        Job.Runners[0].IsUnplugged = true;

        UntilRun(3, atMost: 33);
    }

    [Fact]
    public void A_handover_neither_ends_the_wait_nor_begins_it_anew()
    {
        CrashUntilWarning(3);
        Cluster.Run(30);
        Job.Holders[0].Process.Stop(0);
        Cluster.Within(32, () => _fatal.IsOver);

        _fatal.CheckSpacing();
    }

    [Fact]
    public void A_requested_run_does_not_wait()
    {
        CrashUntilWarning(2);
        Job.RunSeconds = 1;

        Assert.Equal(JobOutcome.Succeeded, Job.Holders[0].Process.Job!.Ask(runs: true).Run!.Outcome);
    }

    [Fact]
    public void A_healthy_job_at_the_same_members_waits_only_once()
    {
        var healthy = new VirtualJob(Cluster, new() { Name = "relay" })
        {
            Identity = JobIdentity.Named("relay"),
        };
        Options.Schedule = "1m";
        _fatal.Remaining = 5;
        Start(process => healthy.StartAt(process.Machine, process));
        Cluster.Within(600, () => _fatal.IsOver);

        _fatal.CheckSpacing();
        Assert.Single(healthy.Log.Entries(KeepsCrashing));
    }

    private void CrashUntilWarning(int crashes)
    {
        _fatal.Remaining = crashes;
        Start();
        Cluster.Within(100, () => Job.Log.Entries(KeepsCrashing).Count == crashes - 1);
    }

    private void Start(Action<VirtualProcess>? attach = null)
    {
        var all = Cluster.Form(3, null, one => (one.Job, one.Attach) = (Job, attach));
        Array.ForEach(
            all,
            one => one.Options = one.Options with { Seeds = [.. all.Select(seed => seed.Seed)] }
        );
    }
}
