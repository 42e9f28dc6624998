using Microsoft.FSharp.Collections;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.1, R22.2, R22.3, R22.4, R22.5, R22.7: who holds the lease of a job after each kind of fault, and how soon.</summary>
public sealed class LeaseTests
{
    private readonly VirtualCluster _cluster = new();
    private readonly ClusterJobOptions _options = new();
    private readonly VirtualJob _job;

    public LeaseTests() => _job = new VirtualJob(_cluster, _options);

    public static TheoryData<int> Sizes => [2, 3, 5, 12];

    [Theory, MemberData(nameof(Sizes))]
    [Trait("Tier", "Slow")]
    public void The_oldest_member_begins_after_the_settle_time_and_keeps_the_job(int size)
    {
        Form(size);
        _cluster.Run(300);

        Assert.Equal(1, Assert.Single(_job.History).Machine);
        Assert.InRange(_job.History[0].BeganAt, 10, 12);
    }

    [Fact]
    public void A_member_that_joins_during_the_settle_time_causes_no_hint()
    {
        var first = _cluster.Form(1, prepare: one => one.Job = _job)[0];
        _cluster.Run(5.9);
        Start(first);

        _cluster.Within(10, () => _job.Runners is [_] || first.Hint(SwimHintKind.JobWaits) is not null);
        Assert.Null(first.Hint(SwimHintKind.JobWaits));
    }

    [Fact]
    public void A_cold_start_whose_other_instances_listen_and_answer_late_causes_no_hint()
    {
        VirtualMachine[] all = [_cluster.Add(), _cluster.Add(), _cluster.Add()];
        var hints = new HashSet<SwimHintKind>();

        foreach (var one in all)
        {
            (one.Options, one.Job) = (one.Options with { Seeds = [.. all.Select(seed => seed.Seed)] }, _job);
            one.Start().Process.Pause(one == all[0] ? 0 : 15);
        }

        _cluster.Happened = () => hints.UnionWith(all[0].Hints.Select(hint => hint.Kind));
        _cluster.Within(60, () => _job.Runners is [_]);

        Assert.Empty(hints.Intersect([SwimHintKind.NotAdmitted, SwimHintKind.JobWaits]));
    }

    [Theory]
    [InlineData(25, false)]
    [InlineData(60, true)]
    public void Voters_that_answer_probes_get_half_a_minute_for_their_first_messages(
        double seconds,
        bool isReported
    )
    {
        _cluster.NeedTcp();
        var all = _cluster.Form(3, prepare: one => (one.Job, one.RejectsTcp) = (_job, true));
        var hasHint = false;
        _cluster.Happened = () => hasHint |= all[0].Hint(SwimHintKind.JobWaits) is not null;
        _cluster.Run(seconds - _cluster.Seconds);
        Assert.Empty(_job.History);

        Array.ForEach(all, one => one.RejectsTcp = false);
        _cluster.Within(60, () => _job.Runners is [_]);
        Assert.Equal(isReported, hasHint);
    }

    [Theory, MemberData(nameof(Sizes))]
    [Trait("Tier", "Slow")]
    public void At_an_orderly_stop_the_youngest_takes_over_when_the_run_has_ended(int size)
    {
        _job.CancelSeconds = 30;
        var all = Form(size);
        all[0].Process.Stop();

        Assert.InRange(UntilRun(2, 40), 30, 30.3);
        Assert.Equal([all[^1]], _job.Runners);
    }

    [Theory, MemberData(nameof(Sizes))]
    public void After_a_crash_another_takes_over_within_seconds(int size)
    {
        Form(size)[0].Crash();
        Assert.InRange(UntilRun(2, 10), 1, 5);
    }

    [Fact]
    public void The_last_survivor_of_crashes_takes_over_within_seconds()
    {
        var all = Form(5);
        Array.ForEach(all[..4], one => one.Crash());
        Assert.InRange(UntilRun(2, 10), 1, 5);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(12)]
    [Trait("Tier", "Slow")]
    public void After_a_silent_loss_another_takes_over_when_the_lease_is_surely_over(int size)
    {
        var all = Form(size);
        _cluster.Split(all[0]);

        Assert.InRange(UntilRun(2, 30), 19, 23);
        Assert.InRange(_job.History[1].BeganAt - _job.History[0].CancelledAt!.Value, 4, 7);
        _cluster.Run(10);
        Assert.Contains("cannot reach", all[0].Hint(SwimHintKind.JobWaits)!.Text);
    }

    [Theory, MemberData(nameof(Sizes))]
    [Trait("Tier", "Slow")]
    public void A_blackout_of_eight_seconds_cancels_nothing(int size)
    {
        var all = Form(size);

        for (var round = 0; round < 5; round++)
        {
            _cluster.Network.Split([.. all.Select(one => ListModule.Singleton(one.Number))]);
            _cluster.Run(8);
            _cluster.Network.Heal();
            _cluster.Run(30.3);
        }

        Assert.Null(Assert.Single(_job.History).CancelledAt);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void Of_equal_halves_that_of_the_holder_continues_and_the_other_after_MaxPartitionTime(int size)
    {
        _options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        var all = Form(size);
        all[0].Process.Stop();
        _cluster.Within(5, () => !all[0].IsRunning);
        all = [.. all[1..], Start(all[^1])];
        _cluster.Run(5);
        _cluster.Split([.. all.Except(_job.Holders).Take(size / 2)]);

        Assert.InRange(UntilRun(3, 140), 120, 126);
        Assert.Null(_job.History[1].CancelledAt);

        _cluster.Network.Heal();
        _cluster.Within(60, () => _job.Runners is [_]);
    }

    [Fact]
    public void With_an_infinite_MaxPartitionTime_a_minority_never_runs_the_job()
    {
        _options.MaxPartitionTime = Timeout.InfiniteTimeSpan;
        var all = Form(3);
        _cluster.Split(all[2]);
        _cluster.Run(600);

        Assert.Single(_job.History);
    }

    [Fact]
    public void Newcomers_in_a_minority_do_not_make_it_a_majority()
    {
        var all = Form(3);
        _cluster.Split(all[0], all[1]);
        Start(all[2]);
        Start(all[2]);
        Start(all[2]);
        _cluster.Run(110);

        Assert.Single(_job.History);
    }

    [Fact]
    public void A_member_that_restarts_alone_behind_a_partition_waits_for_its_seeds()
    {
        var all = Form(3);
        _cluster.Split(all[2]);
        all[2].Start();
        _cluster.Run(110);

        Assert.Single(_job.History);
        Assert.Contains("at the seeds", all[2].Hint(SwimHintKind.JobWaits)!.Text);
    }

    /// <summary>The holder still probes the other's address, until it has declared the old process Down.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(8)]
    [InlineData(20)]
    public void A_member_that_restarts_beside_a_holder_that_receives_nothing_waits_for_it(int restartAfter)
    {
        var all = Form(2);
        _cluster.Network.Deafen(all[0].Number, 1_000_000, []);
        _cluster.Run(restartAfter);
        all[1].Start();
        _cluster.Run(90);

        Assert.Single(_job.History);
    }

    [Fact]
    public void A_member_that_was_cut_off_through_a_deployment_is_no_quorum_of_the_old_voters()
    {
        var all = Form(3);
        _cluster.Split(all[2]);
        VirtualMachine[] fresh = [Start(all[0]), Start(all[0])];
        _cluster.Run(10);
        all[0].Process.Stop();
        _cluster.Run(5);
        all[1].Process.Stop();
        _cluster.Run(20);

        // The new processes show the third member that the old voters have ended, and cannot tell it of the new ones.
        foreach (var old in all[..2])
        {
            old.Job = null;
            old.Options = old.Options with { Seeds = [all[2].Seed] };
            old.Start();
        }

        _cluster.Split(fresh);
        _cluster.Run(70);

        JobHistory.CheckStrictly(_job.History);
        Assert.Contains(Assert.Single(_job.Runners), fresh);
        Assert.Contains("their successors", all[2].Process.Job!.Lease.Status.Reason);
    }

    [Fact]
    public void A_paused_holder_is_cancelled_when_it_resumes_and_has_a_lower_number()
    {
        var all = Form(3);
        var resumesAt = _cluster.Seconds + 40;
        all[0].Process.Pause(40);
        _cluster.Run(60);

        Assert.InRange(_job.History[0].CancelledAt!.Value - resumesAt, 0, 0.001);
        Assert.True(_job.History[0].Occasion.HolderNumber < _job.History[1].Occasion.HolderNumber);
        Assert.Equal(2, _job.History.Count);
    }

    [Fact]
    public void Time_in_which_the_machine_of_the_holder_has_slept_ends_its_lease()
    {
        var all = Form(3);
        _cluster.Split(all[0]);
        all[0].ClockError = TimeSpan.FromSeconds(30);
        _cluster.Run(1.1);

        Assert.NotNull(_job.History[0].CancelledAt);
    }

    [Fact]
    public void The_only_member_keeps_its_run_through_a_pause()
    {
        Form(1)[0].Process.Pause(300);
        _cluster.Run(400);

        Assert.Null(Assert.Single(_job.History).CancelledAt);
    }

    [Fact]
    public void A_rolling_restart_moves_the_job_once_and_leaves_it_without_a_holder_for_a_moment()
    {
        foreach (var old in Form(5))
        {
            Start(_cluster.Running[^1]);
            _cluster.Run(3);
            old.Process.Stop();
            _cluster.Run(3);
        }

        Assert.Equal([1, 6], _job.History.Select(run => run.Machine));
        Assert.InRange(_job.History[1].BeganAt - _job.History[0].EndedAt!.Value, 0, 0.1);
    }

    [Fact]
    public void A_newcomer_takes_over_at_once_from_an_only_member_that_stops_just_after_its_start()
    {
        var old = Form(1)[0];
        var newcomer = Start(old);
        _cluster.Run(0.05);
        old.Process.Stop();

        Assert.InRange(UntilRun(2, 12), 0, 2);
        Assert.Equal([newcomer], _job.Runners);
    }

    [Fact]
    public void The_job_follows_its_filter_from_one_member_to_another_and_back()
    {
        _options.Filter = new() { Tags = new Dictionary<string, string> { ["live"] = "yes" } };
        var all = _cluster.Form(2, prepare: one => one.Job = _job);

        foreach (var live in new[] { 0, 1, 0, 1 })
        {
            all[1 - live].Tag();
            all[live].Tag(("live", "yes"));
            _cluster.Run(20);
            Assert.Equal([all[live]], _job.Runners);
        }

        JobHistory.CheckStrictly(_job.History);
    }

    [Fact, Trait("Tier", "Long")]
    public void Members_that_were_too_young_to_vote_wait_when_they_are_cut_off()
    {
        var all = Form(34);
        _cluster.Run(130);
        _cluster.Split(all[^2..]);
        _cluster.Run(60);

        Assert.Single(_job.History);
    }

    [Fact]
    public void Voters_that_were_lost_long_ago_no_longer_count()
    {
        var all = Form(5);
        _cluster.Split(all[3], all[4]);
        Array.ForEach(all[3..], one => one.Crash());
        _cluster.Run(130);
        _cluster.Split(all[2]);
        _cluster.Run(60);

        Assert.Null(Assert.Single(_job.History).CancelledAt);
    }

    [Fact]
    public void Where_a_firewall_blocks_TCP_only_the_oldest_member_runs_the_job()
    {
        _options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        _cluster.NeedTcp();
        _cluster.Network.HasStreams = false;
        _cluster.Form(3, prepare: one => one.Job = _job);
        _cluster.Run(400);

        Assert.Equal(1, Assert.Single(_job.History).Machine);
    }

    [Fact]
    public void Beside_members_without_a_lease_the_job_runs_at_one_member_throughout_an_upgrade_and_back()
    {
        var old = new VirtualJob(_cluster, new() { RunOnEachSide = true });
        var all = _cluster.Form(3, prepare: one => one.Job = old).ToList();

        foreach (var job in new[] { _job, _job, _job, old, old, old })
        {
            all.Add(Start(all[^1], job));
            _cluster.Run(15);
            Assert.Single(_job.Runners);
            all[0].Process.Stop();
            all.RemoveAt(0);
        }

        _cluster.Run(15);
        var runs = _job.History.Concat(old.History).OrderBy(run => run.BeganAt).ToList();
        Assert.All(runs.Zip(runs.Skip(1)), pair => Assert.True(pair.First.EndedAt <= pair.Second.BeganAt));
        Assert.Equal(7, runs[^1].Machine);
    }

    [Fact, Trait("Tier", "Long")]
    public void In_a_large_cluster_the_calls_are_those_of_the_voters()
    {
        var all = Form(45);
        var before = all.Sum(CallsOf);
        _cluster.Run(40);

        // Each second the holder calls 30, and each of those calls the others every 20 seconds.
        Assert.InRange((all.Sum(CallsOf) - before) / 40, 30, 80);

        static long CallsOf(VirtualMachine one) =>
            one.Process.Context.Messenger.Telemetry.Counts.Read().Sum(count => count.Sent);
    }

    private VirtualMachine[] Form(int size)
    {
        var all = _cluster.Form(size, prepare: one => one.Job = _job);
        _cluster.Within(30, () => _job.Runners is [_]);
        _cluster.Run(3);
        return all;
    }

    private VirtualMachine Start(VirtualMachine seed, VirtualJob? job = null)
    {
        var machine = _cluster.Add(null, seed);
        machine.Job = job ?? _job;
        return machine.Start();
    }

    /// <summary>The seconds until the run of this number begins.</summary>
    private double UntilRun(int count, double atMost)
    {
        var began = _cluster.Seconds;
        _cluster.Within(atMost, () => _job.History.Count >= count);
        return _job.History[count - 1].BeganAt - began;
    }
}
