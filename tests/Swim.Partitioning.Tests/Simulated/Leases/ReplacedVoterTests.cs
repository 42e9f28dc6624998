using static Swim.FaultSimulation.ScriptedFaults;

namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.2, R22.3, R22.6: a majority replaces a silent voter without a long wait. Member 0 is the holder.</summary>
public sealed class ReplacedVoterTests : LeasedCluster
{
    /// <summary>The lost member, whether a new instance starts before an old one stops, the mode, and whether there is a witness.</summary>
    public static MatrixTheoryData<int, bool, bool, bool> Deployments =>
        new([0, 2], [false, true], [false, true], [false, true]);

    [Theory, MemberData(nameof(Deployments))]
    [Trait("Tier", "Slow")]
    public void R22_3_A_deployment_after_a_lost_machine_stops_no_job(
        int lost,
        bool startsFirst,
        bool isStrict,
        bool hasWitness
    )
    {
        Cluster.Database = hasWitness ? new VirtualDatabase(Cluster) : null;
        Form(3, isStrict ? Strict : null)[lost].Lose();
        Cluster.Run(30);

        AssertDeploymentStopsNoJob(startsFirst);
    }

    [Theory]
    [InlineData(2, true, true)]
    [InlineData(2, false, true)]
    [InlineData(4, true, true)]
    [InlineData(4, true, false)]
    [InlineData(4, false, false)]
    public void R24_2_A_deployment_after_a_won_tie_stops_no_job(int size, bool losesHolder, bool startsFirst)
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        var all = Form(size);
        Array.ForEach(losesHolder ? all[..(size / 2)] : all[(size / 2)..], machine => machine.Lose());
        Cluster.Run(30);

        AssertDeploymentStopsNoJob(startsFirst);
    }

    [Fact]
    public void R24_2_A_voter_that_has_lost_a_tie_begins_no_second_lease_after_a_deployment()
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        var all = Form(2);
        all[1].IsUnplugged = true;
        Cluster.Run(20);
        Cluster.Deploy([all[0]], startsFirst: true);
        all[1].IsUnplugged = false;
        Cluster.Run(60);

        Assert.Single(Job.Runners);
        JobHistory.CheckStrictly(Job.History);
    }

    [Fact]
    public void R22_13_A_lease_moves_to_a_newcomer_only_when_that_needs_no_silent_voter()
    {
        var all = Form(2);
        all[1].Lose();
        var newcomer = Cluster.Add(null, all[0]);
        newcomer.Job = Job;
        newcomer.Start();
        var lease = all[0].Process.Job!.Lease;
        Cluster.Run(60);

        Assert.Contains(newcomer.Identity, lease.Staying);
        Assert.False(lease.MayMoveTo(newcomer.Identity));
        Cluster.Within(90, () => lease.MayMoveTo(newcomer.Identity));
    }

    [Fact]
    public void R22_3_A_deployment_that_begins_five_seconds_after_a_follower_is_lost_stops_no_job()
    {
        Form(3)[2].Lose();
        Cluster.Run(5);
        Cluster.Deploy(Cluster.Running, startsFirst: true);

        Assert.Single(Job.Runners);
        Assert.InRange(LongestPause(from: 0), 0, 2);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void R22_3_A_voter_that_was_cut_off_and_not_replaced_still_helps_when_the_holder_is_lost(
        int cutOff
    )
    {
        var all = Form(3);
        all[cutOff].IsUnplugged = true;
        Cluster.Run(60);
        Assert.Single(Job.Runners).Lose();
        all[cutOff].IsUnplugged = false;

        UntilRun(Job.History.Count + 1, 24);
    }

    [Fact]
    public void R22_3_The_tiebreaker_of_two_replaces_the_other_after_the_long_wait()
    {
        var all = Form(2);
        all[1].Lose();
        Cluster.Run(125);
        Cluster.Deploy([all[0]], startsFirst: true);

        Assert.Single(Job.Runners);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void R22_2_A_voter_that_was_paused_through_a_deployment_begins_no_second_lease(bool isStrict)
    {
        Cluster.Names["instances"] = [System.Net.IPEndPoint.Parse("10.0.0.1:7946")];
        var all = Form(3, (isStrict ? Strict : Defaults) with { Seeds = [SeedAddress.Parse("instances")] });
        all[2].Process.Pause(50);
        Cluster.Run(22);
        Cluster.Deploy(all[..2], startsFirst: true);
        Cluster.Names["instances"] = [.. Cluster.Running.Select(one => one.EndPoint)];
        Cluster.Run(60);

        Assert.True(Cluster.IsWhole);
        Assert.DoesNotContain(Job.History, run => run.Process == all[2].Process);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void R22_2_The_survivor_takes_over_as_soon_as_the_machines_of_the_others_have_restarted(int size)
    {
        var all = Form(size);
        Array.ForEach(all[..^1], machine => machine.Lose());
        Cluster.Run(40);

        foreach (var machine in all[..^1])
        {
            machine.IsUnplugged = false;
            machine.Options = Defaults with { Seeds = [all[^1].Seed] };
            machine.Start();
        }

        UntilRun(2, 3);
    }

    [Fact]
    public void R22_4_Two_holders_with_the_same_number_become_one_after_a_partition()
    {
        Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        var all = Form(4);

        // A poll has no number, but its electorate (the set of voters) does. All members count on from a number whose clock is ahead.
        var ahead = ElectorateOf(
            Midnight.AddDays(1).ToUnixTimeMilliseconds(),
            [.. all.Select(one => one.Identity)]
        );
        var poll = PollOf(NewsOf(ahead));
        Array.ForEach(all[1..], other => Ask(all[0], other, poll));
        Cluster.Split(all[..2]);
        Ask(all[1], all[0], poll);
        Cluster.Within(200, () => Job.Holders is [_, _]);
        Cluster.Run(5);
        Assert.Single(Job.History.TakeLast(2).DistinctBy(run => run.Occasion.HolderNumber));

        Cluster.Network.Heal();
        Cluster.Within(90, () => Cluster.IsWhole);
        Cluster.Run(30);
        Assert.Single(Job.Runners);
    }

    private void AssertDeploymentStopsNoJob(bool startsFirst)
    {
        var first = Job.History.Count - 1;
        Cluster.Deploy(Cluster.Running, startsFirst);

        Assert.Single(Job.Runners);
        Assert.InRange(LongestPause(from: first), 0, 2);
        JobHistory.CheckStrictly(Job.History);
    }

    private double LongestPause(int from) =>
        Job
            .History.Skip(from)
            .Zip(Job.History.Skip(from + 1), (one, next) => next.BeganAt - one.EndedAt!.Value)
            .Max();
}
