using System.Text;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>Without a lease a job runs at the oldest member once the members have settled; one with a schedule once each time that it is due.</summary>
public sealed class JobTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly ClusterJobOptions _options = new() { RunOnEachSide = true };
    private readonly VirtualJob _job;

    public JobTests() => _job = new VirtualJob(_cluster, _options);

    [Fact]
    public void Younger_members_that_come_and_go_do_not_put_off_the_oldest()
    {
        var first = Form(1)[0];
        var second = _cluster.Add(null, first);

        for (var at = 1; at < 90; at += 4)
        {
            _cluster.After(at, () => second.Start());
            _cluster.After(at + 2, second.Stop);
        }

        AssertRuns(100, (1, 10));
        Assert.Equal([first], _job.Runners);
    }

    [Theory]
    [InlineData(20, "(1, 3")]
    [InlineData(500, "")]
    public void Members_whose_seed_has_no_records_yet_wait_for_the_records(int listedAt, string runs)
    {
        for (var count = 0; count < 2; count++)
        {
            _cluster.Add(Defaults with { Seeds = [SeedAddress.Parse("pods")] }).Job = _job;
            _cluster.Machines[count].Start();
        }

        _cluster.After(listedAt, () =>
            _cluster.Names["pods"] = [.. _cluster.Machines.Select(one => one.EndPoint)]
        );
        _cluster.Run(60);
        Assert.StartsWith(runs, string.Concat(_job.Runs));
        Assert.Equal(runs.Count('('), _job.Runs.Count);
    }

    [Fact]
    public void A_member_that_is_its_only_seed_waits_only_for_running_members_to_find_it()
    {
        var one = _cluster.Add(Defaults with { Seeds = [SeedAddress.Parse("pods")] });
        (_cluster.Names["pods"], one.Job) = (
            [one.EndPoint, new(System.Net.IPAddress.IPv6Loopback, 7946)],
            _job
        );
        one.Start();
        AssertRuns(20, (1, 14));
    }

    [Theory]
    [InlineData(-86_400)]
    [InlineData(86_400)]
    public void A_newcomer_with_a_wrong_clock_comes_last(int errorSeconds)
    {
        var all = Form(2);
        var late = _cluster.Add(null, all[1]);
        (late.Job, late.ClockError) = (_job, TimeSpan.FromSeconds(errorSeconds));
        _cluster.After(18, () => late.Start());
        _cluster.After(58, all[0].Stop);
        _cluster.After(98, all[1].Stop);
        AssertRuns(120, (1, 10), (2, 70), (3, 110));
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void Each_side_of_a_split_runs_it_if_it_has_enough_members_and_the_oldest_alone_afterwards(
        int minimumMembers,
        int runners
    )
    {
        _options.MinimumMembers = minimumMembers;
        var all = Form(3);
        _cluster.Run(10);
        _cluster.Split(all[0]);
        _cluster.Run(40);
        Assert.Equal(all[(2 - runners)..2], _job.Runners);
        Assert.Equal(runners == 1, all[0].Hint(SwimHintKind.JobWaits) is not null);
        _cluster.Network.Heal();
        _cluster.Run(40);
        Assert.Equal([all[0]], _job.Runners);
        Assert.Empty(all[0].Hints);
        Assert.Equal(_job.Log.Entries(6).Count, Failures());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_that_left_or_stops_runs_nothing(bool hasLeft)
    {
        var all = Form(2);
        _cluster.After(18, hasLeft ? all[0].Leave : all[0].Process.Job!.End);
        AssertRuns(60, hasLeft ? [(1, 10), (2, 30)] : [(1, 10)]);
        Assert.DoesNotContain(all[0], _job.Runners);
    }

    [Fact]
    public void A_run_that_is_slow_to_end_has_no_second_one_beside_it()
    {
        (_options.MinimumMembers, _job.CancelSeconds) = (2, 30);
        var all = Form(2);
        _cluster.After(18, all[1].Stop);
        _cluster.After(19, () => all[1].Start());
        AssertRuns(100, (1, 10), (1, 60));
    }

    [Fact]
    public void One_that_throws_runs_again_after_the_settle_time_and_one_that_is_done_in_the_next_turn()
    {
        (_job.RunSeconds, _job.Failing) = (1, [1, 2]);
        var one = Form(1)[0];
        _cluster.After(58, one.Leave);
        _cluster.After(68, () => one.Do(one.Member.Rejoin));
        _cluster.After(68, () => one.Tag(("any", "event")));
        AssertRuns(200, (1, 10), (1, 21), (1, 32), (1, 80));
        Assert.Equal(2, Failures());
    }

    [Theory]
    [InlineData(65, "(1, 60)(2, 120)")]
    [InlineData(55, "(2, 65)(2, 120)")]
    [InlineData(61, "(1, 60)(2, 71)(2, 120)")]
    public void A_successor_repeats_no_run_and_makes_up_for_one_that_was_missed_or_cut_short(
        int leavesAt,
        string runs
    )
    {
        var all = Scheduled(2);
        _job.RunSeconds = 2;
        _cluster.After(leavesAt - 2, all[0].Leave);
        _cluster.Run(130);
        Assert.Equal(runs, string.Concat(_job.Runs));
        Assert.Equal(new RunMark(Midnight.AddSeconds(120), true), all[1].LastRunFile);
    }

    [Fact]
    public void A_run_that_fails_is_tried_again_ever_later_until_one_succeeds()
    {
        Scheduled(1);
        _job.Failing = [1, 2, 3, 5];
        _cluster.Run(200);
        Assert.Equal([60, 70, 90, 120, 180, 190], _job.Runs.Select(run => run.Second));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_a_file_outlasts_the_whole_cluster(bool isDiskFull)
    {
        var one = Scheduled(1)[0];
        one.IsDiskFull = isDiskFull;
        _cluster.After(63, one.Crash);
        _cluster.After(198, () => one.Start());
        AssertRuns(230, isDiskFull ? [(1, 60)] : [(1, 60), (1, 210)]);
    }

    [Fact]
    public void A_member_that_was_paused_waits_to_hear_whether_another_ran()
    {
        var all = Scheduled(3);
        _cluster.Run(20);
        all[0].Process.Pause(50);
        AssertRuns(110, (2, 60), (1, 120));
    }

    [Theory]
    [InlineData("ran 1999-01-01T00:00:00Z")]
    [InlineData("since 2026-01-01T00:01:30Z")]
    public void A_member_says_the_last_run_again_when_less_takes_its_place(string state)
    {
        var all = Scheduled(2);
        _cluster.Run(60);
        all[1].SetState(RunMark.KeyOf("report"), Encoding.UTF8.GetBytes(state));
        AssertRuns(10, (1, 60));
        all[1].Member.Snapshot.TryGetState(RunMark.KeyOf("report"), out var said);
        Assert.StartsWith("ran 2026-01-01T00:01:00", Encoding.UTF8.GetString(said.Span));
    }

    [Theory]
    [InlineData("ran 2106-01-01T00:00:00Z")]
    [InlineData("ran 2026-01-01T00:30:00Z")]
    public void A_run_in_the_far_future_holds_nothing_up(string mark)
    {
        Scheduled(1)[0].SetState(RunMark.KeyOf("report"), Encoding.UTF8.GetBytes(mark));
        AssertRuns(70, (1, 60));
    }

    [Fact]
    public void A_clock_that_is_set_back_a_little_repeats_no_run()
    {
        var one = Scheduled(1)[0];
        _cluster.After(68, () => one.ClockError = TimeSpan.FromSeconds(-30));
        AssertRuns(160, (1, 60), (1, 150));
    }

    [Fact]
    public void The_failures_of_an_earlier_turn_put_off_no_run()
    {
        (_options.MinimumMembers, _job.Failing) = (2, [1, 2, 3]);
        var all = Scheduled(2);
        _cluster.After(90, all[1].Stop);
        _cluster.After(92, () => all[1].Start());
        AssertRuns(110, (1, 60), (1, 70), (1, 90), (1, 104));
    }

    [Fact]
    public void A_wrong_clock_that_is_gone_puts_no_newcomer_first()
    {
        var wrong = _cluster.Add();
        wrong.ClockError = TimeSpan.FromDays(1);
        var second = _cluster.Add(null, wrong.Start());
        var third = _cluster.Add(Defaults with { AloneAfter = TimeSpan.Zero }, second);
        second.Job = third.Job = _job;
        wrong.Process.Context.AddCapability(_job.Identity.TurnName);
        second.Start();
        _cluster.After(20, wrong.Stop);
        _cluster.After(40, () => third.Start());
        AssertRuns(80, (2, 30));
    }

    private int Failures() => _job.Log.Entries().Count(entry => entry.Level == LogLevel.Error);

    private VirtualMachine[] Form(int size) => _cluster.Form(size, prepare: one => one.Job = _job);

    private VirtualMachine[] Scheduled(int size)
    {
        (_options.Schedule, _job.RunSeconds) = ("* * * * *", 0);
        return Form(size);
    }

    private void AssertRuns(int seconds, params (int Machine, int Second)[] runs)
    {
        _cluster.Run(seconds);
        Assert.Equal(runs, _job.Runs);
    }
}
