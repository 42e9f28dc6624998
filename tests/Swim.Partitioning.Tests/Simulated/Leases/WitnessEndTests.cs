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
        Cluster.Run(phase);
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
    public void R24_6_The_rows_are_no_longer_read_once_an_end_is_confirmed()
    {
        Form(3)[0].Crash();
        Cluster.Run(20);
        var before = _database.Statements;
        Cluster.Run(100);

        Assert.InRange(_database.Statements - before, 98, 102);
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
}
