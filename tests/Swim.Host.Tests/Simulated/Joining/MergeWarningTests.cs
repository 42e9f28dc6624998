namespace Swim.Host.Tests.Simulated;

/// <summary>A merge of two running clusters through the address of an earlier member is logged, and no other arrival is.</summary>
public sealed class MergeWarningTests
{
    private const int Merged = 63;

    public static TheoryData<int> RandomSeeds => [.. Enumerable.Range(1, 10)];

    [Theory]
    [InlineData(true, 15)]
    [InlineData(false, 15)]
    [InlineData(true, 200)]
    [InlineData(false, 200)]
    [Trait("Tier", "Slow")]
    public void A_cluster_warns_when_it_reaches_a_member_of_another_at_an_old_address(
        bool crashes,
        int vacancy
    )
    {
        for (var randomSeed = 1; randomSeed <= 5; randomSeed++)
        {
            var cluster = new VirtualCluster(randomSeed);
            var (production, staging) = (StartCluster(cluster, 3), StartCluster(cluster, 2));
            var heir = Inherit(cluster, production[2], crashes, vacancy, staging);

            cluster.Split(production);
            heir.Start();
            cluster.Within(10, () => heir.Sees(staging));
            cluster.Network.Heal();

            AssertWarnsOfMerge(cluster, heir);
        }
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(true, 20)]
    [InlineData(false, 20)]
    [Trait("Tier", "Slow")]
    public void A_cluster_warns_when_it_reaches_the_new_instance_before_its_seeds_do(bool crashes, int delay)
    {
        for (var randomSeed = 1; randomSeed <= 5; randomSeed++)
        {
            var cluster = new VirtualCluster(randomSeed);
            var (production, staging) = (StartCluster(cluster, 3), StartCluster(cluster, 2));
            var heir = Inherit(cluster, production[2], crashes, vacancy: 15, staging);

            cluster.Split(staging);
            heir.Start();
            cluster.Within(120, () => heir.Sees(production[..2]));
            cluster.Run(delay);
            cluster.Network.Heal();

            AssertWarnsOfMerge(cluster, heir);
        }
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void A_rolling_restart_gives_no_warning(bool keepsAddresses, bool crashes)
    {
        var cluster = new VirtualCluster();
        var all = StartCluster(cluster, 5);

        foreach (var index in new[] { 4, 3, 2, 1, 0, 1, 2, 3, 4 })
        {
            Assert.Equal(0, all[index].Logged(Merged));
            End(all[index], crashes);
            cluster.Run(2);
            all[index] = keepsAddresses ? all[index].Start() : cluster.Start(null, all[(index + 1) % 5]);
            cluster.Run(12);
        }

        cluster.Within(120, () => cluster.IsWhole);
        AssertNoWarning(cluster);
    }

    [Theory]
    [MemberData(nameof(RandomSeeds))]
    [Trait("Tier", "Slow")]
    public void A_partition_that_heals_gives_no_warning_even_if_both_sides_have_changed(int randomSeed)
    {
        var cluster = new VirtualCluster(randomSeed);
        var all = StartCluster(cluster, 6);
        var (near, far) = (cluster.Add(null, all[0]), cluster.Add(null, all[3]));
        cluster.Split([.. all[3..], far]);
        cluster.Run(30);
        near.Start();
        far.Start();
        all[1].Start();
        all[4].Start();
        cluster.Run(60);

        cluster.Network.Heal();
        cluster.Within(120, () => cluster.IsWhole);

        AssertNoWarning(cluster);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_merge_through_a_seed_gives_no_warning(bool isSeedRestarted)
    {
        var cluster = new VirtualCluster();
        var (one, other) = (StartCluster(cluster, 3), StartCluster(cluster, 3));

        if (isSeedRestarted)
        {
            one[0].Options = one[0].Options with { Seeds = [other[0].Seed] };
            one[0].Start();
        }
        else
        {
            cluster.Start(null, one[0], other[0]);
        }

        cluster.Within(300, () => cluster.IsWhole);
        AssertNoWarning(cluster);
    }

    [Fact]
    public void A_merge_long_after_a_restart_gives_no_warning()
    {
        var cluster = new VirtualCluster();
        var (one, other) = (StartCluster(cluster, 3), StartCluster(cluster, 3));
        one[2].Start();
        cluster.Run(300);

        cluster.Start(null, one[0], other[0]);
        cluster.Within(300, () => cluster.IsWhole);

        AssertNoWarning(cluster);
    }

    /// <summary>Starts a cluster whose only seed is its first member, and lets it run for a minute.</summary>
    private static VirtualMachine[] StartCluster(VirtualCluster cluster, int size)
    {
        var seed = cluster.Add();
        seed.Options = seed.Options with { Seeds = [seed.Seed] };
        VirtualMachine[] all =
        [
            seed.Start(),
            .. Enumerable.Range(1, size - 1).Select(_ => cluster.Start(null, seed)),
        ];
        cluster.Run(60);
        return all;
    }

    /// <summary>Ends a member, and returns a machine with its address and other seeds, which has not started.</summary>
    private static VirtualMachine Inherit(
        VirtualCluster cluster,
        VirtualMachine earlier,
        bool crashes,
        int vacancy,
        VirtualMachine[] seeds
    )
    {
        End(earlier, crashes);
        cluster.Run(vacancy);
        earlier.IsUnplugged = true;
        var heir = cluster.Add(null, seeds);
        heir.EndPoint = earlier.EndPoint;
        return heir;
    }

    private static void End(VirtualMachine machine, bool crashes)
    {
        if (crashes)
        {
            machine.Crash();
        }
        else
        {
            machine.Stop();
        }
    }

    private static void AssertWarnsOfMerge(VirtualCluster cluster, VirtualMachine heir)
    {
        cluster.Within(300, () => cluster.IsWhole);
        cluster.Run(60);
        var warnings = cluster.Running.SelectMany(one => one.Process.Log.Entries(Merged)).ToList();

        Assert.NotEmpty(warnings);
        Assert.All(warnings, warning => Assert.StartsWith($"A process at {heir.EndPoint},", warning.Message));
        Assert.All(cluster.Running, one => Assert.InRange(one.Logged(Merged), 0, 1));
    }

    private static void AssertNoWarning(VirtualCluster cluster)
    {
        cluster.Run(60);
        Assert.Empty(cluster.Running.SelectMany(one => one.Process.Log.Entries(Merged)));
    }
}
