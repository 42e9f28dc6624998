using Microsoft.Extensions.Caching.Hybrid;
using Swim.Host;

namespace Swim.Released.Behaviour;

/// <summary>Two instances have a cluster cache, and beside it a keyed cache that is meant to be local. One of them removes a key from that.</summary>
internal static class KeyedCache
{
    public const string Keeps = "the other keeps its value";
    public const string Loses = "the other loses its value";
    public const string IsMissing = "there are no caches";

    private const string Caching = "Swim.Caching.CachingBuilderExtensions, Swim.Caching";
    private const string Hybrid =
        "Microsoft.Extensions.DependencyInjection.HybridCacheServiceExtensions, Microsoft.Extensions.Caching.Hybrid";

    private const int MostReads = 60;
    private static readonly TimeSpan ReadPeriod = TimeSpan.FromMilliseconds(250);

    public static async Task<string> RemoveAsync(bool includesKeyedCaches, CancellationToken stop)
    {
        if (!LaterApi.Has(Caching))
        {
            return IsMissing;
        }

        var clusterName = Guid.NewGuid().ToString();
        var configure = includesKeyedCaches ? _ => { } : LaterApi.Setting("IncludeKeyedCaches", false);
        using var first = await StartAsync(clusterName, null, configure, stop);
        using var second = await StartAsync(clusterName, first, configure, stop);
        await Waiting.UntilAsync(() => Knows(first, second) && Knows(second, first), stop);
        await ReadAsync(second, "own", stop);

        await CacheOf(first).RemoveAsync("key", stop);
        using var pace = new PeriodicTimer(ReadPeriod);

        for (var read = 0; read < MostReads; read++)
        {
            if (await ReadAsync(second, "loaded again", stop) != "own")
            {
                return Loses;
            }

            await pace.WaitForNextTickAsync(stop);
        }

        return Keeps;
    }

    private static async Task<IHost> StartAsync(
        string clusterName,
        IHost? seed,
        Action<object> configure,
        CancellationToken stop
    )
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        var swim = builder.Services.AddSwim(options => PatientMember.Configure(options, clusterName, seed));
        LaterApi.Call(Hybrid, "AddKeyedHybridCache", builder.Services, "local");
        LaterApi.Call(Caching, "AddClusterCache", swim, configure);
        var host = builder.Build();
        await host.StartAsync(stop);
        return host;
    }

    private static bool Knows(IHost one, IHost other)
    {
        var identity = other.Services.GetRequiredService<ISwimCluster>().Identity;
        return one.Services.GetRequiredService<ISwimCluster>().GetMetadata(identity).Tags.Count > 0;
    }

    private static HybridCache CacheOf(IHost host) =>
        host.Services.GetRequiredKeyedService<HybridCache>("local");

    private static ValueTask<string> ReadAsync(IHost host, string loaded, CancellationToken stop) =>
        CacheOf(host).GetOrCreateAsync("key", _ => ValueTask.FromResult(loaded), cancellationToken: stop);
}
