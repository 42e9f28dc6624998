using static Swim.FaultSimulation.ScriptedFaults;

namespace Swim.Caching.Tests.Simulated;

/// <summary>R24.6, R25.3: a witness or StrictGuarantees keeps the bound of a cache when a running instance looks as if it had ended.</summary>
public sealed class ForgedEndCacheTests : CacheTest
{
    /// <summary>The fault, whether the members are strict, and whether they have a witness.</summary>
    public static IEnumerable<TheoryDataRow<string, bool, bool>> Faults =>
        from fault in new[] { Partition, Firewall, ReusedAddress, NewMemberAtAddress }
        from mode in new (bool IsStrict, bool HasWitness)[] { (true, false), (true, true), (false, true) }
        select new TheoryDataRow<string, bool, bool>(fault, mode.IsStrict, mode.HasWitness);

    [Theory, MemberData(nameof(Faults))]
    [Trait("Tier", "Slow")]
    public void R25_3_A_removal_behind_a_long_fault_takes_effect_within_the_bound(
        string fault,
        bool isStrict,
        bool hasWitness
    )
    {
        Cluster.Database = hasWitness ? new VirtualDatabase(Cluster) : null;
        var all = Form(3, isStrict ? Strict : null);
        Cluster.CutOff(all[2].Machine, fault);
        Read(180);
        Fill(all[0]);
        all[2].Memory.Remove(Price);
        Read(Options.MaxStaleTime.TotalSeconds + 0.1);

        Assert.False(all[0].Has(Price));
    }

    [Fact]
    public void R25_3_An_absence_outlasts_a_deployment_and_ends_when_an_operator_removes_the_process()
    {
        var all = Form(2, Strict);
        var crashed = all[0].Process.Identity;
        all[0].Machine.Crash();
        Read(20);
        var newcomer = Start(Strict);
        Read(20);
        all[1].Stop();
        Read(200);
        Assert.False(IsTrusting(newcomer));
        Assert.Contains($"swim remove \"{crashed}\"", newcomer.Log.Entries(3)[^1].Message);

        newcomer.Machine.Remove(crashed);
        Read(5);
        Assert.True(IsTrusting(newcomer));
    }

    [Fact]
    public void R25_3_The_removal_of_a_process_that_has_left_holds_at_an_instance_that_missed_the_leave()
    {
        var all = Form(2, Strict);
        var (stopped, unaware) = (all[0], all[1]);
        var process = stopped.Process.Identity;

        // The process refutes this outage, which raises its incarnation.
        Cluster.Split(stopped.Machine);
        Read(20);
        Cluster.Network.Heal();
        Read(30);

        // The two newcomers spend the gossip of the leave on each other.
        var newcomers = new[]
        {
            Cluster.Add(Strict, stopped.Machine),
            Cluster.Add(Strict, stopped.Machine, unaware.Machine),
        };
        Cluster.Split(unaware.Machine);
        Array.ForEach(newcomers, one => one.Start());
        Read(20);
        stopped.Stop();
        Read(90);
        Cluster.Network.Heal();
        Read(30);
        Assert.Equal(Standing.Silent, unaware.Snapshot.StandingOf(process));
        Assert.False(IsTrusting(unaware));

        newcomers[0].Remove(process);
        Read(5);
        Assert.True(IsTrusting(unaware));
    }

    [Theory]
    [InlineData(true, 25)]
    [InlineData(false, 8)]
    public void R24_6_A_witness_confirms_the_crash_of_an_instance_that_restarts_at_its_address(
        bool isStrict,
        double seconds
    )
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        var all = Form(3, isStrict ? Strict : null);
        all[2].Machine.Crash();
        var restarted = new VirtualCache(Cluster, all[2].Machine, Options);
        Caches.Add(restarted);
        Read(seconds);

        Assert.True(IsTrusting(all[0]));
        Assert.True(IsTrusting(restarted));
    }

    [Fact]
    public void R25_3_The_log_names_each_process_for_which_a_strict_cache_waits()
    {
        var all = Form(3, Strict);
        List<NodeIdentity> crashed = [];

        for (var count = 0; count < 2; count++)
        {
            crashed.Add(all[2].Machine.Identity);
            all[2].Machine.Crash();
            Caches.Add(new VirtualCache(Cluster, all[2].Machine, Options));
            Read(20);
        }

        var advice = all[0].Log.Entries(3)[^1].Message;
        Assert.All(crashed, process => Assert.Contains($"swim remove \"{process}\"", advice));
        Assert.True(all[0].Backplane.Report().AsksForRemoval);
    }

    [Theory]
    [InlineData(ReusedAddress)]
    [InlineData(NewMemberAtAddress)]
    public void R24_6_An_instance_that_was_taken_for_ended_is_absent_again_once_it_renews_its_row(
        string fault
    )
    {
        Cluster.Database = new VirtualDatabase(Cluster);
        var all = Form(3);
        Cluster.Database.Unreached.Add(all[2].Machine);
        Cluster.CutOff(all[2].Machine, fault);
        Read(60);
        Cluster.Database.Heal();
        Read(20);
        Fill(all[0]);
        all[2].Memory.Remove(Price);
        Read(Options.MaxStaleTime.TotalSeconds + 0.1);

        Assert.False(all[0].Has(Price));
    }

    [Fact]
    public void R25_3_A_normal_stop_costs_a_strict_cache_nothing()
    {
        Form(3, Strict)[0].Stop();
        Read(60);

        Assert.All(Caches[1..], one => Assert.Empty(one.Clearings));
    }

    private bool IsTrusting(VirtualCache cache)
    {
        Fill(cache);
        Read(2 * Options.MaxStaleTime.TotalSeconds);
        return cache.Has(Price);
    }
}
