using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Swim.Caching;
using Swim.Partitioning;
using Swim.ServiceDiscovery;

namespace Swim.Web.Tests.Lifetime;

/// <summary>An instance of an application that has every feature.</summary>
internal sealed class FullService : TestWebHost
{
    private static readonly string ClusterKey = SwimKey.Create().Reveal();

    public FullService(FullService? seed = null, Action<ISwimBuilder>? configure = null)
    {
        // Each instance has its own user profile, as on its own machine.
        Builder.Services.AddSingleton(_ => new Folder());
        Builder.Services.AddSingleton(provider => new Web.DataProtection.DefaultFolder(
            provider.GetRequiredService<Folder>()["profile"]
        ));
        var services = Builder.Services;
        services.AddSingleton(Runs);
        services.AddHealthChecks().AddCheck("database", () => HealthCheckResult.Healthy(), ["ready"]);
        services.AddDataProtection().PersistKeysToSwim();
        services.AddSignalR().AddSwim();
        var settleTime = seed is null ? TimeSpan.FromMilliseconds(1) : JoinerSettleTime;
        var swim = AddMember(seed?.Cluster)
            .Configure(options => options.Keys.Add(ClusterKey))
            .Configure(options => options.DrainTime = TimeSpan.FromMilliseconds(20))
            .AddClusterCache(cache => cache.MaxStaleTime = TimeSpan.FromHours(1))
            .AddClusterJob<Work>(job => job.SettleTime = settleTime)
            .AddClusterLeader("lead", job => job.SettleTime = settleTime)
            .AddClusterPresence()
            .AnnounceService("shop")
            .AddOwnerForwarding();
        configure?.Invoke(swim);
        App.MapHub<QuietHub>("/chat");
        App.MapGet("/{id}", () => "").ForwardToOwner("id");
    }

    /// <summary>Has null for each start of a run of the job here, and the state of the member for each end of a run.</summary>
    public ConcurrentQueue<ConnectionState?> Runs { get; } = [];

    public HybridCache Cache => Services.GetRequiredService<HybridCache>();

    public IKeyManager Keys => Services.GetRequiredService<IKeyManager>();

    public IClusterLeader Leader => Services.GetRequiredService<IClusterLeader>();

    public IClientProxy Clients => Services.GetRequiredService<IHubContext<QuietHub>>().Clients.All;

    /// <summary>
    /// The warnings and errors of the features, and the errors of the member. The warning that a job outlasts its settle time is left out,
    /// because that time can be one millisecond here. <see cref="Runs"/> shows whether the job has ended in time.
    /// </summary>
    public IEnumerable<string> Complaints =>
        from entry in Log.GetSnapshot()
        where entry.Category!.StartsWith("Swim", StringComparison.Ordinal)
        where entry.Level >= (entry.Category == typeof(SwimNode).FullName ? LogLevel.Error : LogLevel.Warning)
        where entry.Id.Name != "DoesNotEnd"
        select entry.Message;

    public static FullService In(SwimTestCluster cluster) =>
        new(null, swim => swim.Services.IsolateSwim(cluster));

    public ValueTask<string> GetAsync(string key, string loaded) =>
        Cache.GetOrCreateAsync(key, _ => ValueTask.FromResult(loaded), cancellationToken: Deadline.Token);

    internal sealed class QuietHub : Hub;

    private sealed class Work(ConcurrentQueue<ConnectionState?> runs, ISwimCluster cluster) : IClusterJob
    {
        public async Task RunAsync(CancellationToken cancellationToken)
        {
            runs.Enqueue(null);
            await Task.Delay(Timeout.Infinite, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            runs.Enqueue(cluster.ConnectionState);
        }
    }
}
