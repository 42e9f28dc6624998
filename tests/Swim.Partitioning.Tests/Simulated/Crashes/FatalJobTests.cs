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
        (_fatal.Seconds, _fatal.Remaining, _fatal.RestartSeconds) = (seconds, 4, 1000);
        Start(size: 6);
        Cluster.Within(400, () => _fatal.IsOver);

        Assert.InRange(_fatal.Pauses[0], 0, 7);
        Assert.InRange(_fatal.Pauses[1], 20, 37);
        Assert.InRange(_fatal.Pauses[2], 40, 67);
        Assert.InRange(_fatal.Pauses[3], 80, 127);
        Assert.Equal(3, Job.Log.Entries(KeepsCrashing).Count);
        Assert.Contains("job report", Job.Log.Entries(KeepsCrashing)[0].Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_run_that_finishes_resets_the_count(bool reachesTimeLimit)
    {
        (Options.Schedule, Job.RunSeconds) = ("5s", reachesTimeLimit ? 1e6 : 4.5);
        (Options.TimeLimit, Options.HandOverAfterFailures) = (TimeSpan.FromSeconds(4.8), int.MaxValue);
        Form(4);

        for (var crash = 0; crash < 3; crash++)
        {
            Cluster.Within(6, () => Job.Runners is [_]);
            Job.Runners[0].Crash();
            UntilRun(Job.History.Count + 1, atMost: 7);
            Cluster.Run(26);
        }

        Assert.Empty(Job.Log.Entries(KeepsCrashing));
    }

    [Fact]
    public void A_run_without_its_lock_keeps_the_count()
    {
        CrashWithLock();
        Cluster.Run(5);

        Assert.Equal(1, Job.Holders[0].Process.Job!.Lease.Progress!.Crashes!.Count);
    }

    [Fact]
    public void The_last_instance_waits_although_no_more_have_survived_the_first_crash()
    {
        var all = Form(2);
        all[0].Crash();
        UntilRun(2, atMost: 7);
        all[0].Options = all[0].Options with { Seeds = [all[1].Seed] };
        all[0].Start();
        Cluster.Run(15);
        all[1].Crash();

        Assert.InRange(UntilRun(3, atMost: 37), 20, 37);
    }

    [Theory]
    [InlineData(false, 10)]
    [InlineData(true, 11)]
    public void A_holder_that_is_a_quorum_by_itself_gives_the_other_voter_a_second(
        bool isSilent,
        double pause
    )
    {
        var refusedAt = CrashWithLock();
        Cluster.Run(9);
        Cluster.Running.Except(Job.Holders).Single().IsUnplugged = isSilent;
        UntilRun(2, atMost: 3);

        Assert.Equal(pause, Job.History[1].BeganAt - refusedAt, tolerance: 0.2);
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

        Assert.InRange(_fatal.Pauses[2], 40, 67);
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
        (_fatal.Remaining, _fatal.RestartSeconds) = (8, 1);
        Start(size: 3, process => healthy.StartAt(process.Machine, process));
        Cluster.Within(600, () => _fatal.IsOver);
        var pauses = healthy.History.Zip(healthy.History.Skip(1), (one, next) => next.BeganAt - one.EndedAt);

        _fatal.CheckSpacing();
        Assert.Single(pauses, pause => pause > 8);
        Assert.InRange(healthy.Log.Entries(KeepsCrashing).Count, 1, 4);
    }

    /// <summary>Crashes the holder among three instances. Returns the time at which the successor's first attempt finds the job's lock still taken.</summary>
    private double CrashWithLock()
    {
        List<double> askedAt = [];
        Options.AcquireLock = (_, _) =>
        {
            askedAt.Add(Cluster.Seconds);
            return new(askedAt.Count == 2 ? null : new JobLock(new MemoryStream()));
        };
        Form(3);
        Job.Runners[0].Crash();
        Cluster.Within(7, () => askedAt.Count == 2);
        return askedAt[1];
    }

    private void CrashUntilWarning(int crashes)
    {
        (_fatal.Remaining, _fatal.RestartSeconds) = (crashes, 1000);
        Start(size: 5);
        Cluster.Within(100, () => Job.Log.Entries(KeepsCrashing).Count == crashes - 1);
    }

    private void Start(int size, Action<VirtualProcess>? attach = null)
    {
        var all = Cluster.Form(size, null, one => (one.Job, one.Attach) = (Job, attach));
        Array.ForEach(all, one =>
            one.Options = one.Options with { Seeds = [.. all.Select(seed => seed.Seed)] }
        );
    }
}
