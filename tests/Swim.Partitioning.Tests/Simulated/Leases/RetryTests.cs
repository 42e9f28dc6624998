namespace Swim.Partitioning.Tests.Simulated;

/// <summary>When a job with a lease is tried again, if it lacks its own lock or moves after each failure.</summary>
public sealed class RetryTests : LeasedCluster
{
    private const string DailyAfterOneMinute = "1 0 * * *";

    // The second of each call of AcquireLock.
    private readonly List<double> _attempts = [];

    [Theory]
    [InlineData("held elsewhere", 1)]
    [InlineData("down", 1)]
    [InlineData("lost", 1)]
    [InlineData("down", 3)]
    public void A_scheduled_run_that_lacks_its_lock_is_retried_after_each_settle_time(
        string trouble,
        int size
    )
    {
        Options.Schedule = DailyAfterOneMinute;
        UseLock(trouble, freeAt: 400);

        Start(size);
        Cluster.Within(420, () => Job.History.Count > 0);

        Assert.InRange(Job.History[0].BeganAt, 400, 411);
        Assert.InRange(_attempts.Count, 34, 55);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_failures_of_the_work_double_the_wait_after_the_lock_is_back(bool runsOnEachSide)
    {
        Options.Schedule = DailyAfterOneMinute;
        Options.RunOnEachSide = runsOnEachSide;
        Job.Failing = [1, 2];
        UseLock("down", freeAt: 200);

        Start(1);
        Cluster.Within(300, () => Job.History.Count == 3);

        Assert.Equal(20, Job.History[1].BeganAt - Job.History[0].BeganAt, 0.5);
        Assert.Equal(40, Job.History[2].BeganAt - Job.History[1].BeganAt, 0.5);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_job_that_moves_after_each_failure_is_tried_once_in_a_settle_time_at_each_member(int size)
    {
        Options.HandOverAfterFailures = 1;
        Job.FailingAt = [1, 2, 3];

        // A holder can hand the job over only when the others have granted its first renewal.
        Start(size, runSeconds: 0.5);
        Cluster.Run(100);

        Assert.InRange(Job.History.Count(run => run.BeganAt is >= 65 and < 95), 2 * size, 3 * size);
    }

    [Fact]
    public void A_scheduled_job_that_moves_after_each_failure_asks_for_its_lock_once_in_a_settle_time_at_each_member()
    {
        Options.Schedule = DailyAfterOneMinute;
        Options.HandOverAfterFailures = 1;
        UseLock("down", freeAt: 100);

        Start(3);
        Cluster.Within(120, () => Job.History.Count > 0);

        Assert.InRange(Job.History[0].BeganAt, 100, 111);
        Assert.InRange(_attempts.Count(second => second is >= 65 and < 95), 6, 9);
    }

    [Fact]
    public void A_job_that_moves_after_each_failure_begins_at_once_at_a_member_that_has_not_failed()
    {
        Options.HandOverAfterFailures = 1;
        Job.FailingAt = [1, 2];

        Start(3, runSeconds: 3);
        Cluster.Within(30, () => Job.History.Count == 3);

        Assert.Equal([1, 2, 3], Job.History.Select(run => run.Machine));
        Assert.InRange(Job.History[2].BeganAt - Job.History[1].EndedAt!.Value, 0, 1);
    }

    [Fact]
    public void R24_2_A_job_that_fails_moves_within_the_half_that_has_won_a_tie()
    {
        FailAfterTie(lostBefore: 15);

        Assert.Equal([1, 2], Job.History.Select(run => run.Machine));
        Assert.InRange(Job.History[1].BeganAt - Job.History[0].EndedAt!.Value, 0, 1);
    }

    [Fact]
    public void R22_4_A_job_that_fails_stays_at_a_holder_whose_quorum_needs_its_witness_vote()
    {
        FailAfterTie(lostBefore: 4);

        Assert.Single(Job.History.DistinctBy(run => run.Occasion.HolderNumber));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_scheduled_job_that_moves_after_each_failure_and_fails_everywhere_is_tried_ever_more_seldom()
    {
        Options.Schedule = DailyAfterOneMinute;
        Options.HandOverAfterFailures = 1;
        Job.FailingAt = [1, 2];

        Start(2);
        Cluster.Run(600);

        Assert.InRange(Job.History.Count, 6, 9);
    }

    private void Start(int size, double runSeconds = 0)
    {
        Job.RunSeconds = runSeconds;
        Cluster.Form(size, prepare: one => one.Job = Job);
    }

    /// <summary>Half of four members are lost this many seconds before the holder's run fails. Returns when the next run has begun.</summary>
    private void FailAfterTie(double lostBefore)
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        Options.HandOverAfterFailures = 1;
        Job.FailingAt = [1];
        Start(4, runSeconds: 30);
        UntilRun(1, 15);
        Cluster.Run(30 - lostBefore);
        Array.ForEach(Cluster.Running[2..], machine => machine.Lose());
        UntilRun(2, 30);
    }

    private void UseLock(string trouble, double freeAt) =>
        Options.AcquireLock = (_, _) =>
        {
            _attempts.Add(Cluster.Seconds);

            return trouble switch
            {
                _ when Cluster.Seconds >= freeAt => new(new JobLock(Stream.Null)),
                "lost" => new(new JobLock(Stream.Null, new CancellationToken(canceled: true))),
                "down" => throw new IOException("The database is down."),
                _ => new((JobLock?)null),
            };
        };
}
