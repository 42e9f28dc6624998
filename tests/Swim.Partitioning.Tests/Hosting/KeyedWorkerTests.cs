using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Partitioning.Tests.Hosting;

/// <summary>R22.14: keyed workers in real hosts.</summary>
public sealed class KeyedWorkerTests
{
    private readonly Tenants _tenants = new()
    {
        Keys = [.. Enumerable.Range(0, 40).Select(number => $"tenant-{number}")],
    };

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Hosts_share_the_keys_follow_their_changes_and_take_over_from_one_that_stops()
    {
        await using var first = await StartAsync();
        await UntilAsync(() => _tenants.CountAt(first) == 40);
        await using var second = await StartAsync(first);
        await UntilAsync(() => _tenants.CountAt(second) >= 18 && _tenants.AreAllRunning);

        _tenants.Keys = [.. _tenants.Keys.Skip(1), "new"];
        await UntilAsync(() => _tenants.AreAllRunning);

        await first.StopAsync(Deadline.Token);
        Assert.Equal(0, _tenants.CountAt(first));
        await UntilAsync(() => _tenants.CountAt(second) == 40);
        Assert.Empty(_tenants.Faults);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_worker_that_fails_starts_again_in_a_new_scope_and_is_counted()
    {
        _tenants.FailsOnce = "tenant-3";
        await using var host = Create();
        var meters = host.Measure("swim.worker.");
        await host.StartedAsync();

        await host.Log.SaysAsync("The worker TenantSync for tenant-3 failed");
        await UntilAsync(() => _tenants.AreAllRunning);

        Assert.Equal(2, _tenants.Running["tenant-3"].Run.Attempt);
        Assert.Equal(1, _tenants.ScopesEnded);
        Assert.Equal(1, meters.Sum("swim.worker.failures"));
        await UntilAsync(() => meters.Observe("swim.worker.running") is [40]);
        meters.AssertAsDocumented("docs/telemetry.md");
        Assert.Throws<InvalidOperationException>(host.Services.GetRequiredService<SwimKeyedWorkerRun>);
    }

    [Theory]
    [InlineData("Name")]
    [InlineData("RefreshInterval")]
    [InlineData("BalanceDelay")]
    [InlineData("MaxRestartDelay")]
    [InlineData("LeaseTime")]
    public void An_option_out_of_bounds_is_named(string option)
    {
        var property = typeof(SwimKeyedWorkerOptions).GetProperty(option)!;

        var failure = Assert.Throws<ArgumentException>(() =>
            Add(new ServiceCollection().AddSwim(), options =>
                property.SetValue(options, option == "Name" ? "" : TimeSpan.Zero)
            )
        );

        Assert.Equal(option, failure.ParamName);
    }

    [Theory]
    [InlineData(" ", 1000, "Name")]
    [InlineData("a\nb", 1000, "Name")]
    [InlineData("a b", 99, "MaxRestartDelay")]
    public void An_odd_option_is_refused(string name, int milliseconds, string option) =>
        Assert.Throws<ArgumentException>(option, () =>
            Add(new ServiceCollection().AddSwim(), options =>
                (options.Name, options.MaxRestartDelay) = (name, TimeSpan.FromMilliseconds(milliseconds))
            )
        );

    [Fact]
    public void Workers_need_a_name_of_their_own_and_there_are_at_most_sixteen_kinds()
    {
        var swim = Add(new ServiceCollection().AddSwim(), null);
        Assert.Contains("Give each its own", Assert.Throws<ArgumentException>(() => Add(swim, null)).Message);

        foreach (var number in Enumerable.Range(1, 15))
        {
            Add(swim, options => options.Name = $"kind-{number}");
        }

        var failure = Assert.Throws<InvalidOperationException>(() =>
            Add(swim, options => options.Name = "more")
        );
        Assert.Contains("at most 16 kinds", failure.Message);
    }

    private static ISwimBuilder Add(ISwimBuilder swim, Action<SwimKeyedWorkerOptions>? configure) =>
        swim.AddKeyedWorkers<TenantSync>(
            (services, _) =>
                Task.FromResult<IEnumerable<string>>(services.GetRequiredService<Tenants>().Keys),
            configure
        );

    private Task UntilAsync(Func<bool> holds) =>
        Deadline.UntilAsync(holds, () =>
            $"{_tenants.Running.Count} workers run. {string.Join(' ', _tenants.Faults)}"
        );

    private Task<TestHost> StartAsync(TestHost? seed = null) => Create(seed).StartedAsync();

    private TestHost Create(TestHost? seed = null) =>
        TestHost.Create(
            swim => Add(swim, Quicken).Services.AddSingleton(_tenants).AddScoped<TenantScope>(),
            seed?.Cluster
        );

    private static void Quicken(SwimKeyedWorkerOptions options)
    {
        options.SettleTime = TimeSpan.FromSeconds(1);
        options.BalanceDelay = TimeSpan.FromSeconds(1);
        options.RefreshInterval = TimeSpan.FromMilliseconds(100);
    }

    private sealed class Tenants
    {
        public int ScopesEnded;

        public required string[] Keys { get; set; }
        public string? FailsOnce { get; set; }
        public ConcurrentDictionary<string, (ISwimCluster At, SwimKeyedWorkerRun Run)> Running { get; } = [];
        public ConcurrentQueue<string> Faults { get; } = [];
        public bool AreAllRunning => Running.Keys.ToHashSet().SetEquals(Keys);

        public int CountAt(TestHost host) => Running.Values.Count(one => one.At == host.Cluster);
    }

    private sealed class TenantScope(SwimKeyedWorkerRun run, Tenants tenants) : IDisposable
    {
        public string Key => run.Key;

        public void Dispose() => Interlocked.Increment(ref tenants.ScopesEnded);
    }

    private sealed class TenantSync(Tenants tenants, TenantScope scope, ISwimCluster cluster)
        : ISwimKeyedWorker
    {
        public async Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken)
        {
            if (run.Key == tenants.FailsOnce && run.Attempt == 1)
            {
                throw new IOException("No route");
            }

            if (scope.Key != run.Key || !tenants.Running.TryAdd(run.Key, (cluster, run)))
            {
                tenants.Faults.Enqueue($"{run.Key} has two workers, or the scope of {scope.Key}.");
            }

            await Task.Delay(Timeout.Infinite, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            tenants.Running.TryRemove(run.Key, out _);
        }
    }
}
