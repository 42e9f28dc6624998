using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;

namespace Swim.Caching.Adapters.Tests;

/// <summary>The instances of a service in one test, on real sockets.</summary>
internal sealed class Instances : IAsyncDisposable
{
    private readonly List<TestWebHost> _started = [];
    private readonly UdpClient _silent = new(new IPEndPoint(IPAddress.Loopback, 0));

    /// <summary>A seed that never answers, so that its instance cannot be sure that it gets all removals.</summary>
    public string SilentSeed => $"{_silent.Client.LocalEndPoint}";

    /// <summary>Keeps entries from expiring during a test, so that only removals can make the test pass.</summary>
    public static void NeverExpire(ClusterCacheOptions options) =>
        options.MaxStaleTime = TimeSpan.FromHours(1);

    public static void WaitForAll(ClusterCacheOptions options)
    {
        NeverExpire(options);
        options.WaitForAllInstances = true;
    }

    /// <summary>Clears the memory at all instances, as `swim event` does.</summary>
    public static async Task RequestClearingAsync(TestHost instance, string topic) =>
        await instance.Cluster.PublishAsync(topic, "clear"u8.ToArray(), Deadline.Token);

    public static Task UntilAsync(Func<Task<bool>> holds, string what) =>
        Deadline.PollAsync(holds, () => what);

    /// <param name="add">Adds the services.</param>
    /// <param name="map">Adds the endpoints.</param>
    /// <param name="seed">Null to join the first instance, and empty to stay alone.</param>
    public async Task<TestWebHost> StartAsync(
        Action<ISwimBuilder> add,
        Action<WebApplication>? map = null,
        string? seed = null
    )
    {
        var first = seed is null ? _started.FirstOrDefault() : null;
        var instance = new TestWebHost();
        add(
            instance
                .AddMember(first?.Cluster)
                .Configure(options =>
                {
                    // All instances end at once, so no member may be left to answer a leave.
                    options.LeaveTimeout = TimeSpan.FromSeconds(1);
                    options.Seeds.Add(seed ?? "");
                })
        );
        _started.Add(instance);
        map?.Invoke(instance.App);
        await instance.StartAsync(Deadline.Token);
        await Deadline.UntilAsync(
            () =>
                first is null
                || instance.Cluster.RecentProbes.Count(probe => probe.RoundTrip is not null) > 2,
            () => "it joins"
        );
        await (
            first is null ? Task.CompletedTask : Acquaintance.WaitAsync([first.Cluster, instance.Cluster])
        );
        return instance;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_started.Select(instance => instance.AbandonAsync())).Within("the instances end");
        _silent.Dispose();
    }
}
