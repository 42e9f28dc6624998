using Microsoft.Extensions.Caching.Memory;

namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.2: how entries expire after a machine is lost, without a witness.</summary>
public sealed class KeyExpiryTests : CacheTest
{
    private const int Keys = 200;

    [Fact]
    public void R21_2_Each_key_is_loaded_once_in_MaxStaleTime_and_each_second_has_about_the_same_load()
    {
        var (one, other) = LoseOneOfThree();
        LoadAll(one);
        LoadAll(other, 1);
        var loads = Enumerable
            .Range(0, 30)
            .Select(_ => (One: LoadAll(one), Other: LoadAll(other, 1)))
            .ToList();

        Assert.Equal(3 * Keys, loads.Sum(second => second.One.Count));
        Assert.All(loads, second => Assert.InRange(second.One.Count, Keys / 25, Keys / 5));
        Assert.InRange(loads.Sum(second => second.One.Intersect(second.Other).Count()), 0, Keys);
        Assert.DoesNotContain(Swim.Caching.ClearReason.Unconfirmed, one.Clearings);
    }

    [Fact]
    public void R21_2_A_load_that_takes_longer_than_MaxStaleTime_is_not_served()
    {
        var (cache, _) = LoseOneOfThree();
        var entry = cache.BeginLoad(Price).SetValue(1);
        Cluster.Run(10);
        Assert.False(cache.Has(Price));

        entry.Dispose();
        Assert.False(cache.Has(Price));
    }

    [Fact]
    public void R21_2_A_memory_that_cannot_drop_a_key_is_cleared_once_in_MaxStaleTime()
    {
        var (cache, _) = LoseOneOfThree();
        cache.ExpiresByKey = false;
        Read(10);
        cache.Clearings.Clear();
        Read(30);

        Assert.Equal("Unconfirmed Unconfirmed Unconfirmed", ClearingsOf(cache));
        Assert.Equal(0, cache.Expiries);
    }

    [Fact]
    public void R21_2_A_value_that_is_loaded_from_another_entry_is_never_older_than_MaxStaleTime()
    {
        var (cache, _) = LoseOneOfThree();

        for (var turn = 0; turn < 150; turn++)
        {
            foreach (var key in Enumerable.Range(0, 20))
            {
                Assert.InRange(Cluster.Seconds - PriceOf(key), 0, 10);
                Assert.InRange(
                    Cluster.Seconds - cache.Memory.GetOrCreate($"page:{key}", _ => PriceOf(key)),
                    0,
                    10
                );
            }

            Cluster.Run(0.25);
        }

        double PriceOf(int key) => cache.Memory.GetOrCreate($"price:{key}", _ => Cluster.Seconds);
    }

    private (VirtualCache, VirtualCache) LoseOneOfThree()
    {
        var all = Form(3);
        Cluster.Split(all[0].Machine);
        all[0].Machine.Crash();
        Cluster.Within(20, () => all[1..].All(one => one.Clearings.Count > 0));
        Cluster.Run(1);
        return (all[1], all[2]);
    }

    /// <summary>Returns the keys that were missing, and then lets time pass.</summary>
    private List<int> LoadAll(VirtualCache cache, double seconds = 0)
    {
        var missing = Enumerable.Range(0, Keys).Where(key => !cache.Has($"key:{key}")).ToList();
        missing.ForEach(key => cache.Get($"key:{key}", 1));
        Cluster.Run(seconds);
        return missing;
    }
}
