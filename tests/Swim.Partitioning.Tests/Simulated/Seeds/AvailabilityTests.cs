namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R17.12, R22.17: a service with default settings gets a holder by itself, within a deadline.</summary>
public sealed class AvailabilityTests : SeededService
{
    public static TheoryData<string, string, double> FirstStarts =>
        new(
            from form in (string[])
                [
                    "addresses",
                    "second addresses",
                    "the other addresses",
                    "the first address",
                    "one name",
                    "a name for each",
                    "a balancer",
                    "a table",
                ]
            from order in (string[])["012", "210", "102"]
            from gap in (double[])[0, 12]
            select (form, order, gap)
        );

    private bool AreAllReady => Cluster.IsWhole && Cluster.Running.All(one => one.Process.IsReady);

    [Theory]
    [MemberData(nameof(FirstStarts))]
    public void R17_12_A_first_start_in_any_order_gets_a_holder(string form, string order, double gap)
    {
        var all = Plan(3, form);

        foreach (var digit in order)
        {
            Cluster.Run(gap);
            all[digit - '0'].Start();
        }

        Cluster.Within(10, () => AreAllReady);
        Cluster.Within(StartSeconds, () => HasHolder);
    }

    [Theory]
    [InlineData("addresses")]
    [InlineData("the other addresses")]
    public void R17_12_Two_of_three_listed_machines_found_a_cluster_while_the_third_is_off(string form)
    {
        var all = Plan(3, form);
        all[2].IsUnplugged = true;
        all[0].Start();
        all[1].Start();

        Cluster.Within(StartSeconds, () => HasHolder && AreAllReady);
    }

    [Fact]
    public void R17_12_The_first_pod_founds_a_cluster_while_the_names_of_the_others_do_not_exist()
    {
        var all = Plan(3, "a name for each");
        List(all[0]);
        all[0].Start();

        Assert.InRange(Cluster.Within(32, () => AreAllReady), 30, 32);
        Cluster.Within(12, () => HasHolder);
        Assert.Equal(0, all[0].Logged(NotAdmitted));
    }

    [Theory]
    [InlineData("addresses", 35)]
    [InlineData("one name", StartSeconds)]
    [InlineData("a name for each", 45)]
    [InlineData("a table", StartSeconds)]
    public void R17_12_A_service_scales_to_one_to_zero_and_back(string form, double restartSeconds)
    {
        var all = Run(3, form);
        Array.ForEach(all[..2], Stop);
        Cluster.Within(5, () => Job.Runners.SequenceEqual([all[2]]) && AreAllReady);

        Stop(all[2]);
        Cluster.Run(60);
        List(all[0]);
        all[0].Start();
        Cluster.Within(restartSeconds, () => HasHolder && AreAllReady);

        List(all);
        Array.ForEach(all[1..], one => one.Start());
        Cluster.Within(5, () => HasHolder && AreAllReady);

        void Stop(VirtualMachine machine)
        {
            machine.Process.Stop();
            Cluster.Run(2);
            Unlist(machine);
        }
    }

    [Theory]
    [InlineData("addresses")]
    [InlineData("one name")]
    [InlineData("a balancer")]
    public void R22_2_A_majority_replaces_a_lost_holder_without_evidence(string form)
    {
        Lose(Run(3, form)[0]);
        Cluster.Within(25, () => HasHolder);
    }

    [Theory]
    [InlineData("one name")]
    [InlineData("a table")]
    public void R22_17_The_survivor_of_two_takes_the_job_once_the_seeds_have_dropped_the_holder(string form)
    {
        var holder = Run(2, form)[0];
        Lose(holder);
        Cluster.Run(300);
        Assert.False(HasHolder);

        Unlist(holder);
        Assert.InRange(Cluster.Within(EvidenceSeconds, () => HasHolder), 120, 135);
    }

    [Fact]
    public void R22_17_A_holder_that_was_listed_only_briefly_is_found_lost_too()
    {
        var old = Run(2, "one name");
        var added = AddListed().Start();
        Cluster.Run(12);
        old[0].Process.Stop();
        Unlist(old[0]);
        Cluster.Within(5, () => Job.Runners.SequenceEqual([added]));
        Cluster.Run(3);

        Lose(added);
        Unlist(added);
        Cluster.Within(EvidenceSeconds, () => HasHolder);
    }

    [Fact]
    public void R17_12_Two_of_three_listed_machines_found_a_cluster_while_the_third_rejects_them()
    {
        var all = Plan(3, "addresses");
        all[2].RejectsUdp = all[2].RejectsTcpByIcmp = true;
        Array.ForEach(all, one => one.Start());

        Cluster.Within(StartSeconds, () => HasHolder && all[0].Process.IsReady && all[1].Process.IsReady);
        Cluster.Run(60);
        Assert.False(all[2].Parts.Permit.MayServe);
    }

    [Fact]
    public void R22_17_An_instance_that_starts_after_the_loss_gets_the_evidence_too()
    {
        var all = Run(2, "one name");
        Lose(all[0]);
        Unlist(all[0]);
        Cluster.Run(30);
        AddListed().Start();
        Cluster.Run(5);
        all[1].Process.Stop();
        Unlist(all[1]);

        Cluster.Within(EvidenceSeconds, () => HasHolder);
    }

    [Fact]
    public void R22_17_The_survivor_of_two_with_a_fixed_list_names_the_command_that_frees_the_job()
    {
        var all = Run(2, "addresses");
        Lose(all[0]);
        Cluster.Run(600);
        var first = Job.Log.Entries(JobIsStuck)[0];

        Assert.False(HasHolder);
        Assert.Equal(Microsoft.Extensions.Logging.LogLevel.Error, first.Level);
        Assert.Matches($"waits until they answer.*run: swim remove \"{all[0].Identity}\"", first.Message);
        all[1].Remove(all[0].Identity);
        Cluster.Within(10, () => HasHolder);
    }

    [Fact]
    public void R22_17_An_operator_can_remove_a_holder_that_membership_has_forgotten()
    {
        var all = Plan(2, "addresses");

        foreach (var one in all)
        {
            one.Options = one.Options with
            {
                Config = one.Options.Config with { RemoveDownAfter = TimeSpan.FromMinutes(1) },
            };
            one.Start();
        }

        Cluster.Within(StartSeconds, () => Job.Runners.SequenceEqual([all[0]]));
        Cluster.Run(5);
        Lose(all[0]);
        Cluster.Run(300);
        Assert.Equal(
            (false, Standing.Unknown),
            (HasHolder, all[1].Member.Snapshot.StandingOf(all[0].Identity))
        );

        all[1].Remove(all[0].Identity);
        Cluster.Within(10, () => HasHolder);
    }

    [Fact]
    public void R22_17_Several_closed_ports_count_after_two_minutes()
    {
        var all = Run(3, "addresses");
        Array.ForEach(all[..2], one => one.ResetsAtCrash = true);
        Array.ForEach(all[..2], one => one.Crash());

        Assert.InRange(Cluster.Within(EvidenceSeconds, () => HasHolder), 120, 140);
    }

    [Theory]
    [InlineData("one name")]
    [InlineData("a table")]
    public void R17_12_After_the_loss_of_all_instances_their_successors_serve_and_take_the_job_once_the_seeds_drop_those(
        string form
    )
    {
        var lost = Run(2, form);
        Lose(lost);
        VirtualMachine[] successors = [AddListed(), AddListed()];
        Array.ForEach(successors, one => one.Start());
        Cluster.Within(10, () => AreAllReady);
        Cluster.Run(300);
        Assert.False(HasHolder);
        Assert.Contains(
            "serves requests, but its jobs wait",
            successors[0].Hint(SwimHintKind.NotAdmitted)?.Text
        );

        Unlist(lost);
        Cluster.Within(StartSeconds + (form == "one name" ? NameHistory.Memory.TotalSeconds : 0), () =>
            HasHolder
        );
        Assert.Null(successors[0].Hint(SwimHintKind.NotAdmitted));
    }

    [Theory]
    [InlineData("one name")]
    [InlineData("a table")]
    public void R17_12_An_outage_of_the_seeds_holds_up_only_new_instances(string form)
    {
        var all = Run(3, form);
        var added = AddListed();
        (Cluster.IsNameServerDown, IsTableDown) = (true, true);
        added.Start();
        Cluster.Run(300);
        Assert.Equal([all[0]], Job.Runners);
        Assert.All(all, one => Assert.True(one.Process.IsReady));
        AssertWaits(added, "gets no addresses from");

        Lose(all[0]);
        Cluster.Within(25, () => HasHolder);
        (Cluster.IsNameServerDown, IsTableDown) = (false, false);
        Cluster.Within(10, () => AreAllReady);
    }

    [Fact]
    public void R22_17_A_job_with_a_lock_waits_for_two_minutes_and_not_for_evidence()
    {
        Options.AcquireLock = (_, _) => new(new JobLock(Stream.Null));
        Lose(Run(2, "addresses")[0]);

        Assert.InRange(Cluster.Within(EvidenceSeconds, () => Job.Holders.Length > 0), 120, 130);
    }
}
