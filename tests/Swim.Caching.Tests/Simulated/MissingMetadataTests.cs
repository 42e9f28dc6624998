using Swim.Host;

namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.4: a newcomer whose first sync is late waits for the metadata of others, but not for metadata that a member never sends.</summary>
public sealed class MissingMetadataTests : CacheTest
{
    public MissingMetadataTests() => Options.MaxStaleTime = TimeSpan.FromSeconds(3);

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 20)]
    [InlineData(3, 20)]
    public void R21_4_A_member_without_metadata_does_not_prolong_the_wait(int instances, double age)
    {
        var plain = Cluster.Start(null, [.. Form(instances).Select(one => one.Machine)]).HideMetadata();
        Cluster.Run(age);
        Cluster.Network.HasStreams = false;
        var newcomer = StartBeside(plain);
        InterruptJoin(newcomer);

        Read(8);

        AssertKeepsEntries(newcomer);
    }

    [Fact]
    public void R21_4_A_sync_ends_the_wait_without_an_equal_digest()
    {
        var plain = Cluster.Start(null, Form(1)[0].Machine).HideMetadata();
        Cluster.Run(20);
        Cluster.Network.HasStreams = false;
        var newcomer = StartBeside(plain);
        InterruptJoin(newcomer);

        Cluster.Within(10, () => newcomer.Others.Any());

        Assert.False(newcomer.Process.Context.View.AwaitsMetadata);
    }

    [Fact]
    public void R21_4_An_equal_digest_ends_the_wait_without_a_sync()
    {
        var plain = Cluster.Start().HideMetadata();
        Cluster.Run(20);
        Cluster.Network.HasStreams = false;
        var newcomer = StartBeside(plain);
        InterruptJoin(newcomer, seconds: 4.5);

        Cluster.Within(5, () => !newcomer.Process.Context.View.AwaitsMetadata);
    }

    [Fact]
    public void R21_4_Two_newcomers_that_agree_only_with_each_other_keep_the_bound()
    {
        var remover = Form(3)[0];
        Cluster.Network.HasStreams = false;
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
    /// Drops the newcomer's packets briefly. Without TCP the first sync needs seconds anyway, so the member stops waiting before that sync ends.
    /// </summary>
    private void InterruptJoin(VirtualCache newcomer, double seconds = 3)
    {
        Cluster.Run(0.5);
        Cluster.Split(newcomer.Machine);
        Cluster.Run(seconds);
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
