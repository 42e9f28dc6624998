namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R17.12, R22.17: name servers as they are. No answer gives a second cluster, and a cluster that can recover does.</summary>
public sealed class NameServerTests : SeededService
{
    private const double LongSeconds = 400;

    [Theory]
    [InlineData("knows none of the names")]
    [InlineData("is down")]
    public void R17_12_Only_the_first_seed_founds_a_cluster_if_the_name_server(string fault)
    {
        var all = PlanWithHostsFiles(3);
        Cluster.Names.Clear();
        (Cluster.IsNameServerDown, Cluster.Resolver.DeniesWhenDown) = (fault == "is down", true);
        Array.ForEach(all, one => one.Start());
        Cluster.Run(100);

        Assert.Equal([all[0]], Job.Runners);
        Assert.All(all[1..], one => AssertWaits(one, "gets no addresses from"));
    }

    [Fact]
    public void R17_12_Pods_that_start_together_are_one_cluster_although_their_names_stay_denied()
    {
        var all = PlanWithHostsFiles(3);
        Cluster.Resolver.DenialSeconds = 45;
        List();
        Array.ForEach(all, one => one.Start());
        Cluster.Run(1);
        List(all);
        Cluster.Happened += () => Assert.True(all.Count(one => one.Process.IsReady && one.Sees()) <= 1);

        Cluster.Within(55, () => HasHolder && Cluster.IsWhole && all.All(one => one.Process.IsReady));
    }

    [Fact]
    public void R17_12_New_instances_found_no_cluster_by_a_sample_of_the_records()
    {
        Run(3, "one name");
        VirtualMachine[] added = [AddListed(), AddListed()];
        Cluster.Resolver.SampleSize = 3;
        Cluster.Split(added);
        Array.ForEach(added, one => one.Start());
        Cluster.Run(LongSeconds);

        Assert.True(added[0].Sees(added[1]));
        Assert.All(added, one => Assert.False(one.Parts.Permit.MayFoundLease));
    }

    [Fact]
    public void R17_12_No_cluster_is_founded_while_each_answer_has_a_new_address()
    {
        var only = Plan(1, "one name")[0].Start();

        for (var step = 0; step < 60; step++)
        {
            // The machines are up, so their closed ports would let the member found a cluster.
            List(only, Cluster.Add());
            Cluster.Run(1);
        }

        Assert.False(only.Parts.Permit.MayServe);
        Cluster.Within(40, () => only.Process.IsReady);
    }

    [Fact]
    public void R17_12_A_large_service_founds_its_cluster_although_each_answer_is_a_small_sample()
    {
        var all = Plan(20, "one name");
        Cluster.Resolver.SampleSize = 3;
        Array.ForEach(all, one => one.Start());

        Cluster.Within(120, () => HasHolder);
    }

    [Fact]
    public void R22_17_A_name_without_instances_hides_no_loss_at_another_name()
    {
        var all = Plan(2, "one name");
        Array.ForEach(all, one =>
            one.Options = one.Options with { Seeds = [.. one.Options.Seeds, SeedAddress.Parse("worker")] }
        );
        Array.ForEach(all, one => one.Start());
        Cluster.Within(StartSeconds, () => HasHolder);
        Cluster.Run(10);
        var holder = Job.Runners.Single();
        Lose(holder);
        Unlist(holder);

        Cluster.Within(EvidenceSeconds, () => HasHolder);
    }

    [Fact]
    public void R22_17_A_name_that_is_denied_frees_no_job()
    {
        var all = Run(2, "a name for each");
        Cluster.Split(all[1]);
        Unlist(all[0]);
        Cluster.Run(LongSeconds);

        Assert.Equal([all[0]], Job.Runners);
    }

    [Fact]
    public void R22_17_A_node_of_a_swarm_that_is_cut_off_does_not_take_the_job()
    {
        var all = Run(3, "the tasks of a swarm");
        Cluster.Resolver.HasLocalView = true;
        Cluster.Split(all[2]);
        Cluster.Run(LongSeconds);

        Assert.Equal([all[0]], Job.Runners);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 3)]
    public void R17_12_With_a_witness_the_job_recovers_although_the_pods_of_a_dead_node_stay_listed(
        int size,
        int lost
    )
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        Lose(Run(size, "one name")[..lost]);
        var successors = Enumerable.Range(0, lost).Select(_ => AddListed()).ToList();
        successors.ForEach(one => one.Start());

        Cluster.Within(EvidenceSeconds, () => HasHolder && successors.All(one => one.Process.IsReady));
    }

    [Fact]
    public void R17_12_With_a_witness_a_new_pod_still_waits_for_a_pod_that_renews_its_row()
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        Run(1, "one name");
        var added = AddListed();
        Cluster.Split(added);
        added.Start();
        Cluster.Run(LongSeconds);

        AssertWaits(added, "gets no answer from");
    }

    [Fact]
    public void R17_12_Without_a_witness_the_first_entry_names_the_command_for_a_dead_node()
    {
        Lose(Run(1, "one name"));
        var successor = AddListed().Start();
        Cluster.Run(LongSeconds);

        AssertWaits(successor, "gets no answer from");
        Assert.Contains("kubectl delete", successor.Process.Log.Entries(NotAdmitted)[0].Message);
    }

    private VirtualMachine[] PlanWithHostsFiles(int size)
    {
        var all = Plan(size, "a name for each");
        Array.ForEach(all, one => one.HostName = $"web-{one.Number}");
        return all;
    }
}
