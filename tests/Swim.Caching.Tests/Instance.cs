using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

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
internal sealed class Instance : IAsyncDisposable
{
    private bool _isDisposed;

    /// <summary>Builds the host, and does not start it.</summary>
    public Instance(Instance? seed = null, Setup? setup = null)
    {
        setup ??= new Setup();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(new FakeLoggerProvider(Log));
        var swim = builder.Services.AddSwim(options =>
        {
            options.Bind = "127.0.0.1:0";
            options.Preset = SwimPreset.Local;
            options.LeaveTimeout = Deadline.Generous;
            options.ConfigureNode = node => node with { Config = Patient(node.Config) };
            options.Seeds.Add($"{seed?.Cluster.LocalEndPoint}");
            setup.Member?.Invoke(options);
        });
        AddSecondLevel(builder.Services, setup);
        setup.Before?.Invoke(swim);
        swim.AddClusterCache(setup.Configure).AddClusterMemoryCache(setup.Configure, keyPrefix: "a");
        builder.Services.AddHybridCache();
        setup.After?.Invoke(swim);

        Host = builder.Build();
        Meters = new Meters(Host.Services);
    }

    public IHost Host { get; }

    public Meters Meters { get; }

    public FakeLogCollector Log { get; } = new();

    public ISwimCluster Cluster => Host.Services.GetRequiredService<ISwimCluster>();

    public HybridCache Cache => Host.Services.GetRequiredService<HybridCache>();

    /// <summary>Only its keys that begin with <c>a</c> are shared.</summary>
    public IMemoryCache Memory => Host.Services.GetRequiredService<IMemoryCache>();

    public Backplane Backplane => ((ClusterHybridCache)Cache).Backplane;

    /// <summary>What the caches have logged as warnings and errors.</summary>
    public IEnumerable<string> Warnings =>
        from record in Log.GetSnapshot()
        where record.Level >= LogLevel.Warning && record.Category == typeof(BackplaneService).FullName
        select record.Message;

    /// <summary>Completes when its caches have caught up, so that no earlier removal can still arrive.</summary>
    public static async Task<Instance> StartAsync(Instance? seed = null, Setup? setup = null)
    {
        var instance = new Instance(seed, setup);
        await instance.Host.StartAsync(Deadline.Token);
        await (seed is null ? Task.CompletedTask : KnowEachOtherAsync(seed, instance));
        await Deadline.UntilAsync(
            () => instance.Meters.AreAllTrusted,
            () => $"it joins and catches up: {string.Join('\n', instance.Log.GetSnapshot())}"
        );
        return instance;
    }

    public static Task KnowEachOtherAsync(Instance one, Instance other) =>
        Deadline.UntilAsync(() => one.Knows(other) && other.Knows(one), () => "they know each other");

    public HybridCache Keyed(object key) => Host.Services.GetRequiredKeyedService<HybridCache>(key);

    /// <inheritdoc cref="Reading.GetAsync"/>
    public Task<string> GetAsync(string key, string value) => Cache.GetAsync(key, value);

    /// <inheritdoc cref="Reading.LoadsAsync"/>
    public Task LoadsAsync(string key, string value) => Cache.LoadsAsync(key, value);

    /// <summary>Waits until the HybridCache has applied this number of removals of other instances.</summary>
    public Task AppliesAsync(int count) =>
        Deadline.UntilAsync(
            () => Meters.Sum("swim.cache.removals.applied") >= count,
            () =>
                $"{count} removals are applied, and not {Meters.Sum("swim.cache.removals.applied")}: "
                + string.Join('\n', Log.GetSnapshot().Where(record => record.Level >= LogLevel.Information))
        );

    public Task WarnsAsync(string text) =>
        Deadline.UntilAsync(
            () => Warnings.Any(warning => warning.Contains(text)),
            () => $"a warning has '{text}': {string.Join('\n', Warnings)}"
        );

    /// <summary>Clears the memory of the HybridCache in the same way that an unreadable message would.</summary>
    public void Clear() =>
        Backplane.Receive(new SwimMessage(SwimMessageKind.Message, Backplane.Topic, default, default));

    /// <summary>Disposes the host without stopping it.</summary>
    public async Task AbandonAsync()
    {
        _isDisposed = true;
        await ((IAsyncDisposable)Host).DisposeAsync();
        Meters.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        if (!_isDisposed)
        {
            await Host.StopAsync(Deadline.Token);
            await AbandonAsync();
        }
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

    /// <summary>No member is declared down, however busy the machine is.</summary>
    private static SwimConfig Patient(SwimConfig config) =>
        config with
        {
            SuspectToDownAfter = TimeSpan.FromMinutes(10),
            AccountableAccusers = false,
        };

    private bool Knows(Instance other) =>
        Cluster.GetMetadata(other.Cluster.Identity).Tags.ContainsKey(Backplane.Topic);
}
