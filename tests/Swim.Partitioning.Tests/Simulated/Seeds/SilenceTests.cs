namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R17.12, R22.17: with default settings, no wait lets a member act beside a holder that it cannot reach.</summary>
public sealed class SilenceTests : SeededService
{
    private const double LongSeconds = 400;

    [Theory]
    [InlineData("is dropped", "gets no answer from")]
    [InlineData("is rejected", "a firewall")]
    [InlineData("has another key", "keys or its ClusterName differ")]
    [InlineData("has another name", "keys or its ClusterName differ")]
    public void R17_12_A_new_pod_waits_if_it(string fault, string reason)
    {
        Run(2, "one name");
        var added = AddListed();
        Spoil(added, fault);
        added.Start();
        Cluster.Run(LongSeconds);

        AssertWaits(added, reason);
        Assert.Contains(Job.Log.Entries(JobIsStuck), entry => entry.Message.Contains(reason));
    }

    [Fact]
    public void R17_12_New_pods_that_meet_each_other_wait_even_if_they_outnumber_the_seed_that_refuses_them()
    {
        Run(1, "one name");
        VirtualMachine[] added = [AddListed(), AddListed()];
        Array.ForEach(added, one => Spoil(one, "has another name"));
        Array.ForEach(added, one => one.Start());
        Cluster.Run(LongSeconds);

        Assert.True(added[0].Sees(added[1]));
        Assert.All(added, one => AssertWaits(one, "keys or its ClusterName differ"));
    }

    [Theory]
    [InlineData("one name")]
    [InlineData("a balancer")]
    public void R17_12_An_agent_that_joins_a_waiting_member_does_not_end_the_wait(string form)
    {
        var old = Run(2, form);
        var added = AddListed();
        var agent = Cluster.Add(null, added);
        Cluster.Balancer.Machines = [added];
        Cluster.Split(added, agent);
        added.Start();
        agent.Start();
        Cluster.Run(LongSeconds);

        Assert.True(added.Sees(agent));
        Assert.False(added.Parts.Permit.MayServe);
        AssertWaits(agent, "members that wait for their own seeds");
        Cluster.Balancer.Machines = [.. old];
        Cluster.Network.Heal();
        Cluster.Within(70, () => agent.Member.Life.Now.Admission == Admission.Admitted);
    }

    [Fact]
    public void R17_12_New_pods_join_the_seed_that_has_rejected_them_instead_of_founding_when_its_firewall_opens()
    {
        var old = Run(1, "one name")[0];
        old.SetState("flag", 1);
        Spoil(old, "is rejected");
        VirtualMachine[] added = [AddListed(), AddListed()];
        Array.ForEach(added, one => one.Start());
        Cluster.Run(100);
        Assert.All(added, one => AssertWaits(one, "a firewall"));

        Spoil(old, "is repaired");
        Cluster.Within(5, () => Cluster.IsWhole && added.All(one => one.Process.IsReady));
        Assert.All(added, one => Assert.True(one.Member.Snapshot.TryGetState("flag", out _)));
    }

    [Fact]
    public void R17_12_An_outdated_members_file_does_not_make_a_member_a_seed()
    {
        var seed = Run(2, "the first address").MinBy(one => one.Number)!;
        seed.Process.Stop();
        Cluster.Run(2);
        var added = AddListed();
        added.MembersLines = new MembersFile(1, [seed.EndPoint, Cluster.Add().EndPoint]).Lines;
        added.Start();
        Cluster.Run(LongSeconds);

        AssertWaits(added, "no process runs at");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void R17_12_The_only_seed_is_found_at_its_new_address_before_it_founds_a_cluster(bool isOrderly)
    {
        var seed = Run(1, "one name")[0];
        VirtualMachine[] others = [Cluster.Start(seed.Options), Cluster.Start(seed.Options)];
        Cluster.Run(1);
        others[0].SetState("flag", 1);

        // The name loses its address while the seed still runs, and the others look it up meanwhile.
        Unlist(seed);
        Cluster.Run(isOrderly ? 8 : 1);
        (isOrderly ? seed.Stop : (Action)(() => Lose(seed)))();
        var successor = AddListed().Start();

        Cluster.Within(10, () => successor.Process.IsReady);
        Assert.True(successor.Member.Snapshot.TryGetState("flag", out _));
    }

    [Fact]
    public void R17_12_A_newcomer_waits_while_the_only_seed_is_stopped()
    {
        var seed = Run(3, "the first address").MinBy(one => one.Number)!;
        seed.Process.Stop();
        Cluster.Run(2);
        var added = AddListed().Start();
        Cluster.Run(LongSeconds);
        AssertWaits(added, "no process runs at");

        seed.Start();
        Cluster.Within(10, () => Cluster.IsWhole && added.Process.IsReady);
    }

    [Fact]
    public void R17_12_A_request_that_comes_back_through_a_balancer_does_not_make_a_member_a_seed()
    {
        Run(2, "a balancer");
        var added = AddListed();
        List(added);
        Cluster.Split(added);
        added.Start();
        Cluster.Run(LongSeconds);

        AssertWaits(added, "a load balancer may hide");
    }

    [Theory]
    [InlineData(1, true, 9)]
    [InlineData(1, true, 0)]
    [InlineData(1, false, 0)]
    [InlineData(1, false, 3)]
    [InlineData(2, true, 9)]
    [InlineData(2, false, 0)]
    public void R17_12_Seeds_that_restart_are_ready_only_with_the_state_of_the_other_members(
        int count,
        bool isOrderly,
        double downSeconds
    )
    {
        var seeds = Run(count, "addresses");
        VirtualMachine[] others = [Cluster.Start(null, seeds), Cluster.Start(null, seeds)];
        Cluster.Run(5);
        others[0].SetState("flag", 1);
        Cluster.Run(3);
        Array.ForEach(seeds, isOrderly ? one => one.Stop() : one => one.Crash());
        Cluster.Run(downSeconds);
        Array.ForEach(seeds, one => one.Start());
        Cluster.Happened += () =>
            Assert.DoesNotContain(seeds, one =>
                one.Process.IsReady && !one.Member.Snapshot.TryGetState("flag", out _)
            );

        Cluster.Within(15, () => seeds.All(one => one.Process.IsReady));
    }

    [Theory]
    [InlineData("addresses", "is dropped")]
    [InlineData("one name", "is dropped")]
    [InlineData("a table", "is dropped")]
    [InlineData("addresses", "is rejected")]
    public void R22_17_One_of_three_does_not_take_the_job_if_it(string form, string fault)
    {
        var all = Run(3, form);
        Spoil(all[2], fault);
        Cluster.Run(LongSeconds);

        Assert.Equal([all[0]], Job.Runners);
    }

    [Theory]
    [InlineData("one name")]
    [InlineData("a name for each")]
    [InlineData("a table")]
    public void R22_17_Seeds_that_fail_are_no_evidence(string form)
    {
        var all = Run(2, form);
        Cluster.Split(all[1]);
        Unlist(all[0]);
        Cluster.Run(60);
        (Cluster.IsNameServerDown, IsTableDown) = (true, true);
        Cluster.Run(LongSeconds);
        (Cluster.IsNameServerDown, IsTableDown) = (false, false);
        Cluster.Run(100);

        Assert.Equal([all[0]], Job.Runners);
    }

    [Fact]
    public void R22_17_A_member_that_is_cut_off_during_a_deployment_waits_for_the_successors()
    {
        var all = Run(3, "one name");
        Cluster.Split(all[2]);
        Cluster.Run(30);

        foreach (var old in all[..2])
        {
            AddListed().Start();
            Cluster.Run(15);
            old.Process.Stop();
            Unlist(old);
            Cluster.Run(5);
        }

        Cluster.Run(LongSeconds);
        Assert.NotEqual(all[2], Assert.Single(Job.Runners));
    }

    [Fact]
    public void R22_17_A_lost_holder_frees_no_job_while_the_seeds_list_a_silent_member_that_is_no_voter()
    {
        var all = Run(2, "one name");
        var successor = AddListed();
        successor.Job = null;
        successor.Start();
        Cluster.Run(10);
        Cluster.Split(all[1]);
        Cluster.Run(30);
        successor.Job = Job;
        successor.Start();
        Cluster.Run(140);
        all[0].Process.Stop();
        Unlist(all[0]);
        Cluster.Run(LongSeconds);

        Assert.Equal([successor], Job.Runners);
    }

    [Fact]
    public void R22_17_A_holder_that_the_seeds_have_never_listed_is_not_lost()
    {
        var all = Plan(2, "one name");
        List(all[1]);
        Array.ForEach(all, one => one.Start());
        Cluster.Run(60);
        Cluster.Split(all[1]);
        Cluster.Run(LongSeconds);

        Assert.Equal([all[0]], Job.Runners);
    }

    [Fact]
    public void R22_17_A_set_infinite_MaxPartitionTime_waits_for_an_operator_despite_evidence()
    {
        Options.MaxPartitionTime = Timeout.InfiniteTimeSpan;
        var holder = Run(2, "one name")[0];
        Lose(holder);
        Unlist(holder);
        Cluster.Run(LongSeconds);

        Assert.False(HasHolder);
    }

    [Theory]
    [InlineData(30, false, 30)]
    [InlineData(60, false, 60)]
    [InlineData(30, true, null)]
    public void R17_12_A_set_AloneAfter_frees_the_job_unless_leases_wait_for_seeds(
        int aloneAfter,
        bool waitsForSeeds,
        int? beginsAfter
    )
    {
        var all = Plan(2, "addresses");
        all[1].IsUnplugged = true;
        all[0].Options = all[0].Options with
        {
            AloneAfter = TimeSpan.FromSeconds(aloneAfter),
            LeasesWaitForSeeds = waitsForSeeds,
        };
        all[0].Start();
        Cluster.Run(LongSeconds);

        Assert.True(all[0].Member.Life.Now is { CanServe: true, Admission: Admission.Assumed });
        Assert.Equal(beginsAfter + 10, (int?)Job.History.SingleOrDefault()?.BeganAt);
    }

    private void Spoil(VirtualMachine machine, string fault)
    {
        machine.Options = fault switch
        {
            "has another key" => machine.Options with { Keys = [Cluster.DrawKey()] },
            "has another name" => machine.Options with { ClusterName = "other" },
            _ => machine.Options,
        };
        machine.RejectsUdp = machine.RejectsTcpByIcmp = fault == "is rejected";

        if (fault == "is dropped")
        {
            Cluster.Split(machine);
        }
    }
}
