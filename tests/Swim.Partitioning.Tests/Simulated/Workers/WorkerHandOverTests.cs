namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.15: workers that keep failing at one member move to another.</summary>
public sealed class WorkerHandOverTests
{
    private const int HandsOver = 54;

    private readonly VirtualCluster _cluster = new();
    private readonly VirtualWorkers _workers;
    private Func<WorkerRun, bool> _fails = _ => false;

    public WorkerHandOverTests()
    {
        _workers = new VirtualWorkers(_cluster, 60);
        _workers.Options.HandOverAfterFailures = 3;
        FailWorkers();
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Workers_that_fail_stay_by_default()
    {
        _workers.Options.HandOverAfterFailures = new SwimKeyedWorkerOptions().HandOverAfterFailures;
        var broken = _workers.Form(3)[0];

        _fails = run => run.Machine == broken;
        _cluster.Run(40);

        Assert.Equal(0, _workers.Moves);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_worker_moves_after_that_many_failures_in_a_row_and_its_member_keeps_the_others()
    {
        var all = _workers.Form(3);
        var broken = _workers["tenant-7"].Machine;

        _fails = run => run.Machine == broken && run.Occasion.Key == "tenant-7";
        _cluster.Within(10, () => _workers["tenant-7"].Machine != broken && _workers.AreAllRunning);

        Assert.Equal([1, 2, 3, 1], RunsOf("tenant-7").Select(run => run.Occasion.Attempt));
        Assert.InRange(_workers.Moves, 1, 3);
        Assert.Contains(
            "tenant-7 has failed 3 times",
            Assert.Single(_workers.Log.Entries(HandsOver)).Message
        );

        // The broken member still takes the workers of a member that stops.
        var before = _workers.CountAt(broken);
        all.Except([broken, _workers["tenant-7"].Machine]).Single().Process.Stop();
        _cluster.Within(8, () => _workers.CountAt(broken) > before + 5);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_member_at_which_all_workers_fail_gets_none_for_a_while_and_its_share_when_it_is_mended()
    {
        var broken = BreakOneOf(3);
        var runs = _workers.History.Count(run => run.Machine == broken);

        _cluster.Run(270);
        Assert.Equal(runs, _workers.History.Count(run => run.Machine == broken));
        Assert.Single(_workers.Log.Entries(HandsOver));

        _fails = _ => false;
        _cluster.Within(120, () => _workers.CountAt(broken) >= 17 && _workers.AreAllRunning);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public void A_member_that_stays_broken_is_tried_ever_more_rarely()
    {
        var broken = BreakOneOf(2);

        // The backoffs of the broken member last 5, 10 and 20 minutes.
        _cluster.Run(25 * 60);

        Assert.Equal(3, _workers.Log.Entries(HandsOver).Count);
        Assert.True(_workers.AreAllRunning);
        Assert.Equal(0, _workers.CountAt(broken));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_worker_that_fails_everywhere_is_tried_once_at_each_member()
    {
        _workers.Form(3);

        _fails = run => run.Occasion.Key == "tenant-7";
        _cluster.Run(12 * 60);

        var holders = RunsOf("tenant-7").DistinctBy(run => run.Occasion.HolderNumber);
        Assert.Equal([1, 2, 3], holders.Select(run => run.Machine.Number).Order());
    }

    [Fact]
    [Trait("Tier", "Long")]
    public void Workers_that_all_fail_everywhere_come_to_rest_and_are_spread_again_when_they_work()
    {
        var all = _workers.Form(3);

        _fails = _ => true;
        _cluster.Run(3600);
        var moves = _workers.Moves;
        _cluster.Run(3600);
        Assert.Equal(moves, _workers.Moves);
        Assert.InRange(moves, 1, 2 * 60);

        _fails = _ => false;
        _cluster.Within(300, () => _workers.AreAllRunning && all.All(one => _workers.CountAt(one) >= 17));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Workers_that_fail_at_the_only_member_move_when_another_joins()
    {
        _workers.Options.BalanceDelay = Timeout.InfiniteTimeSpan;
        var broken = _workers.Form(1)[0];
        _fails = run => run.Machine == broken;
        _cluster.Run(20);

        var second = _workers.Add(broken);

        _cluster.Within(20, () => _workers.CountAt(second) == 60);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Slow")]
    public void A_member_that_stands_back_takes_the_workers_if_no_other_is_left(bool crashes)
    {
        var broken = BreakOneOf(2);
        var other = _workers["tenant-7"].Machine;
        _fails = _ => false;

        if (crashes)
        {
            other.Crash();
        }
        else
        {
            other.Process.Stop();
        }

        _cluster.Within(10, () => _workers.CountAt(broken) == 60);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void The_workers_of_a_member_that_is_lost_pass_over_one_that_stands_back()
    {
        var broken = BreakOneOf(3);
        var runs = _workers.History.Count(run => run.Machine == broken);

        _workers["tenant-7"].Machine.Crash();

        _cluster.Within(30, () => _workers.AreAllRunning);
        Assert.Equal(runs, _workers.History.Count(run => run.Machine == broken));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_member_that_gave_workers_up_can_get_them_back_after_they_have_run_well()
    {
        _workers.Options.BalanceDelay = Timeout.InfiniteTimeSpan;
        var first = BreakOneOf(2);
        _fails = run => run.Machine != first && run.Occasion.Attempt == 1;
        _cluster.Run(1);
        _fails = _ => false;
        _cluster.Run(310);

        _fails = run => run.Machine != first;

        _cluster.Within(15, () => _workers.CountAt(first) == 60);
    }

    [Fact]
    public void Fewer_than_one_failure_is_refused() =>
        Assert.Throws<ArgumentException>(
            "HandOverAfterFailures",
            new SwimKeyedWorkerOptions { HandOverAfterFailures = 0 }.Checked
        );

    private IEnumerable<WorkerRun> RunsOf(string key) =>
        _workers.History.Where(run => run.Occasion.Key == key);

    /// <summary>Has all workers fail at the oldest member, and waits until they run at the others.</summary>
    private VirtualMachine BreakOneOf(int size)
    {
        var broken = _workers.Form(size)[0];
        _fails = run => run.Machine == broken;
        _cluster.Within(10, () => _workers.AreAllRunning && _workers.CountAt(broken) == 0);
        return broken;
    }

    private void FailWorkers()
    {
        foreach (var run in _workers.Running.Where(_fails))
        {
            run.End(new InvalidOperationException("The secret is missing."));
        }

        _cluster.After(0.25, FailWorkers);
    }
}
