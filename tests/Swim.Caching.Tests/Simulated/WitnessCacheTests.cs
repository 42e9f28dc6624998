namespace Swim.Caching.Tests.Simulated;

/// <summary>R24.4: caches whose members have a witness. An instance is trusting if a value that it loads lasts for longer than MaxStaleTime.</summary>
public sealed class WitnessCacheTests : CacheTest
{
    private readonly VirtualDatabase _database;

    public WitnessCacheTests() => Cluster.Database = _database = new VirtualDatabase(Cluster);

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Tier", "Slow")]
    public void R24_4_A_lost_machine_costs_each_survivor_two_clearings(int size)
    {
        var all = Form(size);
        Lose(all[0]);
        Read(30);
        Array.ForEach(all[1..], Fill);
        Read(200);

        Assert.All(all[1..], one => Assert.True(one.Has(Price), ClearingsOf(one)));
        Assert.All(all[1..], one => Assert.Matches("^Vanished (Unconfirmed )?Recovered$", ClearingsOf(one)));
    }

    [Fact]
    public async Task The_page_tells_a_lost_machine_from_one_behind_a_partition()
    {
        var all = Form(3);
        Cluster.Network.Split([
            [1],
            [2],
            [3],
        ]);
        all[2].Machine.Crash();
        Read(30);
        var witness = MemberWitness.Of(all[0].Process.Context);
        var page = new WitnessPage
        {
            Keeper = Private.Read<ExtensionDriver<WitnessKeeper>>(witness, "_keeper"),
        };

        var content = await page.ReadAsync(new(all[0].Snapshot, Midnight, []), Deadline.Token);

        Assert.Equal(
            ["10.0.0.2:7946 cut-off", "10.0.0.3:7946 gone"],
            content!.Tables[0].Rows.Select(row => $"{row["member"]!["endpoint"]} {row["status"]}").Order()
        );
    }

    [Fact]
    public void R24_1_The_last_removal_of_an_instance_that_has_left_before_it_joined_is_not_missed()
    {
        var all = Form(2);
        Lose(all[0]);
        Read(30);
        var unknown = new VirtualCache(Cluster, Cluster.Add(seeds: all[0].Machine), Options);
        Read(1);
        unknown.Process.Leave();
        Read(4);
        Fill(all[1]);

        unknown.Memory.Remove(Price);
        unknown.Machine.Crash();
        Read(15);

        Assert.False(all[1].Has(Price));
    }

    [Fact]
    public void R24_4_The_instance_that_replaces_a_lost_one_trusts_its_memory_too()
    {
        Lose(Form(3)[0]);
        Read(15);
        var newcomer = Start();
        Read(35);

        Assert.True(IsTrusting(newcomer));
    }

    /// <summary>No operator could end that wait, because a member removes only the members that it knows.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Slow")]
    public void R24_4_Instances_that_a_newcomer_has_never_known_outnumber_it_only_while_they_run(bool areLost)
    {
        Options.WaitForAllInstances = true;
        var all = Form(4);
        Cluster.Split(all[0].Machine, all[1].Machine);
        Array.ForEach(areLost ? all[..2] : [], one => one.Machine.Crash());
        Read(30);
        var newcomer = new VirtualCache(Cluster, Cluster.Add(seeds: all[2].Machine), Options);
        Cluster.Split(all[0].Machine, all[1].Machine);
        Read(15);
        Assert.Equal(Standing.Unknown, newcomer.Machine.Member.Snapshot.StandingOf(all[0].Process.Identity));
        Array.ForEach(all[2..], one => one.Stop());
        Read(FaultRun.PartitionSeconds + 30);

        Assert.Equal(areLost, newcomer.Backplane.Report().IsTrusted);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R24_4_Both_sides_of_a_partition_trust_their_memories_until_the_other_removes_something()
    {
        var all = Form(3);
        Cluster.Split(all[0].Machine);
        Read(30);
        Assert.All(all, one => Assert.True(IsTrusting(one)));

        // Without a witness the majority would give up waiting in this time, and clear its memory.
        Array.ForEach(all[1..], Fill);
        Read(170);
        Assert.All(all[1..], one => Assert.True(one.Has(Price), ClearingsOf(one)));

        // A short outage of the database does not end the majority's wait either.
        _database.IsDown = true;
        Read(15);
        _database.Heal();
        Read(30);
        AssertRemovalTakesEffect(all[0], all[1]);
        AssertRemovalTakesEffect(all[2], all[0]);
        Read(15);
        Assert.All(all, one => Assert.True(IsTrusting(one)));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void R24_4_An_instance_that_was_written_off_during_an_outage_of_the_database_is_absent_again()
    {
        Options.MaxPartitionTime = TimeSpan.FromMinutes(2);
        var all = Form(3);
        _database.IsDown = true;
        Cluster.Split(all[0].Machine);
        Read(170);
        Assert.True(IsTrusting(all[1]));

        _database.Heal();
        Read(6);

        AssertRemovalTakesEffect(all[0], all[1]);
    }

    [Fact]
    public void R24_4_A_removal_that_no_renewal_has_counted_takes_effect()
    {
        var all = Form(3);
        Cluster.Split(all[0].Machine);
        Read(40);
        _database.Unreached.Add(all[0].Machine);

        AssertRemovalTakesEffect(all[0], all[1]);
    }

    [Fact]
    public void R24_4_A_removal_of_an_instance_that_has_regained_the_database_takes_effect()
    {
        var all = Form(3);
        Cluster.Split(all[0].Machine);
        _database.Unreached.Add(all[0].Machine);
        Read(40);
        _database.Heal();

        AssertRemovalTakesEffect(all[0], all[1]);
    }

    [Fact]
    public void R24_4_A_removal_of_an_instance_that_has_joined_the_other_side_takes_effect()
    {
        var all = Form(3);
        Cluster.Split(all[1].Machine, all[2].Machine);
        Read(20);
        var newcomer = Start();
        Read(40);

        AssertRemovalTakesEffect(newcomer, all[1]);
    }

    [Fact]
    public void R24_4_A_removal_of_an_instance_that_has_restarted_behind_a_long_partition_takes_effect()
    {
        var all = Form(2);
        Cluster.Split(all[1].Machine);
        Read(30);
        Caches.Add(new VirtualCache(Cluster, all[1].Machine, Options));
        Read(200);

        AssertRemovalTakesEffect(Caches[^1], all[0]);
    }

    [Fact]
    public void R24_4_An_instance_that_cannot_read_the_table_does_without_it()
    {
        var all = Form(3);
        Cluster.Split(all[0].Machine);
        Read(40);
        _database.Unreached.Add(all[1].Machine);

        AssertRemovalTakesEffect(all[0], all[1]);
        Assert.False(IsTrusting(all[1]));
    }

    [Fact]
    public void R24_4_An_absent_instance_without_a_witness_is_not_taken_for_quiet()
    {
        var all = Form(2);
        Cluster.Database = null;
        var old = Start();
        Read(15);
        Cluster.Split(old.Machine, all[1].Machine);
        Read(40);

        AssertRemovalTakesEffect(old, all[0]);
    }

    [Fact]
    public void R24_4_A_cache_that_waits_for_all_instances_does_not_use_the_witness()
    {
        Options.WaitForAllInstances = true;
        var all = Form(3);
        Cluster.Split(all[0].Machine);
        Read(40);

        Assert.All(all, one => Assert.True(one.Backplane.IsMemoryOff));
    }

    [Fact]
    public void R24_4_Without_a_MaxPartitionTime_a_renewed_row_makes_no_instance_absent_again()
    {
        Options.WaitForAllInstances = true;
        Options.MaxPartitionTime = TimeSpan.Zero;
        var all = Form(3);
        Cluster.Split(all[0].Machine);
        Read(20);

        Assert.True(IsTrusting(all[1]));
    }

    private void Lose(VirtualCache cache)
    {
        Cluster.Split(cache.Machine);
        cache.Machine.Crash();
    }

    private bool IsTrusting(VirtualCache cache)
    {
        Fill(cache);
        Read(11);
        return cache.Has(Price);
    }

    private void AssertRemovalTakesEffect(VirtualCache remover, VirtualCache reader)
    {
        Fill(reader);
        remover.Memory.Remove(Price);
        Read(Options.MaxStaleTime.TotalSeconds);
        Assert.False(reader.Has(Price));
    }
}
