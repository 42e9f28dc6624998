namespace Swim.Caching.Tests.Simulated;

/// <summary>R23.2: a cache does not wait for an instance that an operator has removed.</summary>
public sealed class RemovedInstanceTests : CacheTest
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void The_memory_is_trusted_after_the_removal_and_cleared_if_the_instance_comes_back(int size)
    {
        Options.MaxPartitionTime = Timeout.InfiniteTimeSpan;
        var caches = Form(size);
        var (survivor, lost) = (caches[^1], caches[0]);
        Cluster.Split(lost.Machine);
        Read(60);
        Assert.NotEqual(0, ClearingsWithin(survivor, 60));

        caches[1].Machine.Remove(lost.Machine);
        Read(15);
        Assert.Equal(0, ClearingsWithin(survivor, 200));

        survivor.Get(Price, 1);
        lost.Memory.Remove(Price);
        Cluster.Network.Heal();
        Read(100);
        Assert.False(survivor.Has(Price));
    }

    private int ClearingsWithin(VirtualCache cache, double seconds)
    {
        var before = cache.Clearings.Count;
        Read(seconds);
        return cache.Clearings.Count - before;
    }
}
