using Microsoft.Extensions.Logging;

namespace Swim.Caching.Tests;

/// <summary>How an <see cref="Instance"/> differs from the usual one.</summary>
internal sealed record Setup
{
    /// <summary>The second level. Without one, the service has that of <c>AddDistributedMemoryCache</c>.</summary>
    public IDistributedCache? Shared { get; init; }

    public RedisServer? Redis { get; init; }

    public bool WaitsForAll { get; init; }

    public bool IncludesKeyedCaches { get; init; } = true;

    /// <summary>By default no time clears a cache, so only removals can make a test pass.</summary>
    public TimeSpan MaxStaleTime { get; init; } = TimeSpan.FromHours(1);

    public Action<SwimOptions>? Member { get; init; }

    /// <summary>Registers services before the caches are added.</summary>
    public Action<ISwimBuilder>? Before { get; init; }

    public Action<ISwimBuilder>? After { get; init; }

    public void Configure(ClusterCacheOptions options)
    {
        options.MaxStaleTime = MaxStaleTime;
        options.WaitForAllInstances = WaitsForAll;
        options.IncludeKeyedCaches = IncludesKeyedCaches;
    }
}

/// <summary>An instance of a service with both caches, in a real host on a loopback port.</summary>
internal sealed class Instance : TestHost
{
    /// <summary>Builds the host, and does not start it.</summary>
    public Instance(Instance? seed = null, Setup? setup = null)
    {
        setup ??= new Setup();
        var swim = AddMember(seed?.Cluster).Configure(options => setup.Member?.Invoke(options));
        AddSecondLevel(Builder.Services, setup);
        setup.Before?.Invoke(swim);
        swim.AddClusterCache(setup.Configure).AddClusterMemoryCache(setup.Configure, keyPrefix: "a");
        Builder.Services.AddHybridCache();
        setup.After?.Invoke(swim);
        Meters = Measure("swim.cache.");
    }

    public Meters Meters { get; }

    public bool AreAllTrusted =>
        Meters.Observe("swim.cache.trusted") is { Length: > 0 } gauges && gauges.All(gauge => gauge == 1);

    public HybridCache Cache => Services.GetRequiredService<HybridCache>();

    /// <summary>Only its keys that begin with <c>a</c> are shared.</summary>
    public IMemoryCache Memory => Services.GetRequiredService<IMemoryCache>();

    public Backplane Backplane => Services.GetRequiredService<ClusterHybridCache>().Backplane;

    /// <summary>What the caches have logged as warnings and errors.</summary>
    public IEnumerable<string> Warnings =>
        from record in Log.Of(Backplane.LogCategory)
        where record.Level >= LogLevel.Warning
        select record.Message;

    /// <summary>Completes when its caches have caught up, so that no earlier removal can still arrive.</summary>
    public static async Task<Instance> StartAsync(Instance? seed = null, Setup? setup = null)
    {
        var instance = await new Instance(seed, setup).StartedAsync();
        await (seed is null ? Task.CompletedTask : KnowEachOtherAsync(seed, instance));
        await Deadline.UntilAsync(
            () => instance.AreAllTrusted,
            () => $"it joins and catches up: {instance.Log}"
        );
        return instance;
    }

    public static Task KnowEachOtherAsync(Instance one, Instance other) =>
        Acquaintance.WaitAsync([one.Cluster, other.Cluster], said =>
            said.Tags.ContainsKey(one.Backplane.Topic)
        );

    /// <summary>The sum of a metric for one cache.</summary>
    public double Sum(string metric, string cache = "cache.default") => Meters.Sum(metric, cache);

    public HybridCache Keyed(object key) => Services.GetRequiredKeyedService<HybridCache>(key);

    /// <inheritdoc cref="Reading.GetAsync"/>
    public Task<string> GetAsync(string key, string value) => Cache.GetAsync(key, value);

    /// <inheritdoc cref="Reading.LoadsAsync"/>
    public Task LoadsAsync(string key, string value) => Cache.LoadsAsync(key, value);

    /// <summary>Waits until the HybridCache has applied this number of removals of other instances.</summary>
    public Task AppliesAsync(int count) =>
        Deadline.UntilAsync(
            () => Sum("swim.cache.removals.applied") >= count,
            () => $"{count} removals are applied, and not {Sum("swim.cache.removals.applied")}: {Log}"
        );

    public Task WarnsAsync(string text) =>
        Deadline.UntilAsync(
            () => Warnings.Any(warning => warning.Contains(text)),
            () => $"a warning has '{text}': {string.Join('\n', Warnings)}"
        );

    /// <summary>Clears the memory of the HybridCache, as another instance can ask for.</summary>
    public void Clear()
    {
        using var scope = Backplane.Driver.Enter();
        scope.Extension.Memory.Clear(ClearReason.Requested, "the test asked for that");
    }

    private static void AddSecondLevel(IServiceCollection services, Setup setup)
    {
        if (setup.Redis is { } redis)
        {
            // A busy machine must not make an operation fail.
            services.AddStackExchangeRedisCache(options =>
                options.Configuration = $"{redis.Address},connectTimeout=30000,asyncTimeout=30000"
            );
        }
        else if (setup.Shared is { } shared)
        {
            services.AddSingleton(shared);
        }
        else
        {
            services.AddDistributedMemoryCache();
        }
    }
}
