using Swim.Caching;

namespace Swim.Caching.Tests.Simulated;

/// <summary>Instances with caches in the virtual cluster. The key <c>stays</c> is never removed, so only a clearing drops it.</summary>
public abstract class CacheTest
{
    private protected const string Price = "price";
    private protected const string Stays = "stays";

    private protected VirtualCluster Cluster { get; } = new();

    private protected ClusterCacheOptions Options { get; } = new();

    private protected List<VirtualCache> Caches { get; } = [];

    private protected virtual bool HasOwnCaches => false;

    /// <summary>Starts an instance that joins through those that run.</summary>
    private protected VirtualCache Start(SwimNodeOptions? options = null)
    {
        var seeds = Caches.Where(one => one.Process.IsRunning && !one.IsStopping).Select(one => one.Machine);
        Caches.Add(new VirtualCache(Cluster, Cluster.Add(options, [.. seeds]), Options, HasOwnCaches));
        return Caches[^1];
    }

    /// <summary>Leaves no stream for syncs, which then continue by datagrams after some seconds. Messages still pass.</summary>
    private protected void DelayFirstSync() =>
        (Cluster.Network.HasStreams, Cluster.CarriesSegment) = (false, (_, segment) => !segment.IsOfStream);

    /// <summary>Starts instances, lets them settle, and caches both keys with the value 1 at each.</summary>
    private protected VirtualCache[] Form(int size, SwimNodeOptions? options = null)
    {
        for (var count = 0; count < size; count++)
        {
            Start(options);
            Cluster.Run(0.5);
        }

        Cluster.Run(15);
        Caches.ForEach(Fill);
        return [.. Caches];
    }

    private protected static void Fill(VirtualCache cache)
    {
        cache.Get(Price, 1);
        cache.Get(Stays, 1);
    }

    /// <summary>Runs while each instance that can reads <c>stays</c> ten times a second.</summary>
    private protected void Read(double seconds)
    {
        for (var left = seconds; left > 0; left -= 0.1)
        {
            Caches.Where(one => one.IsAvailable).ToList().ForEach(one => one.Get(Stays, 1));
            Cluster.Run(Math.Min(left, 0.1));
        }
    }

    private protected static string ClearingsOf(VirtualCache cache) => string.Join(' ', cache.Clearings);

    private protected void AssertNoClearings() => Assert.All(Caches, one => Assert.Empty(one.Clearings));
}
