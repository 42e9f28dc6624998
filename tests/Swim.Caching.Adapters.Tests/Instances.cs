using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Swim.Caching.Adapters.Tests;

/// <summary>The instances of a service in one test, on real sockets.</summary>
internal sealed class Instances : IAsyncDisposable
{
    private readonly List<WebApplication> _started = [];
    private readonly UdpClient _silent = new(new IPEndPoint(IPAddress.Loopback, 0));

    /// <summary>A seed that never answers, so that its instance cannot be sure that it gets all removals.</summary>
    public string SilentSeed => $"{_silent.Client.LocalEndPoint}";

    /// <summary>No time clears the memory, so only removals can make a test pass.</summary>
    public static void NeverExpire(ClusterCacheOptions options) =>
        options.MaxStaleTime = TimeSpan.FromHours(1);

    public static void WaitForAll(ClusterCacheOptions options)
    {
        NeverExpire(options);
        options.WaitForAllInstances = true;
    }

    public static ISwimCluster ClusterOf(WebApplication instance) =>
        instance.Services.GetRequiredService<ISwimCluster>();

    /// <summary>Clears the memory at all instances, as `swim event` does.</summary>
    public static async Task RequestClearingAsync(WebApplication instance, string topic) =>
        await ClusterOf(instance).PublishAsync(topic, "clear"u8.ToArray(), Deadline.Token);

    public static Task UntilAsync(Func<Task<bool>> holds, string what) =>
        Deadline.PollAsync(holds, () => what);

    /// <param name="add">Adds the services.</param>
    /// <param name="map">Adds the endpoints.</param>
    /// <param name="seed">Null to join the first instance, and empty to stay alone.</param>
    public async Task<WebApplication> StartAsync(
        Action<ISwimBuilder> add,
        Action<WebApplication>? map = null,
        string? seed = null
    )
    {
        var first = seed is null ? _started.FirstOrDefault() : null;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting();
        add(
            builder.Services.AddSwim(options =>
                Configure(options, first is null ? seed ?? "" : $"{ClusterOf(first).LocalEndPoint}")
            )
        );

        var instance = builder.Build();
        _started.Add(instance);
        map?.Invoke(instance);
        await instance.StartAsync(Deadline.Token);
        await Deadline.UntilAsync(
            () =>
                first is null
                || ClusterOf(instance).RecentProbes.Count(probe => probe.RoundTrip is not null) > 2,
            () => "it joins"
        );
        return instance;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_started.Select(instance => instance.DisposeAsync().AsTask()))
            .Within("the instances end");
        _silent.Dispose();
    }

    /// <summary>No member is declared down, however busy the machine is.</summary>
    private static void Configure(SwimOptions options, string seed)
    {
        options.Bind = "127.0.0.1:0";
        options.Preset = SwimPreset.Local;
        options.LeaveTimeout = TimeSpan.FromSeconds(1);
        options.Seeds.Add(seed);
        options.ConfigureNode = node =>
            node with
            {
                Config = node.Config with
                {
                    SuspectToDownAfter = TimeSpan.FromMinutes(10),
                    AccountableAccusers = false,
                },
            };
    }
}
