using Swim.Host;

namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.4: a newcomer whose first sync is late waits for the metadata of others, but only for a limited time.</summary>
public sealed class MissingMetadataTests : CacheTest
{
    public MissingMetadataTests() => Options.MaxStaleTime = TimeSpan.FromSeconds(3);

    [Fact]
    public void R21_4_The_wait_outlasts_an_interrupted_join_and_ends_when_the_metadata_has_arrived()
    {
        var old = Form(3)[0];
        Cluster.Run(20);
        DelayFirstSync();
        var newcomer = StartBeside(old.Machine);
        InterruptJoin(newcomer);

        Cluster.Within(15, () => !newcomer.Process.Context.View.AwaitsMetadata);

        Assert.Equal(3, newcomer.Process.Context.View.Snapshot!.Members.Count);
        Assert.False(newcomer.Process.Context.View.Snapshot.LacksAnyMetadata());
    }

    [Fact]
    public void R21_4_A_younger_member_without_metadata_causes_no_wait_after_the_fetch()
    {
        var cache = Form(2)[0];

        Cluster.Start(null, cache.Machine).HideMetadata();
        Cluster.Run(1);

        Assert.True(cache.Process.Context.View.Snapshot!.LacksAnyMetadata());
        Assert.False(cache.Process.Context.View.AwaitsMetadata);
        AssertKeepsEntries(cache);
    }

    [Fact]
    public void R21_4_Two_newcomers_that_agree_only_with_each_other_keep_the_bound()
    {
        var remover = Form(3)[0];
        DelayFirstSync();
        VirtualCache[] newcomers = [Start(), Start()];
        Array.ForEach(newcomers, Fill);
        remover.Memory.Remove(Price);
        Cluster.Run(0.5);

        Cluster.Split(newcomers[0].Machine, newcomers[1].Machine);
        Cluster.Run(3);

        Assert.All(newcomers, one => Assert.DoesNotContain(remover.Process.Identity, one.Others));
        Assert.All(newcomers, one => Assert.False(one.Has(Price)));
    }

    [Fact]
    public void R21_4_The_wait_ends_after_30_seconds_if_no_sync_completes()
    {
        var mute = VirtualCluster.Defaults with
        {
            Config = VirtualCluster.Defaults.Config with { Syncs = false },
        };
        var plain = Cluster.Start(mute).HideMetadata();
        var newcomer = StartBeside(plain);

        Read(31);

        Assert.True(newcomer.Process.Context.View.AwaitsMetadata);
        AssertKeepsEntries(newcomer);
    }

    private VirtualCache StartBeside(VirtualMachine seed) =>
        Start(VirtualCluster.Defaults with { Seeds = [seed.Seed] });

    /// <summary>
    /// Drops the newcomer's packets briefly. Without a stream the first sync needs seconds anyway, so the member stops waiting before that sync ends.
    /// </summary>
    private void InterruptJoin(VirtualCache newcomer)
    {
        Cluster.Run(0.5);
        Cluster.Split(newcomer.Machine);
        Cluster.Run(3);
        Assert.True(newcomer.Process.Context.View.AwaitsMetadata);
        Cluster.Network.Heal();
    }

    private void AssertKeepsEntries(VirtualCache cache)
    {
        Fill(cache);
        Cluster.Run(5);
        Assert.True(cache.Has(Price));
    }
}
