namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R17.12: machines whose disks survive a restart. A restart is no worse than staying up, and founds no second cluster.</summary>
public sealed class PatchDayTests : SeededService
{
    private const double LongSeconds = 400;

    [Fact]
    public void R17_12_The_last_member_that_ran_founds_the_cluster_again()
    {
        var all = RunWithDisks(2, "addresses");
        ShutDown(all[1]);

        for (var restarts = 0; restarts < 2; restarts++)
        {
            Restart(all[0]);
            Cluster.Within(StartSeconds, () => HasHolder && all[0].Process.IsReady);
        }
    }

    [Fact]
    public void R17_12_A_leaver_that_has_returned_may_be_running_after_a_restart()
    {
        var all = RunWithDisks(2, "addresses");
        Restart(all[0]);
        Cluster.Within(5, () => Cluster.IsWhole && Job.Runners.SequenceEqual([all[1]]));
        Restart(all[1]);
        Cluster.Within(5, () => Cluster.IsWhole && Job.Runners.SequenceEqual([all[0]]));
        Cluster.Run(1);

        all[1].Crash();
        Cluster.Split(all[1]);
        all[1].Start();
        Cluster.Run(LongSeconds);

        Assert.False(all[1].Parts.Permit.MayFoundLease);
    }

    [Fact]
    public void R17_12_Of_two_members_that_stop_together_at_most_one_was_the_last()
    {
        var all = RunWithDisks(2, "addresses");
        Array.ForEach(all, one => one.Leave());
        Cluster.Run(1);
        Array.ForEach(all, one => one.Crash());
        Cluster.Run(10);
        Cluster.Split(all[1]);
        Array.ForEach(all, one => one.Start());
        Cluster.Run(100);

        Assert.True(all.Count(one => one.Parts.Permit.MayFoundLease) <= 1);
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("key")]
    [InlineData("cluster name")]
    public void R17_12_The_only_machine_that_returns_after_a_power_cut_serves_if_it_has_changed_nothing(
        string change
    )
    {
        var all = RunWithDisks(3, "addresses");
        Lose(all);
        all[0].IsUnplugged = false;
        all[0].Options = Changed(all[0].Options, change);
        all[0].Start();
        Cluster.Run(29);
        Assert.False(all[0].Process.IsReady);

        Cluster.Run(2);
        Assert.Equal(change == "nothing", all[0].Process.IsReady);
        Cluster.Run(LongSeconds);
        Assert.False(HasHolder);
    }

    [Fact]
    public void R17_12_The_only_seed_does_not_found_beside_the_peers_that_it_remembers()
    {
        var seed = RunWithDisks(3, "the first address").MinBy(one => one.Number)!;
        seed.Crash();
        Cluster.Split(seed);
        seed.Start();
        Cluster.Run(LongSeconds);

        Assert.False(seed.Parts.Permit.MayFoundLease);
    }

    [Fact]
    public void R17_12_Members_that_are_no_seeds_do_not_outvote_the_seed_by_their_default_files()
    {
        var all = RunWithDisks(3, "the first address").OrderBy(one => one.Number).ToArray();
        Array.ForEach(all[1..], one => one.Crash());
        Cluster.Split(all[1..]);
        Array.ForEach(all[1..], one => one.Start());
        Cluster.Run(LongSeconds);

        Assert.All(all[1..], one => Assert.False(one.Parts.Permit.MayFoundLease));
    }

    [Fact]
    public void R17_12_The_only_seed_does_not_wait_for_a_peer_that_it_has_seen_crash()
    {
        var all = RunWithDisks(2, "the first address").OrderBy(one => one.Number).ToArray();
        all[1].Crash();
        Cluster.Run(10);
        all[1].IsUnplugged = true;
        Restart(all[0]);

        Cluster.Within(StartSeconds, () => HasHolder);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void R17_12_A_start_with_a_wrong_key_leaves_the_file_for_the_corrected_start(bool isDefault)
    {
        var all = RunWithDisks(2, "addresses");
        var options = all[0].Options with { HasDefaultMembersPath = isDefault };
        ShutDown(all[1]);
        all[0].Options = Changed(options, "key");
        Restart(all[0]);
        Cluster.Run(20);

        all[0].Options = options;
        Restart(all[0]);
        Cluster.Within(StartSeconds, () => HasHolder);
    }

    [Fact]
    public void R17_12_New_instances_do_not_outnumber_the_peers_that_the_only_seed_remembers()
    {
        var seed = RunWithDisks(3, "the first address").MinBy(one => one.Number)!;
        VirtualMachine[] side = [seed, AddListed(), AddListed(), AddListed()];
        seed.Crash();
        Cluster.Split(side);

        for (var starts = 0; starts < 2; starts++)
        {
            Array.ForEach(side, one => one.Start());
            Cluster.Run(100);
        }

        Assert.False(seed.Parts.Permit.MayFoundLease);
    }

    [Fact]
    public void R17_12_The_first_seed_believes_no_denial_while_a_peer_that_it_remembers_is_silent()
    {
        var first = RunWithDisks(3, "a name for each").MinBy(one => one.Number)!;
        first.Crash();
        Cluster.Split(first);
        first.HostName = $"web-{first.Number}";
        (Cluster.IsNameServerDown, Cluster.Resolver.DeniesWhenDown) = (true, true);
        first.Start();
        Cluster.Run(LongSeconds);

        Assert.False(first.Parts.Permit.MayFoundLease);
    }

    [Fact]
    public void R17_12_A_seed_that_has_not_seen_the_leaves_does_not_hold_up_the_last_member()
    {
        var all = RunWithDisks(4, "addresses");
        Array.ForEach(all[1..], ShutDown);
        ShutDown(all[0]);
        (all[0].IsUnplugged, all[1].IsUnplugged) = (false, false);
        Array.ForEach(all[..2], one => one.Start());

        Cluster.Within(StartSeconds, () => HasHolder);
    }

    [Theory]
    [InlineData("one name")]
    [InlineData("a table")]
    public void R17_12_Remembered_peers_hold_up_no_start_that_the_seeds_allow(string form)
    {
        var all = RunWithDisks(3, form);
        Lose(all);
        all[0].IsUnplugged = false;
        List(all[0]);
        all[0].Start();

        Cluster.Within(StartSeconds, () => HasHolder);
    }

    [Theory]
    [InlineData("key")]
    [InlineData("cluster name")]
    public void R17_12_The_only_seed_does_not_found_while_it_refuses_members_with_another(string change)
    {
        var seed = Run(3, "the first address").MinBy(one => one.Number)!;
        seed.Options = Changed(seed.Options, change);
        Restart(seed);
        var added = Cluster.Start(seed.Options);
        Cluster.Run(LongSeconds);
        AssertWaits(seed, "keys or its ClusterName differ");

        Lose([.. Cluster.Running.Except([seed, added])]);
        Cluster.Within(35, () => seed.Process.IsReady);
    }

    [Theory]
    [InlineData("addresses", "key")]
    [InlineData("one name", "firewall")]
    public void R17_12_A_refusal_that_is_no_longer_repeated_becomes_silence(string form, string cause)
    {
        var all = Plan(3, form);
        all[2].Job = null;
        all[2].Options = Changed(all[2].Options, cause);
        all[2].RejectsUdp = all[2].RejectsTcpByIcmp = cause == "firewall";
        Array.ForEach(all, one => one.Start());
        Cluster.Run(100);
        Assert.False(all[0].Parts.Permit.MayServe);

        Lose(all[2]);
        Cluster.Within(30 + StartSeconds, () => HasHolder);
    }

    [Fact]
    public void R17_12_A_MaxPartitionTime_does_not_free_the_job_of_a_member_that_waits()
    {
        Options.MaxPartitionTime = TimeSpan.FromSeconds(30);
        Run(2, "one name");
        var added = AddListed();
        added.Options = Changed(added.Options, "key");
        added.Start();
        Cluster.Run(LongSeconds);

        AssertWaits(added, "keys or its ClusterName differ");
    }

    [Fact]
    public void R16_10_Without_FastCrashDetection_no_closed_port_frees_a_job()
    {
        var all = Plan(2, "addresses");
        Array.ForEach(all, one => one.Options = one.Options with { FastCrashDetection = false });
        Array.ForEach(all, one => one.Start());
        Cluster.Within(StartSeconds, () => HasHolder);
        Cluster.Run(10);

        Cluster.CutOff(all.Except(Job.Runners).Single(), ScriptedFaults.Firewall);
        Cluster.Run(LongSeconds);

        Assert.Single(Job.History.DistinctBy(run => run.Machine));
    }

    private SwimNodeOptions Changed(SwimNodeOptions options, string change) =>
        change switch
        {
            "key" => options with { Keys = [Cluster.DrawKey()] },
            "cluster name" => options with { ClusterName = "other" },
            _ => options,
        };

    private VirtualMachine[] RunWithDisks(int size, string form)
    {
        HasMembersFiles = true;
        return Run(size, form);
    }

    private void ShutDown(VirtualMachine machine)
    {
        machine.Process.Stop();
        Cluster.Within(5, () => !machine.IsRunning);
        machine.IsUnplugged = true;
    }

    private void Restart(VirtualMachine machine)
    {
        machine.Process.Stop();
        Cluster.Within(5, () => !machine.IsRunning);
        Cluster.Run(1);
        machine.Start();
    }
}
