using static Swim.FaultSimulation.ScriptedFaults;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R24.1, R24.2, R24.6: the rows of a witness as evidence for and against the end of a process. Member 0 is the holder.</summary>
public sealed class WitnessEndTests : LeasedCluster
{
    private readonly VirtualDatabase _database;

    public WitnessEndTests() => Cluster.Database = _database = new VirtualDatabase(Cluster);

    public static MatrixTheoryData<int, string> Forgeries =>
        new([2, 3, 5], [Firewall, ReusedAddress, NewMemberAtAddress]);

    [Theory, MemberData(nameof(Forgeries))]
    [Trait("Tier", "Slow")]
    public void R24_6_A_row_that_is_renewed_refutes_the_signs_of_an_end(int size, string fault)
    {
        Cluster.CutOff(Form(size)[0], fault);
        Cluster.Run(100);

        JobHistory.CheckStrictly(Job.History);
        Assert.Single(Job.Runners);
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(2, 0.7)]
    [InlineData(3, 1.4)]
    public void R24_6_A_row_that_stands_still_confirms_a_crash(int size, double phase)
    {
        var holder = Form(size)[0];

        // The rows are read for some seconds after the first lease has begun, which would confirm the crash sooner.
        Cluster.Run(10 + phase);
        holder.Crash();

        Assert.InRange(UntilRun(2, 30), 3, 5.5);
    }

    [Fact]
    public void R24_6_The_survivor_continues_when_all_others_crash_at_once()
    {
        foreach (var machine in Form(3)[..2])
        {
            machine.ResetsAtCrash = true;
            machine.Crash();
        }

        Assert.InRange(UntilRun(2, 30), 3, 7);
    }

    [Fact]
    public void R24_6_The_rows_are_read_only_every_ten_seconds_once_an_end_is_confirmed()
    {
        Form(3)[0].Crash();
        Cluster.Run(30);
        var before = _database.Statements;
        Cluster.Run(100);

        Assert.InRange(_database.Statements - before, 116, 122);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void R24_6_A_late_renewal_confirms_no_signs_that_earlier_renewals_have_refuted(
        bool hasReservations
    )
    {
        var holder = Form(2)[0];
        _database.WithoutReservations.UnionWith(hasReservations ? [] : [holder]);
        Cluster.CutOff(holder, ReusedAddress);
        Cluster.Run(130);
        DelayRenewals(holder, seconds: 4);
        Cluster.Run(30);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    [Theory]
    [InlineData(6, 8)]
    [InlineData(60, 20)]
    public void R22_9_A_renewal_ends_the_lease_that_was_won_by_taking_the_holder_for_ended(
        double outage,
        double refutedWithin
    )
    {
        var all = Form(2);
        Cluster.CutOff(all[0], ReusedAddress);
        Cluster.Run(130);
        DelayRenewals(all[0], seconds: 14 + outage);
        Assert.Equal(all, Job.Runners);

        Cluster.Run(refutedWithin);
        Assert.Equal([all[0]], Job.Runners);

        Cluster.Run(200);
        Assert.Equal(2, Job.History.Count);
    }

    [Fact]
    public void R22_9_A_majority_keeps_its_lease_when_an_end_is_refuted()
    {
        var all = Form(3);
        _database.Unreached.Add(all[0]);
        Cluster.CutOff(all[0], ReusedAddress);
        Cluster.Run(30);
        _database.Heal();
        Cluster.Run(60);

        Assert.Null(Job.History.Single(run => run.Process != all[0].Process).CancelledAt);
    }

    [Fact]
    public void R24_2_The_strict_survivor_of_two_continues_when_the_database_is_back()
    {
        var all = Form(2, Strict);
        _database.IsDown = true;
        Cluster.Run(15);
        all[0].Crash();
        Cluster.Run(40);
        _database.Heal();

        UntilRun(2, 10);
    }

    [Fact]
    public void R24_2_A_stop_after_a_lost_machine_needs_no_database()
    {
        var all = Form(3);
        all[2].Lose();
        Cluster.Run(20);
        _database.IsDown = true;
        Cluster.Run(20);
        all[1].Process.Stop();
        Cluster.Run(60);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    [Fact]
    public void R24_2_A_tie_that_was_decided_is_not_offered_again_after_the_database_is_restored()
    {
        var all = Form(2);
        var restore = _database.BackUp();
        Cluster.Split(all[0]);
        Cluster.Run(15);
        Cluster.Network.Heal();
        Cluster.Run(60);
        restore();
        Cluster.Run(20);
        Cluster.Split(all[0]);
        Cluster.Run(100);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    [Fact]
    public void R24_1_Reads_from_a_late_replica_make_no_member_look_gone_and_are_reported()
    {
        var all = Form(2);
        _database.StopReplica();
        Cluster.Split(all[0]);
        Cluster.Run(40);

        Assert.Empty(MemberWitness.Of(all[1].Process.Context).Rows);
        Assert.Contains("replica", all[1].Hint(SwimHintKind.WitnessFails)!.Text);

        _database.Heal();
        Cluster.Within(5, () => all[1].Hint(SwimHintKind.WitnessFails) is null);
    }

    private void DelayRenewals(VirtualMachine machine, double seconds)
    {
        _database.Unreached.Add(machine);
        Cluster.Run(seconds);
        _database.Heal();
    }
}
