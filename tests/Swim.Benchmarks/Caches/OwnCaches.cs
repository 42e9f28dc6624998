using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;
using Swim.Caching;
using Swim.Host;
using Swim.TestKit;

namespace Swim.Benchmarks.Caches;

/// <summary>An application's own cache, in which each text is a key.</summary>
internal sealed class OwnCache : ISwimInvalidationHandler
{
    private readonly ConcurrentDictionary<string, string> _values = new();

    public ValueTask<string> ReadAsync(string key, string loaded) => new(_values.GetOrAdd(key, loaded));

    public void Drop(string key) => _values.TryRemove(key, out _);

    public Task InvalidateAsync(string text, CancellationToken cancellationToken)
    {
        Drop(text);
        return Task.CompletedTask;
    }

    public Task ClearAsync(CancellationToken cancellationToken)
    {
        _values.Clear();
        return Task.CompletedTask;
    }
}

/// <summary>A service that calls <c>AddClusterInvalidation</c>, and encrypts its traffic.</summary>
internal sealed class OwnCacheWithSwim(IHost host, int instances) : ICacheInstance
{
    private readonly ISwimCluster _cluster = host.Services.GetRequiredService<ISwimCluster>();
    private readonly OwnCache _cache = host.Services.GetRequiredService<OwnCache>();
    private readonly ISwimInvalidationPublisher<OwnCache> _others = host.Services.GetRequiredService<
        ISwimInvalidationPublisher<OwnCache>
    >();

    public string Address => _cluster.Identity.EndPoint.ToString();

    public bool IsReady => _cluster.Members.Count == instances - 1;

    public static async Task<ICacheInstance> StartAsync(CacheSetup setup) =>
        new OwnCacheWithSwim(
            await SwimCacheInstance.StartHostAsync(setup, swim => swim.AddClusterInvalidation<OwnCache>()),
            setup.Instances
        );

    public ValueTask<string> ReadAsync(string key, string loaded) => _cache.ReadAsync(key, loaded);

    public ValueTask RemoveAsync(string key)
    {
        _cache.Drop(key);
        return new(_others.PublishAsync(key));
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }
}

/// <summary>An application's own cache that Redis's pub/sub invalidates. Instance 0 owns the server, and a publish does not wait for its reply.</summary>
internal sealed class OwnCacheWithRedis(RedisServer? server, string address, ConnectionMultiplexer redis)
    : ICacheInstance
{
    private static readonly RedisChannel Channel = RedisChannel.Literal("invalidations");

    private readonly OwnCache _cache = new();
    private readonly ISubscriber _subscriber = redis.GetSubscriber();

    public string Address => address;

    public bool IsReady => true;

    public static async Task<ICacheInstance> StartAsync(CacheSetup setup)
    {
        var server = setup.FirstAddress is null ? await RedisServer.StartAsync() : null;
        var address = setup.FirstAddress ?? server!.Address;
        var instance = new OwnCacheWithRedis(
            server,
            address,
            await ConnectionMultiplexer.ConnectAsync(address)
        );
        await instance._subscriber.SubscribeAsync(Channel, (_, key) => instance._cache.Drop(key!));
        return instance;
    }

    public ValueTask<string> ReadAsync(string key, string loaded) => _cache.ReadAsync(key, loaded);

    public ValueTask RemoveAsync(string key)
    {
        _cache.Drop(key);
        return new(_subscriber.PublishAsync(Channel, key, CommandFlags.FireAndForget));
    }

    public async ValueTask DisposeAsync()
    {
        await redis.DisposeAsync();
        server?.Dispose();
    }
}
