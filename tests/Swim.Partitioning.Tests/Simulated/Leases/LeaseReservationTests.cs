namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R24.7: sides that have never met share a witness. They may be separate clusters with one name, or the sides of a partition.</summary>
public sealed class LeaseReservationTests : LeasedCluster
{
    private readonly VirtualDatabase _database;

    public LeaseReservationTests()
    {
        Cluster.Database = _database = new VirtualDatabase(Cluster);
        Options.Filter = new MemberFilter { Tags = TagsOf("live") };
    }

    [Fact]
    public void R24_7_A_younger_cluster_runs_a_job_and_workers_that_the_older_one_lacks()
    {
        var other = new VirtualJob(Cluster, new()) { Identity = JobIdentity.Named("invoices") };
        Side(2, "live", machine => machine.Job = other);
        Cluster.Within(20, () => other.Holders.Length == 1);
        var workers = new VirtualWorkers(Cluster, keys: 5);
        Side(1, "live", workers.Prepare);

        Assert.InRange(UntilRun(1, 30), 7, 11);
        Cluster.Within(5, () => workers.AreAllRunning);
        Assert.Null(Assert.Single(other.History).CancelledAt);
    }

    [Fact]
    public void R24_7_A_job_follows_its_filter_to_a_younger_cluster_and_back()
    {
        var blue = Side(2, "live");
        UntilRun(1, 20);
        var green = Side(2, "idle");
        Cluster.Run(5);

        Switch(blue, "idle");
        Switch(green, "live");
        Assert.InRange(UntilRun(2, 30), 0, 16);
        Assert.Equal([green[0]], Job.Holders);

        Switch(green, "idle");
        Switch(blue, "live");
        Assert.InRange(UntilRun(3, 30), 0, 10);
        Assert.Contains(Assert.Single(Job.Holders), blue);
        JobHistory.CheckStrictly(Job.History);
    }

    [Theory]
    [InlineData("first")]
    [InlineData("returns")]
    [InlineData("inherits")]
    public void R24_7_An_older_side_waits_while_a_younger_one_has_begun_the_job(string how)
    {
        var older = Side(2, how == "first" ? "idle" : "live");
        Cluster.Run(20);
        Switch(older, "idle");
        var younger = Side(2, "live");
        Cluster.Within(20, () => Job.Holders.SequenceEqual([younger[0]]));

        var waiting = how == "inherits" ? Start("live", older[0]) : older[0];
        Switch([waiting], "live");
        Cluster.Run(150);
        Assert.Equal([younger[0]], Job.Holders);
        Assert.Contains("ClusterName", waiting.Process.Job!.Lease.Status.Reason);

        Switch(younger, "idle");
        Cluster.Within(15, () => Job.Holders.SequenceEqual([waiting]));
        JobHistory.CheckStrictly(Job.History);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R24_7_A_holder_that_ceases_to_match_the_filter_keeps_its_reservation_until_its_run_has_ended(
        bool isOlder
    )
    {
        Job.CancelSeconds = 30;
        VirtualMachine[] both = [Start("idle"), Start("idle")];
        var (holder, waiting) = isOlder ? (both[0], both[1]) : (both[1], both[0]);
        Switch([holder], "live");
        UntilRun(1, 20);
        Switch([waiting], "live");
        Cluster.Run(20);

        Switch([holder], "idle");
        UntilRun(2, Job.CancelSeconds + 20);

        JobHistory.CheckStrictly(Job.History);
        Assert.Equal([waiting], Job.Holders);
    }

    [Fact]
    public void R24_7_A_holder_that_has_left_is_no_rival_and_waits_when_it_rejoins()
    {
        var former = Start("live");
        UntilRun(1, 20);
        former.Process.Leave();
        var younger = Start("live");
        UntilRun(2, 20);
        former.Process.Rejoin();
        Cluster.Run(150);

        Assert.Equal([younger], Job.Holders);
        Assert.Equal(2, Job.History.Count);
    }

    [Theory]
    [InlineData(-0.5)]
    [InlineData(0)]
    [InlineData(0.5)]
    public void R24_7_Of_two_sides_that_get_a_job_at_once_the_older_runs_it(double youngerLater)
    {
        var older = Side(2, "idle");
        var younger = Side(2, "idle");
        Cluster.After(1, () => Switch(older, "live"));
        Cluster.After(1 + youngerLater, () => Switch(younger, "live"));
        Cluster.Run(40);

        Assert.Equal(older[0].Number, Assert.Single(Job.History).Machine);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.3)]
    public void R24_7_Two_former_holders_that_get_the_job_back_at_once_do_not_both_claim(
        double statementSeconds
    )
    {
        var both = new[] { Start("live"), Start("idle") };
        UntilRun(1, 20);
        Switch(both[..1], "idle");
        Switch(both[1..], "live");
        UntilRun(2, 20);
        Switch(both, "idle");
        Cluster.Run(20);

        _database.LeastSeconds = statementSeconds;
        Switch(both, "live");
        Cluster.Run(30);

        Assert.Equal(3, Job.History.Count);
        Assert.Equal([both[0]], Job.Holders);
    }

    [Fact]
    public void R24_7_A_former_holder_that_waits_for_a_reservation_keeps_its_own_and_so_precedes_a_younger_side()
    {
        var oldest = Side(1, "live");
        UntilRun(1, 20);
        Switch(oldest, "idle");
        var holder = Side(1, "live");
        UntilRun(2, 20);
        Switch(oldest, "live");
        Side(1, "live");
        Cluster.Run(30);

        Switch(holder, "idle");

        UntilRun(3, 12);
        Assert.Equal(oldest, Job.Holders);
    }

    [Fact]
    public void R24_7_A_holder_that_gets_its_job_back_waits_only_for_its_statements()
    {
        var only = Side(1, "live");
        UntilRun(1, 20);
        Switch(only, "idle");
        Cluster.Run(20);
        Switch(only, "live");

        Assert.InRange(UntilRun(2, 5), 0, 0.5);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 22)]
    public void R24_7_A_waiting_older_side_does_not_delay_a_takeover_within_the_younger_side(
        bool isLost,
        int seconds
    )
    {
        var older = Side(1, "idle");
        var younger = Side(3, "live");
        UntilRun(1, 20);
        Switch(older, "live");
        Cluster.Run(20);

        if (isLost)
        {
            younger[0].Lose();
        }
        else
        {
            younger[0].Process.Stop();
        }

        Assert.InRange(UntilRun(2, 30), 0, seconds);
        Assert.Contains(Assert.Single(Job.Holders), younger);
    }

    [Fact]
    public void R24_7_A_member_that_cannot_claim_reads_on_and_gives_way_to_an_older_reservation()
    {
        var oldest = Side(1, "idle");
        var noVoter = Start("idle");
        var voter = Start("live", noVoter);
        UntilRun(1, 20);
        Switch([voter], "idle");
        var youngest = Start("live");
        UntilRun(2, 30);
        Switch([noVoter, voter], "live");
        Cluster.Run(20);
        Switch(oldest, "live");
        Cluster.Run(5);
        Switch([youngest], "idle");

        UntilRun(3, 30);
        Assert.Equal(oldest, Job.Holders);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R24_7_A_member_that_is_cut_off_does_not_hold_up_a_majority_whose_tags_change(bool areReplaced)
    {
        var first = Side(3, "live");
        UntilRun(1, 20);
        Cluster.Run(3);
        Cluster.Split(first[2]);
        Cluster.Run(30);
        VirtualMachine[] majority = [first[0], first[1], Start("live", first[0])];
        VirtualMachine[] next = areReplaced ? [Start("idle", first[0]), Start("idle", first[0])] : majority;
        Cluster.Run(20);

        Switch(majority, "idle");
        Cluster.Run(3);
        Switch(next, "live");

        Assert.InRange(UntilRun(2, 30), 0, areReplaced ? Options.SettleTime.TotalSeconds + 1 : 4);
        Assert.Contains(Assert.Single(Job.Holders), next);
    }

    [Fact]
    public void R24_7_An_older_side_takes_the_job_of_a_younger_one_that_has_lost_its_majority()
    {
        var older = Side(1, "idle");
        var younger = Side(3, "live");
        UntilRun(1, 20);
        Switch(older, "live");
        Cluster.Run(20);
        Array.ForEach(younger[..2], machine => machine.Lose());
        Cluster.Run(200);

        Assert.Equal(older, Job.Holders);
        JobHistory.CheckStrictly(Job.History);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R24_7_A_handover_does_not_wait_for_a_slow_database(bool isByTags)
    {
        var holder = Start("live");
        UntilRun(1, 20);
        _database.LeastSeconds = 0.6;
        var successor = Start("live", holder);
        Cluster.Run(1);

        if (isByTags)
        {
            Switch([holder], "idle");
        }
        else
        {
            holder.Process.Stop();
        }

        Assert.InRange(UntilRun(2, 10), 0, 0.5);
        Assert.Equal([successor], Job.Holders);
    }

    [Fact]
    public void R24_7_The_reservation_of_a_holder_covers_a_successor_whose_own_reservation_is_late()
    {
        var waiting = Start("live");
        UntilRun(1, 20);
        Switch([waiting], "idle");
        var holder = Start("live");
        var successor = Start("idle", holder);
        UntilRun(2, 30);
        Switch([waiting], "live");
        Cluster.Run(10);

        _database.Unreached.Add(successor);
        Switch([successor], "live");
        Cluster.Run(0.5);
        Switch([holder], "idle");
        Cluster.Run(2.4);
        _database.Heal();
        Cluster.Run(30);

        Assert.Equal([successor], Job.Holders);
        JobHistory.CheckStrictly(Job.History);
    }

    [Fact]
    public void R24_7_An_older_process_without_a_row_of_reservations_is_a_rival_for_every_job()
    {
        Side(1, "idle", machine => _database.WithoutReservations.Add(machine));
        var younger = Start("live");
        Cluster.Run(150);

        Assert.Empty(Job.History);
        Assert.Contains("ClusterName", younger.Process.Job!.Lease.Status.Reason);
    }

    private static Dictionary<string, string> TagsOf(string slot) => new() { ["slot"] = slot };

    private static void Switch(VirtualMachine[] side, string slot) =>
        Array.ForEach(side, machine => machine.Tag(("slot", slot)));

    /// <summary>Starts members whose seed is the first of them.</summary>
    private VirtualMachine[] Side(int size, string slot, Action<VirtualMachine>? prepare = null)
    {
        var first = Start(slot, null, prepare);
        VirtualMachine[] side =
        [
            first,
            .. Enumerable.Range(1, size - 1).Select(_ => Start(slot, first, prepare)),
        ];
        Cluster.Run(1);
        return side;
    }

    private VirtualMachine Start(
        string slot,
        VirtualMachine? seed = null,
        Action<VirtualMachine>? prepare = null
    )
    {
        var machine = Cluster.Add(Defaults with { Tags = TagsOf(slot) }, seed is null ? [] : [seed]);
        machine.Job = Job;
        prepare?.Invoke(machine);
        machine.Start();
        Cluster.Run(0.01);
        return machine;
    }
}
