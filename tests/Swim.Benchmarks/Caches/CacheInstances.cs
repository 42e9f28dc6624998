using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Caching;
using Swim.Host;
using Swim.TestKit;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane.StackExchangeRedis;

namespace Swim.Benchmarks.Caches;

/// <summary>The cache of one process. The cache has no second level, and its entries outlast the benchmark.</summary>
internal interface ICacheInstance : IAsyncDisposable
{
    /// <summary>What the other instances need in order to find instance 0.</summary>
    string Address { get; }

    /// <summary>Whether this instance knows the other instances.</summary>
    bool IsReady { get; }

    /// <summary>Returns the cached value. After a miss, stores and returns <paramref name="loaded"/>.</summary>
    ValueTask<string> ReadAsync(string key, string loaded);

    ValueTask RemoveAsync(string key);
}

/// <summary>A service that calls <c>AddSwim().AddClusterCache()</c>, and encrypts its traffic.</summary>
internal sealed class SwimCacheInstance(IHost host, int instances) : ICacheInstance
{
    public static readonly HybridCacheEntryOptions LongLived = new()
    {
        Expiration = TimeSpan.FromDays(1),
        LocalCacheExpiration = TimeSpan.FromDays(1),
    };

    private readonly ISwimCluster _cluster = host.Services.GetRequiredService<ISwimCluster>();

    public HybridCache Cache { get; } = host.Services.GetRequiredService<HybridCache>();

    public string Address => _cluster.Identity.EndPoint.ToString();

    public bool IsReady => _cluster.Members.Count == instances - 1;

    public static async Task<ICacheInstance> StartAsync(CacheSetup setup) =>
        new SwimCacheInstance(
            await StartHostAsync(setup, swim =>
                swim.AddClusterCache(options => options.WaitForAllInstances = setup.Variant.WaitsForAll)
            ),
            setup.Instances
        );

    public static async Task<IHost> StartHostAsync(CacheSetup setup, Action<ISwimBuilder> addCache)
    {
        string[] seeds = setup.FirstAddress is { } seed
            ? [$"--Swim:Seeds={seed}"]
            : ["--Swim:AcknowledgedChecks=no-seeds"];
        var builder = new HostApplicationBuilder(
            new HostApplicationBuilderSettings
            {
                DisableDefaults = true,
                Args = ["--Swim:Bind=127.0.0.1:0", $"--Swim:Keys={setup.Key}", .. seeds],
            }
        );
        addCache(builder.Services.AddSwim());
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    public ValueTask<string> ReadAsync(string key, string loaded) =>
        Cache.GetOrCreateAsync(key, loaded, static (value, _) => ValueTask.FromResult(value), LongLived);

    public ValueTask RemoveAsync(string key) => Cache.RemoveAsync(key);

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }
}

/// <summary>FusionCache with its Redis backplane. Instance 0 owns the server, so that both end when their input closes.</summary>
internal sealed class FusionCacheInstance : ICacheInstance
{
    // FusionCache announces each load by default. Without a second level, the instances would then evict each other's entries.
    public static readonly FusionCacheEntryOptions LongLived = new(TimeSpan.FromDays(1))
    {
        SkipBackplaneNotifications = true,
    };

    private readonly FusionCache _cache = new(
        new FusionCacheOptions { WaitForInitialBackplaneSubscribe = true }
    );
    private readonly RedisServer? _server;

    private FusionCacheInstance(RedisServer? server, string address)
    {
        _server = server;
        Address = address;
        _cache.SetupBackplane(new RedisBackplane(new RedisBackplaneOptions { Configuration = address }));
    }

    public string Address { get; }

    public bool IsReady => true;

    public static async Task<ICacheInstance> StartAsync(CacheSetup setup)
    {
        var server = setup.FirstAddress is null ? await RedisServer.StartAsync() : null;
        return new FusionCacheInstance(server, setup.FirstAddress ?? server!.Address);
    }

    public ValueTask<string> ReadAsync(string key, string loaded) =>
        _cache.GetOrSetAsync(key, loaded, LongLived);

    public ValueTask RemoveAsync(string key) => _cache.RemoveAsync(key);

    public ValueTask DisposeAsync()
    {
        using (_server)
        {
            _cache.Dispose();
        }

        return default;
    }
}
