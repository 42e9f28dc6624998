using static Swim.FaultSimulation.ScriptedFaults;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R25.1, R25.2, R25.3, R25.4, R25.5: a job whose members have StrictGuarantees. Member 0 is the holder.</summary>
public sealed class StrictLeaseTests : LeasedCluster
{
    public static MatrixTheoryData<int, string, bool> Faults =>
        new([2, 3, 5], [Partition, Firewall, ReusedAddress, NewMemberAtAddress], [false, true]);

    [Theory, MemberData(nameof(Faults))]
    [Trait("Tier", "Slow")]
    public void R25_1_No_fault_around_the_holder_gives_a_second_one(int size, string fault, bool hasWitness)
    {
        Cluster.Database = hasWitness ? new VirtualDatabase(Cluster) : null;
        Cluster.CutOff(Form(size, Strict)[0], fault);
        Cluster.Run(200);

        JobHistory.CheckStrictly(Job.History);
        Assert.Single(Job.Runners);
    }

    [Fact]
    public void R25_1_A_firewall_that_rejects_everything_for_five_seconds_cancels_nothing()
    {
        var holder = Form(3, Strict)[0];
        Cluster.CutOff(holder, Firewall);
        Cluster.Run(5);
        holder.RejectsTcp = false;
        holder.RejectsUdp = false;
        Cluster.Run(30);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(2, true)]
    public void R25_1_A_crash_costs_as_much_as_silence(int size, bool hasWitness)
    {
        Cluster.Database = hasWitness ? new VirtualDatabase(Cluster) : null;
        Form(size, Strict)[0].Crash();

        Assert.InRange(UntilRun(2, 30), 19, 24);
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    [InlineData(5, 4)]
    public void R25_2_Members_that_stop_together_hand_the_job_to_the_rest_at_once(int size, int stopping)
    {
        Array.ForEach(Form(size, Strict)[..stopping], machine => machine.Process.Stop());

        Assert.InRange(UntilRun(2, 30), 0, 3);
    }

    [Fact]
    public void R25_2_A_holder_that_leaves_during_its_run_keeps_its_vote_until_the_run_has_ended()
    {
        var all = Form(2, Strict);
        Job.CancelSeconds = 15;
        Cluster.NeedTcp();
        Cluster.Network.HasStreams = false;
        all[0].Messages.Sockets.ToList().ForEach(socket => socket.Reset(tellsOther: true));
        Cluster.Run(19);
        all[0].Leave();
        Cluster.Run(30);

        Assert.Equal(Standing.Left, all[1].Member.Snapshot.StandingOf(all[0].Identity));
        JobHistory.CheckStrictly(Job.History);
    }

    [Fact]
    public void R25_3_The_survivor_of_two_continues_when_an_operator_removes_the_process_that_it_names()
    {
        var all = Form(2, Strict);
        var crashed = all[0].Identity;
        all[0].Crash();
        all[0].Start();
        Cluster.Run(300);
        Assert.Single(Job.History);
        Assert.Contains($"swim remove \"{crashed}\"", $"{all[1].Hint(SwimHintKind.JobWaits)}");

        all[1].Remove(crashed);
        UntilRun(2, 5);
    }

    [Fact]
    public void R25_3_A_removal_that_was_refuted_does_not_hold_when_the_address_is_reused()
    {
        var all = Form(2, Strict);
        Cluster.Split(all[0]);
        Cluster.Run(15);
        all[1].Remove(all[0]);
        Cluster.Network.Heal();
        Cluster.Run(40);
        Cluster.CutOff(all[0], NewMemberAtAddress);
        Cluster.Run(60);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    [Fact]
    public void R25_4_A_new_cluster_begins_its_first_lease_with_more_than_half_of_its_seeds()
    {
        var all = AddWithAllAsSeeds(5);
        all[0].Start();
        all[1].Start();
        Cluster.Run(300);
        Assert.Empty(Job.History);
        Assert.Contains("most seeds must run", all[0].Process.Job!.Lease.Status.Reason);

        all[2].Start();
        UntilRun(1, 15);
    }

    [Fact]
    public void R25_4_Members_that_lack_their_quorum_soon_notice_that_their_seeds_name_fewer_instances()
    {
        var all = AddWithAllAsSeeds(5);
        Cluster.Names["pods"] = [.. all.Select(one => one.EndPoint)];

        foreach (var machine in all[..2])
        {
            machine.Options = machine.Options with { Seeds = [SeedAddress.Parse("pods")] };
            machine.Start();
        }

        Cluster.Run(15);
        Assert.Empty(Job.History);

        Cluster.Names["pods"] = [all[0].EndPoint, all[1].EndPoint];
        UntilRun(1, 10 + NameHistory.Memory.TotalSeconds);
    }

    [Fact]
    public void R25_4_A_minority_that_restarts_and_only_hears_the_others_begins_no_second_lease()
    {
        var all = AddWithAllAsSeeds(5);
        Array.ForEach(all, machine => machine.Start());
        UntilRun(1, 15);
        Cluster.Run(5);
        Cluster.Network.Cut([4, 5], [1, 2, 3]);
        Array.ForEach(all[3..], machine => machine.Crash());
        Array.ForEach(all[3..], machine => machine.Start());
        Cluster.Run(200);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
        Assert.False(all[3].Parts.Permit.MayFoundLease);
    }

    [Fact]
    public void R25_4_A_member_without_another_seed_begins_alone()
    {
        var only = Cluster.Add();
        Cluster.Names["instances"] = [only.EndPoint];
        only.Options = Strict with { Seeds = [SeedAddress.Parse("instances")] };
        only.Job = Job;
        only.Start();

        UntilRun(1, 12);
    }

    [Fact]
    public void R25_5_A_strict_voter_ignores_the_end_that_another_member_reports()
    {
        var all = Form(2);
        var strict = Cluster.Add(Strict, all[0]);
        strict.Job = Job;
        strict.Start();
        Cluster.Run(5);
        Cluster.CutOff(all[0], ReusedAddress);

        Assert.InRange(UntilRun(2, 30), 17, 22);
        JobHistory.CheckStrictly(Job.History);
    }

    private VirtualMachine[] AddWithAllAsSeeds(int count)
    {
        var all = Enumerable.Range(0, count).Select(_ => Cluster.Add()).ToArray();

        foreach (var machine in all)
        {
            machine.Options = Strict with
            {
                Seeds = [.. all.Select(one => one.Seed)],
                AloneAfter = TimeSpan.Zero,
            };
            machine.Job = Job;
        }

        return all;
    }
}
