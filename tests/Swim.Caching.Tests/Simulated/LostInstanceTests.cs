namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.3: who trusts its memory again after machines were lost, and when.</summary>
public sealed class LostInstanceTests : CacheTest
{
    private const int Distrusted = 3;
    private const int Trusted = 4;

    [Theory]
    [InlineData(2, 1, true)]
    [InlineData(4, 2, true)]
    [InlineData(3, 2, false)]
    public void Survivors_trust_their_memory_after_MaxPartitionTime_if_they_are_at_least_half(
        int size,
        int lost,
        bool trusts
    )
    {
        Options.MaxPartitionTime = TimeSpan.FromSeconds(30);
        var caches = Form(size);

        Lose(caches[^lost..]);
        Read(90);
        caches[0].Clearings.Clear();
        Read(30);

        Assert.Equal(trusts, caches[0].Clearings.Count == 0);
    }

    [Fact]
    public void A_sole_survivor_clears_its_memory_when_the_other_returns_and_doubts_again_when_it_is_cut_off()
    {
        Options.MaxPartitionTime = TimeSpan.Zero;
        var caches = Form(2);
        Lose(caches[1]);
        Read(60);
        caches[0].Get(Price, 1);
        caches[1].Memory.Remove(Price);
        Read(30);
        Assert.True(caches[0].Has(Price));

        Cluster.Network.Heal();
        Read(100);
        Assert.False(caches[0].Has(Price));

        // This member has no cache, so no absence stands for it. Instances that join through it would be missed.
        var other = Cluster.Start(null, caches[0].Machine);
        Read(10);
        caches[1].Stop();
        Read(60);
        Cluster.Split(other);
        Read(60);
        caches[0].Clearings.Clear();
        Read(30);
        Assert.NotEmpty(caches[0].Clearings);
    }

    [Fact]
    public void R20_9_An_instance_that_has_no_free_thread_when_the_others_return_keeps_the_bound()
    {
        var caches = Form(3);
        var reader = caches[0];
        Lose(reader);

        // The messenger has given up the others by then, and its thread has ended for lack of work.
        Cluster.Run(100);
        reader.Process.Scheduler.LacksThreads = true;
        Cluster.Network.Heal();
        Cluster.Within(30, () => reader.Snapshot.Members.Count == 2);
        Cluster.Run(1);
        Fill(reader);
        caches[1].Memory.Remove(Price);
        Cluster.Run(Options.MaxStaleTime.TotalSeconds);

        Assert.False(reader.Has(Price));
    }

    [Theory]
    [InlineData(40)]
    [InlineData(200)]
    public void The_doubt_lasts_as_long_as_MaxPartitionTime_says(int seconds)
    {
        Options.MaxPartitionTime = TimeSpan.FromSeconds(seconds);
        var caches = Form(2);

        Lose(caches[1]);
        Read(seconds);
        Assert.Single(caches[0].Log.Entries(Distrusted));
        Assert.Empty(caches[0].Log.Entries(Trusted));

        // The time counts from the verdict on the lost instance.
        Read(30);
        Assert.Single(caches[0].Log.Entries(Trusted));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(25)]
    public void During_the_doubt_an_entry_lives_as_long_as_MaxStaleTime_says(int seconds)
    {
        Options.MaxStaleTime = TimeSpan.FromSeconds(seconds);
        var caches = Form(2);
        Lose(caches[1]);
        Read(40);
        caches[0].Clearings.Clear();

        Read(3 * seconds);

        Assert.InRange(caches[0].Clearings.Count, 2, 4);
    }

    /// <summary>Cuts the machines off, because a lost machine refuses no connection and so looks like a partition.</summary>
    private void Lose(params VirtualCache[] lost) => Cluster.Split([.. lost.Select(cache => cache.Machine)]);

    [Fact]
    public void R21_3_Instances_that_have_left_during_a_partition_do_not_outnumber_the_others_for_good()
    {
        var caches = Form(5);
        Cluster.Split(caches[0].Machine);
        Cluster.Run(30);
        Array.ForEach(caches[2..], one => one.Stop());
        Cluster.Run(5);
        Cluster.Network.Heal();
        Cluster.Run(FaultRun.PartitionSeconds);

        Assert.True(caches[0].Backplane.Report().IsTrusted);
    }

    [Fact]
    public void R22_17_A_cache_keeps_its_bound_until_the_seeds_have_dropped_a_silent_instance()
    {
        var listed = Defaults with { Seeds = [SeedAddress.Parse("web")] };
        Cluster.Names["web"] =
        [
            .. Enumerable
                .Range(1, 3)
                .Select(last => new System.Net.IPEndPoint(
                    new System.Net.IPAddress([10, 0, 0, (byte)last]),
                    7946
                )),
        ];
        var caches = Form(3, listed);
        Read(60);
        Lose(caches[2]);
        Read(400);
        var report = caches[0].Backplane.Report();
        Assert.False(report.IsTrusted);
        Assert.Contains($"run: swim remove \"{caches[2].Process.Identity}\"", report.Doubt);

        Cluster.Names["web"] = Cluster.Names["web"][..2];
        Assert.InRange(Cluster.Within(140, () => caches[0].Backplane.Report().IsTrusted), 120, 140);
    }
}
