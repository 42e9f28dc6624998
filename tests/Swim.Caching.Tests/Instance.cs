using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Host;

namespace Swim.Caching.Tests;

/// <summary>An instance of a service with both caches. No time clears them, so only removals can make a test pass.</summary>
internal sealed class Instance(IHost host) : IAsyncDisposable
{
    public ISwimCluster Cluster => host.Services.GetRequiredService<ISwimCluster>();

    public HybridCache Cache => host.Services.GetRequiredService<HybridCache>();

    public IMemoryCache Memory => host.Services.GetRequiredService<IMemoryCache>();

    public static async Task<Instance> StartAsync(Instance? seed = null, IDistributedCache? shared = null)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder
            .Services.AddSwim(options =>
            {
                (options.Bind, options.Preset) = ("127.0.0.1:0", SwimPreset.Local);
                options.ConfigureNode = node => node with { Config = Patient(node.Config) };
                options.Seeds.Add($"{seed?.Cluster.LocalEndPoint}");
            })
            .AddClusterCache(options => options.MaxStaleTime = TimeSpan.FromHours(1))
            .AddClusterMemoryCache(options => options.MaxStaleTime = TimeSpan.FromHours(1));
        builder.Services.AddHybridCache();
        _ = shared is null
            ? builder.Services.AddDistributedMemoryCache()
            : builder.Services.AddSingleton(shared);

        var host = builder.Build();
        await host.StartAsync(Deadline.Token);
        var instance = new Instance(host);

        // What is removed before it has joined does not reach it.
        await Deadline.UntilAsync(
            () =>
                seed is null || instance.Cluster.RecentProbes.Count(probe => probe.RoundTrip is not null) > 2,
            () => "it joins"
        );
        return instance;
    }

    /// <summary>The cached value, or else this one. The tag is the first letter of the key.</summary>
    public async Task<string> GetAsync(string key, string value) =>
        await Cache.GetOrCreateAsync(
            key,
            _ => ValueTask.FromResult(value),
            tags: [key[..1]],
            cancellationToken: Deadline.Token
        );

    public Task LoadsAsync(string key, string value) =>
        Deadline.UntilAsync(
            () => Task.Run(() => GetAsync(key, value)).Result == value,
            () => $"{key} is {value}"
        );

    /// <summary>Clears the memory of the HybridCache, as a message does that it cannot read.</summary>
    public Task ClearAsync()
    {
        var backplane = ((ClusterHybridCache)Cache).Backplane;
        backplane.Receive(new SwimMessage(SwimMessageKind.Message, backplane.Topic, default, default));
        return Task.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync(Deadline.Token);
        host.Dispose();
    }

    /// <summary>No member is declared down, however busy the machine is.</summary>
    private static SwimConfig Patient(SwimConfig config) =>
        config with
        {
            SuspectToDownAfter = TimeSpan.FromMinutes(10),
            AccountableAccusers = false,
        };
}
