namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.14: where keyed workers run, and when they start, end and move.</summary>
public sealed class WorkerTests
{
    private const string First = "tenant-0";

    private readonly VirtualCluster _cluster = new();
    private readonly VirtualWorkers _workers;

    public WorkerTests() => _workers = new VirtualWorkers(_cluster, 60);

    [Fact]
    [Trait("Tier", "Slow")]
    public void Workers_begin_once_in_equal_shares_and_use_no_states_and_no_names()
    {
        var all = _workers.Form(3);
        _cluster.Run(130);

        Assert.Equal(60, _workers.History.Count);
        Assert.All(all, one => Assert.InRange(_workers.CountAt(one), 18, 22));
        Assert.Empty(all[0].Member.Snapshot.States);
        Assert.Equal(
            ["swim:leases"],
            all[0].Member.Snapshot.GetMetadata(all[1].Identity).Offer.Subscriptions.Keys
        );
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_new_key_gets_its_worker_with_the_next_reading_and_a_removed_one_loses_it()
    {
        _workers.Options.RefreshInterval = TimeSpan.FromSeconds(1);
        var all = _workers.Form(3);
        _workers.Keys.Remove(First);
        _workers.Keys.AddRange(Enumerable.Range(0, 240).Select(number => $"device-{number}"));

        _cluster.Within(1.3, () => _workers.AreAllRunning);
        Assert.Equal(300, _workers.History.Count);
        Assert.All(all, one => Assert.InRange(_workers.CountAt(one), 75, 125));
    }

    [Fact]
    public void A_key_that_returns_waits_for_the_end_of_its_last_worker()
    {
        _workers.Options.RefreshInterval = TimeSpan.FromSeconds(1);
        _workers.CancelSeconds = _ => 5;
        _workers.Form(1);
        var before = _workers[First];
        _workers.Keys.Remove(First);
        _cluster.Run(2);
        _workers.Keys.Add(First);

        _cluster.Within(5, () => _workers[First] != before);
        Assert.Equal(before.EndedAt, _workers[First].BeganAt);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_key_that_is_added_in_a_partition_gets_one_worker()
    {
        var all = _workers.Form(5);
        _cluster.Split(all[0], all[1]);
        _workers.Keys.AddRange(Enumerable.Range(0, 100).Select(number => $"device-{number}"));
        _cluster.Run(100);

        Assert.True(_workers.AreAllRunning);
        Assert.Equal(0, _workers.CountAt(all[0]) + _workers.CountAt(all[1]));
        Assert.Contains("cannot reach", all[0].Hint(SwimHintKind.WorkerTrouble)!.Text);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_wait_for_the_leases_is_a_warning_only_after_a_minute()
    {
        var all = _workers.Form(3);
        _cluster.Split(all[0]);
        _cluster.Within(40, () => all[0].Hint(SwimHintKind.WorkerTrouble) is not null);
        _cluster.Run(59);
        Assert.DoesNotContain(all[0].Process.Log.Entries(), entry => entry.Message.Contains("A worker"));

        _cluster.Run(2);
        Assert.Single(all[0].Process.Log.Entries(TestLog.Hint), entry => entry.Message.Contains("A worker"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_survivor_runs_all_workers_after_the_longest_partition_and_says_so_once()
    {
        _workers.Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        var all = _workers.Form(3);
        _cluster.Split(all[0]);
        all[1].Crash();
        all[2].Crash();
        _cluster.Run(100);
        Assert.Empty(_workers.Running);

        _cluster.Within(60, () => _workers.AreAllRunning);
        Assert.Single(_workers.Log.Entries(47));
    }

    [Fact]
    public void A_worker_that_fails_starts_again_after_a_delay_that_doubles_and_is_reset()
    {
        _workers.Options.MaxRestartDelay = TimeSpan.FromSeconds(6);
        var member = _workers.Form(1)[0];

        foreach (var (seconds, attempt) in new[] { (1, 2), (2, 3), (4, 4), (6, 5), (6, 6) })
        {
            Assert.InRange(FailAndWait(), 0.75 * seconds, seconds);
            Assert.Equal(attempt, _workers[First].Occasion.Attempt);
        }

        Assert.Contains("IOException: No route", member.Hint(SwimHintKind.WorkerTrouble)!.Text);
        _cluster.Run(7);
        Assert.Null(member.Hint(SwimHintKind.WorkerTrouble));
        Assert.InRange(FailAndWait(), 0.75, 1);
        Assert.Equal(6, _workers.Log.Entries(43).Count);
        Assert.Equal(66, _workers.History.Count);

        double FailAndWait()
        {
            var run = _workers[First];
            run.End(new IOException("No route"));
            _cluster.Within(10, () => _workers[First] != run);
            return _workers[First].BeganAt - run.EndedAt!.Value;
        }
    }

    [Fact]
    public void A_worker_that_returns_starts_again_only_at_the_next_holder()
    {
        _workers.Form(2);
        var run = _workers[First];
        run.End(null);
        _cluster.Run(130);
        Assert.Same(run, _workers[First]);
        Assert.Equal(1, _workers.At(run.Machine).Report.Finished);

        run.Process.Stop();
        _cluster.Within(1, () => _workers.AreAllRunning);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_newcomer_gets_its_share_once_the_members_have_been_the_same_for_the_delay()
    {
        var all = _workers.Form(2);
        var third = _workers.Add(all);
        _cluster.Run(40);
        var fourth = _workers.Add(all);
        _cluster.Run(59);
        Assert.Equal(0, _workers.Moves);

        _cluster.Run(200);

        Assert.All(_cluster.Running, one => Assert.InRange(_workers.CountAt(one), 14, 16));
        Assert.Equal(_workers.CountAt(third) + _workers.CountAt(fourth), _workers.Moves);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_member_that_keeps_restarting_gets_nothing_and_does_not_keep_the_others_uneven()
    {
        _workers.Options.BalanceDelay = TimeSpan.FromSeconds(6);
        var first = _workers.Form(1)[0];
        var steady = _workers.Add(first);
        var restless = _workers.Add(first);

        for (var round = 0; round < 18; round++)
        {
            _cluster.Run(4);
            restless.Process.Stop();
            _cluster.Within(1, () => !restless.IsRunning);
            restless.Start();
        }

        Assert.InRange(_workers.CountAt(steady), 28, 32);
        Assert.DoesNotContain(_workers.History, run => run.Machine == restless);
    }

    [Fact]
    public void Workers_stay_without_a_delay_for_the_balance()
    {
        _workers.Options.BalanceDelay = Timeout.InfiniteTimeSpan;
        _workers.Add(_workers.Form(1));
        _cluster.Run(200);

        Assert.Equal(60, _workers.History.Count);
    }

    [Fact]
    public void A_worker_that_ignores_its_token_does_not_stop_the_others_of_its_group_for_a_move()
    {
        _workers.Keys.AddRange(Enumerable.Range(0, 600).Select(number => $"device-{number}"));
        var stubborn = _workers.Keys.DistinctBy(KeyList.GroupOf).ToHashSet();
        _workers.CancelSeconds = key => stubborn.Contains(key) ? 1e6 : 0;
        var first = _workers.Form(1)[0];
        _workers.Add(first);
        _cluster.Run(75);
        Assert.True(_workers.AreAllRunning);
        Assert.Contains("Pass its CancellationToken on", first.Hint(SwimHintKind.WorkerTrouble)!.Text);

        var runs = _workers.History.Count;
        _cluster.Run(130);
        Assert.Equal(runs, _workers.History.Count);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_member_that_stops_waits_for_its_workers_and_hands_them_over()
    {
        _workers.CancelSeconds = _ => 8;
        var all = _workers.Form(3);
        var share = _workers.CountAt(all[0]);
        all[0].Process.Stop();
        _cluster.Run(7.9);
        Assert.Equal(share, _workers.CountAt(all[0]));

        _cluster.Run(0.5);

        Assert.True(_workers.AreAllRunning);
        Assert.Equal(share, _workers.Moves);
        Assert.Empty(_workers.Log.Entries(44));
    }

    [Fact]
    public void Members_without_the_workers_get_none_and_hold_up_none()
    {
        var agent = _cluster.Start();
        _workers.Add(agent);
        _cluster.Within(15, () => _workers.AreAllRunning);
    }

    [Fact]
    public void Members_without_tcp_run_all_workers()
    {
        _cluster.Form(2, Defaults with { Streams = false }, _workers.Prepare);

        _cluster.Within(60, () => _workers.AreAllRunning);
    }

    [Fact]
    public void A_member_whose_tags_leave_no_room_for_its_workers_runs_none_and_says_why()
    {
        var member = _cluster.Start();
        member.Messages.Subscribe("orders");
        _cluster.Run(1);
        member.Tag(("routes", new string('x', SharedItem.MaxLength - 110)));

        _workers.Attach(member.Process);
        _cluster.Run(30);

        Assert.Empty(_workers.History);
        Assert.Contains("cannot run at this member", member.Hint(SwimHintKind.WorkerTrouble)!.Text);
    }
}
