using static Swim.FaultSimulation.ScriptedFaults;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.5, R22.8, R24.3, R25.4: a member accounts for the processes that it cannot ask before it begins a lease.</summary>
public sealed class FoundingTests : LeasedCluster
{
    private const string SeedName = "instances";

    private static readonly SwimNodeOptions Mail = Defaults with
    {
        Tags = new Dictionary<string, string> { ["instance-of"] = "mail" },
    };

    [Theory]
    [InlineData(false, 5, 2, 0.5, 3)]
    [InlineData(false, 5, 2, 20, 3)]
    [InlineData(false, 4, 2, 20, 1)]
    [InlineData(true, 5, 2, 200, 3)]
    [Trait("Tier", "Slow")]
    public void R22_5_A_job_that_is_added_during_a_partition_begins_on_the_side_with_most_instances_or_the_oldest(
        bool isStrict,
        int size,
        int firstSide,
        double addedAfter,
        int holder
    )
    {
        var all = Cluster.Form(size, isStrict ? Strict : Defaults);
        Cluster.Run(10);
        Cluster.Split(all[..firstSide]);
        Cluster.Run(addedAfter);
        AddJob(all);
        Cluster.Run(90);
        Assert.Single(Job.History);
        Cluster.Network.Heal();
        Cluster.Run(40);

        Assert.Equal(holder, Assert.Single(Job.History).Machine);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void R22_5_A_member_that_has_never_answered_a_probe_causes_no_wait_if_it_has_ended(
        bool isMachineLost,
        bool hasWitness
    )
    {
        Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        Cluster.Database = hasWitness ? new VirtualDatabase(Cluster) : null;
        var survivor = Cluster.Add();
        var other = Cluster.Add(seeds: survivor);

        foreach (var machine in Cluster.Machines)
        {
            machine.Job = Job;
            machine.Start();
        }

        Cluster.Run(0.3);
        Assert.False(survivor.Process.Context.View.HasAnsweredProbe);

        if (isMachineLost)
        {
            other.Lose();
        }
        else
        {
            other.Crash();
        }

        Assert.InRange(UntilRun(1, 150), isMachineLost ? 120 : 0, isMachineLost ? 150 : 20);
    }

    [Fact]
    public void R22_5_A_minority_begins_no_lease_before_membership_has_declared_the_others_down()
    {
        var config = SwimConfig.Lan() with { SuspectToDownAfter = TimeSpan.FromMinutes(1) };
        var all = Cluster.Form(5, Defaults with { Config = config });
        Cluster.Split(all[..2]);
        AddJob(all[..2]);
        Cluster.Run(30);

        Assert.Empty(Job.History);
    }

    [Fact]
    public void R22_5_A_new_job_begins_as_usual_after_the_older_of_two_instances_has_crashed()
    {
        var all = Cluster.Form(2);
        all[0].Crash();
        Cluster.Run(20);
        AddJob(all[1]);

        Assert.InRange(UntilRun(1, 30), 9, 11);
    }

    [Theory]
    [InlineData(0, true, 9, 20)]
    [InlineData(1, true, 9, 20)]
    [InlineData(0, false, 120, 125)]
    public void R22_5_A_job_that_is_added_just_after_a_crash_waits_only_for_an_instance_without_metadata(
        int crashed,
        bool hasMetadata,
        int least,
        int most
    )
    {
        Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        var all = Cluster.Form(2);

        if (!hasMetadata)
        {
            all[crashed].HideMetadata();
        }

        Cluster.Run(10);

        // The crashed instance is still a member when the job is added.
        all[crashed].Process.KillUnwatched();
        Cluster.Run(2);
        AddJob(all[1 - crashed]);

        Assert.InRange(UntilRun(1, 150), least, most);
    }

    [Fact]
    public void R22_5_A_lost_machine_counts_until_MaxPartitionTime_has_passed_since_it_fell_silent()
    {
        Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        var all = Cluster.Form(4);
        Array.ForEach(all[..2], machine => machine.Lose());
        Cluster.Run(100);
        AddJob(all[2..]);

        Assert.InRange(UntilRun(1, 60), 25, 45);
    }

    [Fact]
    public void R22_5_A_new_job_does_not_wait_for_the_suspects_of_another_service()
    {
        var all = Cluster.Form(5, prepare: one =>
            one.Options = one.Number == 5 ? one.Options with { Tags = Mail.Tags } : one.Options
        );
        Cluster.Run(10);
        AddJob(all[0]);
        Cluster.Run(5);
        all[4].Lose();
        Cluster.Within(5, () =>
            all[0].Member.Snapshot.Members.Any(one => one.Status == MemberStatus.Suspect)
        );
        Assert.Empty(Job.History);

        Assert.InRange(UntilRun(1, 30), 0, 6);
    }

    [Fact]
    public void R22_5_An_instance_that_is_back_no_longer_counts_as_silent()
    {
        var all = Cluster.Form(2, Strict);
        Cluster.Split(all[0]);
        Cluster.Run(20);
        Cluster.Network.Heal();
        Cluster.Within(40, () => Cluster.IsWhole);

        Assert.All(all, machine => Assert.Empty(machine.Process.Context.View.Silences));
    }

    [Fact]
    public void R22_5_A_majority_waits_for_a_silent_instance_that_had_the_job_alone_also_while_the_partition_heals()
    {
        var all = Cluster.Form(3);
        AddJob(all[0]);
        UntilRun(1, 35);
        Cluster.Split(all[0]);
        Cluster.Run(20);
        AddJob(all[1..]);
        Cluster.Run(60);
        Cluster.Network.Heal();
        Cluster.Run(40);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    [Fact]
    public void R22_5_A_majority_does_not_wait_for_a_silent_member_that_has_answered_its_poll()
    {
        var all = Cluster.Form(3, prepare: machine => machine.Job = Job);
        all[2].Lose();

        Assert.InRange(UntilRun(1, 30), 0, 16);
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(30)]
    public void R22_5_A_member_waits_for_a_lost_one_whose_service_it_has_never_learned(double restartAfter)
    {
        var all = Form(2, Mail);
        Cluster.Network.Deafen(all[0].Number, 1_000_000, []);
        Cluster.Run(restartAfter);
        all[1].Start();
        Cluster.Run(90);

        Assert.Single(Job.History);
    }

    [Fact]
    public void R22_5_The_silent_members_of_another_service_do_not_count()
    {
        var others = Cluster.Form(2, Mail);
        var own = Cluster.Start(Defaults, others[0]);
        Cluster.Start(Mail, others[0]);
        Cluster.Run(10);
        Array.ForEach(others, machine => machine.Lose());
        Cluster.Run(30);
        AddJob(own);

        Assert.InRange(UntilRun(1, 30), 9, 11);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R24_3_New_instances_that_reach_only_each_other_wait_for_those_that_the_witness_shows(
        bool isStrict
    )
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        var options = isStrict ? Strict : Defaults;
        var old = Form(1, options)[0];
        var first = StartApart(options, old);
        StartApart(options with { Seeds = [first.Seed] }, old);
        Cluster.Run(150);

        Assert.Null(Assert.Single(Job.History).CancelledAt);
        Assert.Contains("The witness shows", first.Process.Job!.Lease.Status.Reason);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void R24_3_A_request_for_a_run_waits_until_the_witness_has_been_read(bool hasReservations)
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        var old = Form(1)[0];
        Cluster.Database.WithoutReservations.UnionWith(hasReservations ? [] : [old]);
        Cluster.Run(2);
        var late = StartApart(Defaults, old);
        late.Process.Job!.Ask(runs: false);
        Cluster.Run(20);

        Assert.Single(Job.History);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void R24_3_A_new_instance_waits_for_a_younger_one_that_has_succeeded_the_holder(
        bool hasReservations
    )
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        var old = Form(1)[0];
        Cluster.Database.WithoutReservations.UnionWith(hasReservations ? [] : [old]);
        var apart = StartApart(Defaults, old);
        Cluster.Run(20);
        Cluster.Network.Heal();
        Cluster.Split(apart);
        var heir = Cluster.Add(Defaults, old);
        Cluster.Database.WithoutReservations.UnionWith(hasReservations ? [] : [heir]);
        heir.Job = Job;
        heir.Start();
        Cluster.Run(5);
        old.Process.Stop();
        Cluster.Run(150);

        Assert.Equal([heir], Job.Holders);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void R24_3_A_process_that_has_left_is_no_rival_after_a_restart_at_its_address(bool hasReservations)
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        var all = Cluster.Form(2);
        Cluster.Database.WithoutReservations.UnionWith(hasReservations ? [] : all);
        Cluster.Run(20);
        MemberWitness.Of(all[1].Process.Context).Watch();
        Cluster.Run(3);
        all[0].Process.Stop();
        Cluster.Run(0.1);
        all[0].Start();
        AddJob(all);

        Assert.InRange(UntilRun(1, 30), 0, 11);
    }

    [Fact]
    public void R24_3_The_first_lease_begins_on_time_while_the_database_is_down()
    {
        Cluster.Database = new VirtualDatabase(Cluster) { IsDown = true };
        Cluster.Form(1, prepare: machine => machine.Job = Job);

        Assert.InRange(UntilRun(1, 30), 7, 9);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R22_8_A_removal_begins_no_lease_while_the_seeds_name_an_instance_that_was_never_reached(
        bool isStrict
    )
    {
        var all = FormListed(3, isStrict ? Strict : Defaults);
        var replaced = Array.ConvertAll(all[..2], machine => machine.Identity);
        all[2].IsUnplugged = true;
        Cluster.Run(15);
        Cluster.Deploy(all[..2], startsFirst: true);
        List(Cluster.Running);
        Cluster.Run(35);
        Array.ForEach(replaced, all[2].Remove);
        Cluster.Run(30);

        JobHistory.CheckStrictly(Job.History);
        Assert.Contains("its seeds name", all[2].Process.Job!.Lease.Status.Reason);
    }

    [Fact]
    public void R22_8_A_seed_that_has_never_run_does_not_hold_up_a_removal()
    {
        var spare = SeedAddress.Parse("10.9.9.9:7946");
        Cluster.Start();
        var survivor = Cluster.Start(Defaults with { Seeds = [spare] }, Cluster.Machines[0]);
        Cluster.Run(5);
        AddJob(Cluster.Running);
        UntilRun(1, 15);
        Cluster.Run(3);
        Cluster.Machines[0].Lose();
        Cluster.Run(30);
        survivor.Remove(Cluster.Machines[0]);

        UntilRun(2, 5);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void R25_4_Members_of_another_service_do_not_count_for_the_seed_quorum(
        bool haveKnownTheSeeds,
        bool areStrict
    )
    {
        var all = FormListed(3, Strict);
        var mail = Mail with { StrictGuarantees = areStrict };
        var others = new[] { Cluster.Add(mail, all[2]), Cluster.Add(mail, all[2]) };

        if (haveKnownTheSeeds)
        {
            // Only an offer shows that a member is strict.
            Array.ForEach(others, machine => machine.Start().Messages.Subscribe("mail"));
            Cluster.Run(10);
        }

        Cluster.Split(all[..2]);
        Cluster.Run(30);
        all[2].Start();
        others.Where(machine => !machine.IsRunning).ToList().ForEach(machine => machine.Start());
        Cluster.Run(60);

        Assert.True(all[2].Sees(others));
        Assert.NotEqual(Admission.Admitted, all[2].Member.Life.Now.Admission);
        Assert.Null(Assert.Single(Job.History).CancelledAt);
    }

    private void AddJob(params VirtualMachine[] machines) =>
        Array.ForEach(machines, machine => Job.StartAt(machine, machine.Process));

    private VirtualMachine StartApart(SwimNodeOptions options, VirtualMachine old)
    {
        var machine = Cluster.Add(options);
        machine.Job = Job;
        Cluster.Split(old);
        Cluster.Run(0.1);
        return machine.Start();
    }

    private void List(VirtualMachine[] machines) =>
        Cluster.Names[SeedName] = Array.ConvertAll(machines, machine => machine.EndPoint);

    /// <summary>Starts members whose seeds are a name for all of them.</summary>
    private VirtualMachine[] FormListed(int size, SwimNodeOptions options)
    {
        var named = options with { Seeds = [SeedAddress.Parse(SeedName)] };
        var all = Enumerable.Range(0, size).Select(_ => Cluster.Add(named)).ToArray();
        List(all);

        foreach (var machine in all)
        {
            machine.Job = Job;
            machine.Start();
            Cluster.Run(0.01);
        }

        UntilRun(1, 20);
        Cluster.Run(3);
        return all;
    }
}
