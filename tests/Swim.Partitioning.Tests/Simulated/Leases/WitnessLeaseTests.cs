namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R24.1, R24.2, R24.3 and R24.5: a job whose members have a witness.</summary>
public sealed class WitnessLeaseTests : LeasedCluster
{
    private readonly VirtualDatabase _database;

    public WitnessLeaseTests() => Cluster.Database = _database = new VirtualDatabase(Cluster);

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void R24_2_A_half_takes_over_when_the_machines_of_the_other_are_lost(int size)
    {
        var all = Form(size);
        Lose(all[..(size / 2)]);

        Assert.InRange(UntilRun(2, 30), 19, 24);
        Cluster.Run(200);
        Assert.Equal(2, Job.History.Count);
        Assert.Null(Job.History[1].CancelledAt);
        Assert.Equal(1, Job.Holders[0].Logged(77));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(16)]
    public void R24_2_The_holder_of_two_continues_when_the_other_is_lost(int leaseSeconds)
    {
        Options.LeaseTime = TimeSpan.FromSeconds(leaseSeconds);
        Lose(Form(2)[1]);
        Cluster.Run(15);

        // The witness vote is won for good.
        _database.IsDown = true;
        Cluster.Run(200);
        AssertFirstRunLasts();
    }

    [Fact]
    public void R24_2_A_scheduled_job_pauses_only_briefly_when_the_other_is_lost()
    {
        Options.Schedule = "1s";
        Job.RunSeconds = 0.01;
        Lose(Form(2)[1]);
        Cluster.Run(30);

        Assert.InRange(
            Job.History.Zip(Job.History.Skip(1), (one, next) => next.BeganAt - one.BeganAt).Max(),
            1,
            6
        );
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [Trait("Tier", "Slow")]
    public void R24_3_Only_the_holder_runs_in_a_long_partition_in_which_both_sides_reach_the_witness(int size)
    {
        Cluster.Split(Form(size)[..((size + 1) / 2)]);
        Cluster.Run(400);

        AssertFirstRunLasts();
        Assert.Contains("The witness shows", Cluster.Running[^1].Process.Job!.Lease.Status.Reason);
    }

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(0, 2, true)]
    [InlineData(0, 2, false)]
    public void R24_3_A_process_that_restarts_behind_a_partition_does_not_continue_alone(
        int restarted,
        int runs,
        bool hasReservations
    )
    {
        var all = Form(2);
        _database.WithoutReservations.UnionWith(hasReservations ? [] : [all[restarted]]);
        Cluster.Split(all[0]);
        Cluster.Run(30);
        all[restarted].Options = Defaults with { Seeds = [all[1 - restarted].Seed] };
        all[restarted].Start();
        Cluster.Run(400);

        Assert.Equal(runs, Job.History.Count);
        Assert.Equal([all[1 - restarted]], Job.Holders);
    }

    /// <summary>The new processes have no reservations, and the last has never run beside one that the waiting voter knows.</summary>
    [Fact]
    public void R24_3_A_voter_waits_although_the_lease_has_passed_twice_behind_a_partition()
    {
        var all = Form(2);
        var holder = all[0];
        Cluster.Split(all[1]);
        Cluster.Run(30);

        for (var deployment = 0; deployment < 2; deployment++)
        {
            var added = Cluster.Add(null, holder);
            added.Job = Job;
            _database.WithoutReservations.Add(added);
            added.Start();
            Cluster.Run(10);
            holder.Process.Stop();
            Cluster.Run(20);
            holder = added;
        }

        Cluster.Run(300);

        Assert.Equal([holder], Job.Holders);
        JobHistory.CheckStrictly(Job.History);
    }

    [Fact]
    public void R24_3_A_voter_waits_although_the_other_side_has_shrunk_and_the_witness_fails_briefly()
    {
        var all = Form(3);
        Cluster.Split(all[2]);
        Cluster.Run(40);
        all[1].Process.Stop();
        Cluster.Run(200);
        _database.IsDown = true;
        Cluster.Run(60);
        _database.Heal();
        Cluster.Run(200);

        AssertFirstRunLasts();
    }

    [Fact]
    public void R24_3_A_statement_that_hangs_does_not_keep_a_lost_voter_running()
    {
        Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        var all = Form(2);
        Cluster.Split(all[0]);
        Cluster.Run(40);
        _database.TimeoutSeconds = 1000;
        _database.IsDown = true;
        all[0].Crash();

        UntilRun(2, 130);
    }

    /// <summary>The founder sees no reservations, because they alone would show that the process is no rival.</summary>
    [Theory]
    [InlineData(0.001)]
    [InlineData(3)]
    public void R24_1_A_process_that_has_left_before_it_joined_is_no_rival(double leavesAfter)
    {
        var bystander = Cluster.Start(seeds: Cluster.Add());
        Cluster.Database!.WithoutReservations.Add(bystander);
        Cluster.Split(bystander);
        Cluster.Run(leavesAfter);
        bystander.Process.Leave();
        Cluster.Run(10);
        var founder = Cluster.Add();
        founder.Job = Job;
        founder.Start();

        UntilRun(1, Options.SettleTime.TotalSeconds + 5);
        Assert.True(bystander.IsRunning);
        Assert.Null(bystander.Hint(SwimHintKind.WitnessFails));
    }

    [Fact]
    public void R24_1_A_process_without_reservations_that_has_acted_alone_stays_a_rival_after_its_leave()
    {
        var former = Form(1)[0];
        _database.WithoutReservations.Add(former);
        former.Process.Leave();
        var founder = Cluster.Add();
        founder.Job = Job;
        founder.Start();
        Cluster.Run(60);

        Assert.Single(Job.History);
        Assert.Contains("The witness shows", founder.Process.Job!.Lease.Status.Reason);
    }

    [Fact]
    public void R24_1_A_witness_whose_statements_succeed_too_slowly_counts_as_failed()
    {
        var all = Form(2);
        _database.TimeoutSeconds = 30;
        _database.LeastSeconds = 1.75;
        Cluster.Run(15);
        Assert.Contains("in time", all[0].Hint(SwimHintKind.WitnessFails)!.Text);

        Lose(all[1]);
        Cluster.Run(60);
        AssertFirstRunLasts();
    }

    [Fact]
    public void R24_2_A_holder_that_loses_the_other_and_the_witness_ends_its_run_before_the_other_begins()
    {
        var all = Form(2);
        Cluster.Split(all[0]);
        _database.Unreached.Add(all[0]);
        UntilRun(2, 25);

        // The first holder finds the witness vote taken, and the winner running.
        _database.Heal();
        Cluster.Run(400);
        Assert.Equal([1, 2], Job.History.Select(run => run.Machine));
        JobHistory.CheckStrictly(Job.History);
    }

    [Fact]
    public void R24_2_A_minority_with_the_witness_takes_nothing_from_the_majority()
    {
        var all = Form(3);
        Cluster.Split(all[2]);
        _database.Unreached.UnionWith(all[..2]);
        Cluster.Run(110);

        AssertFirstRunLasts();
    }

    [Theory]
    [InlineData(0.0)]
    [InlineData(0.9)]
    public void R24_2_A_witness_vote_that_a_failover_loses_is_not_used(double replicaLag)
    {
        var all = Form(2);
        _database.VoteTaken = () =>
        {
            _database.VoteTaken = null;
            Cluster.After(replicaLag + 0.01, FailOver);
        };
        Cluster.Split(all[0]);
        UntilRun(2, 25);

        JobHistory.CheckStrictly(Job.History);

        void FailOver()
        {
            _database.FailOver(lostSeconds: 1);
            _database.Unreached.Add(all[0]);
        }
    }

    [Fact]
    public void R24_2_The_winner_restores_a_witness_vote_that_a_late_failover_has_lost()
    {
        Cluster.Split(Form(2)[0]);
        Cluster.Run(14);
        _database.FailOver(lostSeconds: 14);
        Cluster.Run(60);

        AssertFirstRunLasts();
    }

    [Theory]
    [InlineData(true, 0.002)]
    [InlineData(false, 20)]
    public void R24_2_A_holder_does_without_a_witness_that_is_down_or_slow(bool isDown, double seconds)
    {
        var all = Form(2);
        _database.IsDown = isDown;
        _database.Seconds = seconds;
        Cluster.Run(10);
        Lose(all[1]);
        Cluster.Run(200);

        AssertFirstRunLasts();
        Assert.Contains("It timed out.", all[0].Hint(SwimHintKind.WitnessFails)!.Text);
        Assert.Single(all[0].Process.Log.Entries(TestLog.Hint), entry => entry.Message.Contains("witness"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R24_1_A_witness_is_used_again_after_its_restart(bool losesRows)
    {
        var all = Form(2);
        _database.IsDown = true;
        Cluster.Run(30);
        (losesRows ? _database.DropRows : (Action?)null)?.Invoke();
        _database.Heal();
        Cluster.Run(10);
        Assert.Null(all[0].Hint(SwimHintKind.WitnessFails));
        Assert.Equal(1, all[0].Logged(78));

        Lose(all[0]);
        UntilRun(2, 24);
    }

    [Fact]
    public void R24_2_A_witness_vote_that_was_decided_is_replaced_when_the_partition_is_over()
    {
        var all = Form(2);
        Cluster.Split(all[0]);
        Cluster.Run(40);
        Cluster.Network.Heal();
        Cluster.Within(60, () => Cluster.IsWhole);
        Cluster.Run(10);
        AssertFirstRunLasts();

        Lose(all[0]);
        UntilRun(2, 24);
    }

    [Fact]
    public void R24_2_A_deployment_adds_the_witness_and_no_holder_depends_on_it_before_all_have_it()
    {
        Cluster.Database = null;
        var old = Form(2);
        Cluster.Database = _database;
        Replace(old[0]);
        var holder = Assert.Single(Job.Holders);
        Assert.True(MemberWitness.IsUsedBy(holder.Member.Snapshot.GetMetadata(holder.Identity)));
        Assert.Equal(holder.Identity, TiebreakerAt(holder, old[1]));

        Replace(old[1]);
        var runs = Job.History.Count;
        Lose(Assert.Single(Job.Holders));
        UntilRun(runs + 1, 24);
        JobHistory.CheckStrictly(Job.History);

        void Replace(VirtualMachine machine)
        {
            var added = Cluster.Add(null, Cluster.Running);
            added.Job = Job;
            added.Start();
            Cluster.Run(10);
            machine.Process.Stop();
            Cluster.Run(10);
        }
    }

    [Fact]
    public void R24_5_A_holder_that_loses_the_other_and_the_witness_at_once_waits_for_the_witness()
    {
        Lose(Form(2)[1]);
        _database.IsDown = true;
        Cluster.Run(60);
        Assert.Empty(Job.Holders);

        _database.Heal();
        UntilRun(2, 8);
    }

    [Fact]
    public void R24_1_An_idle_member_sends_one_statement_every_two_seconds()
    {
        Form(3);
        var before = _database.Statements;
        Cluster.Run(100);

        Assert.InRange(_database.Statements - before, 147, 153);
    }

    /// <summary>The tiebreaker of a voter's electorate; null if a witness vote decides a tie instead.</summary>
    private NodeIdentity? TiebreakerAt(VirtualMachine voter, VirtualMachine asker) =>
        Ask(asker, voter, PollOf())!.News.Electorate!.Value.Voters is { WitnessVote: null } voters
            ? voters.Tiebreaker?.Value
            : null;

    private void Lose(params VirtualMachine[] machines)
    {
        Cluster.Split(machines);
        Array.ForEach(machines, machine => machine.Crash());
    }

    private void AssertFirstRunLasts() => Assert.Null(Assert.Single(Job.History).CancelledAt);
}
