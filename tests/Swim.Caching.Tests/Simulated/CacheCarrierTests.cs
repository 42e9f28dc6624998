namespace Swim.Caching.Tests.Simulated;

/// <summary>R20.13, R20.14: caches need neither the thread pool nor TCP.</summary>
public sealed class CacheCarrierTests : CacheTest
{
    [Fact]
    public void A_starved_instance_applies_and_confirms_removals_and_causes_no_clearing()
    {
        var caches = Form(3);
        caches[2].Process.Scheduler.IsPoolStarved = true;
        Read(30);
        Fill(Start());
        Read(30);

        AssertRemovalArrives(caches[0], caches[2]);
    }

    [Fact]
    public void Without_TCP_entries_stay_and_removals_arrive()
    {
        Cluster.Network.HasStreams = false;
        var caches = Form(3);
        Read(60);

        AssertRemovalArrives(caches[0], caches[2]);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Without_TCP_a_crash_costs_one_clearing(int size)
    {
        Cluster.Network.HasStreams = false;
        var caches = Form(size);
        caches[^1].Machine.Crash();
        Read(60);

        Assert.Equal("Vanished", ClearingsOf(caches[0]));
    }

    private void AssertRemovalArrives(VirtualCache from, VirtualCache to)
    {
        var waiting = from.RemoveAndWait(Price);
        Cluster.Run(0.1);

        Assert.True(waiting is { IsCompleted: true, Result: true });
        Assert.False(to.Has(Price));
        AssertNoClearings();
    }
}
