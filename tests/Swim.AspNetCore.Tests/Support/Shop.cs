using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Swim.Caching;
using Swim.Partitioning;
using Swim.ServiceDiscovery;

namespace Swim.AspNetCore.Tests.Support;

/// <summary>
/// A cluster on real sockets: instances of a service that uses every feature, and a bare member that uses none, as an agent does. Each has
/// a dashboard that allows control. The last in <see cref="Dashboards"/> is that of the bare member.
/// </summary>
internal sealed class Shop : IAsyncDisposable
{
    /// <summary>A text that would change a page or a terminal if it were obeyed.</summary>
    public const string Hostile = "<img src=x>\u001b[31m\u202Eevil";

    /// <summary>How the page and the tool show <see cref="Hostile"/>.</summary>
    public const string HostileShown = @"<img src=x>\u001B[31m\u202Eevil";

    public const string CacheTopic = "cache.prices";

    private static readonly TimeSpan ShortSettleTime = TimeSpan.FromMilliseconds(300);

    private readonly List<TestHost> _hosts = [];
    private readonly List<DashboardServer> _dashboards = [];

    public SwimNode Bare { get; private set; } = null!;

    public IReadOnlyList<DashboardServer> Dashboards => _dashboards;

    /// <summary>The work of each job, by the job's name. A job that is not listed succeeds.</summary>
    public ConcurrentDictionary<string, Func<CancellationToken, Task>> Work { get; } = [];

    public static async Task<Shop> StartAsync(int instances = 2, Action<ISwimBuilder>? configure = null)
    {
        var shop = new Shop();
        shop.Bare = SwimNode.Start(
            new()
            {
                BindEndPoint = new IPEndPoint(IPAddress.Loopback, 0),
                Config = Nodes.Patient,
                Name = "agent",
            }
        );

        for (var number = 1; number <= instances; number++)
        {
            await shop.AddInstanceAsync(number, configure ?? AddFeatures);
        }

        await Acquaintance.WaitAsync([shop.Bare, .. shop._hosts.Select(host => host.Cluster)]);
        shop._dashboards.Add(await DashboardServer.StartAsync(shop.Bare, new() { AllowControl = true }));
        return shop;
    }

    public static void AddFeatures(ISwimBuilder swim)
    {
        swim.Services.AddHybridCache();
        swim.AddOwnership()
            .AddClusterCache(cache => cache.Name = "prices")
            .AddClusterLeader("scheduler", leader => leader.SettleTime = ShortSettleTime)
            .AddMessageHandler("orders", (_, _, _) => default)
            .AnnounceService("stock", "http://*:8080");
        AddJob(swim, "import", "1s");
        AddJob(swim, "sync", "1s");
        AddJob(swim, "nightly-report", "0 3 1 1 *");
    }

    public static void AddJob(ISwimBuilder swim, string name, string schedule) =>
        swim.AddClusterJob<NamedJob>(job =>
        {
            job.HandOverAfterFailures = int.MaxValue;
            job.Name = name;
            job.Schedule = schedule;
        });

    public T Get<T>(int instance)
        where T : notnull => _hosts[instance].Services.GetRequiredService<T>();

    /// <summary>Makes one instance clear its memory, by sending it a batch of removals that it cannot read.</summary>
    public async Task ClearCacheAsync(int instance)
    {
        var target = Get<ISwimCluster>(instance).Identity;
        await Get<HybridCache>(instance).GetOrCreateAsync("secret-key", _ => ValueTask.FromResult(1));
        await Deadline.UntilAsync(
            () => Bare.Messenger.GetReceivers(CacheTopic).Contains(target),
            () => "the instance receives removals"
        );
        await Bare.Messenger.SendAsync(target, CacheTopic, new byte[] { 0xff }, Deadline.Token);
    }

    /// <summary>Ends an instance without a stop. Its member still leaves, unless <c>LeaveOnDispose</c> is off.</summary>
    public Task CrashAsync(int instance) => _hosts[instance].AbandonAsync();

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_dashboards.Select(dashboard => dashboard.DisposeAsync().AsTask()));
        await Task.WhenAll(_hosts.Select(host => host.AbandonAsync()));
        await Bare.DisposeAsync();
    }

    private async Task AddInstanceAsync(int number, Action<ISwimBuilder> configure)
    {
        var host = new TestHost();
        host.Builder.Services.AddSingleton(Work);
        var settleTime = number == 1 ? ShortSettleTime : TestHost.JoinerSettleTime;
        var swim = host.AddMember(Bare)
            .Configure(options => options.Name = $"web-{number}")
            .ConfigureClusterJobDefaults(job => job.SettleTime = settleTime);
        configure(swim);
        _hosts.Add(await host.StartedAsync());
        _dashboards.Add(await DashboardServer.StartAsync(host.Cluster, new() { AllowControl = true }));
    }

    private sealed class NamedJob(
        JobRun run,
        ConcurrentDictionary<string, Func<CancellationToken, Task>> work
    ) : IClusterJob
    {
        public Task RunAsync(CancellationToken cancellationToken) =>
            work.GetValueOrDefault(run.Name)?.Invoke(cancellationToken) ?? Task.CompletedTask;
    }
}
