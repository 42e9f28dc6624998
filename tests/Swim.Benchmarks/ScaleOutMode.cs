using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Host;
using Swim.Partitioning;

namespace Swim.Benchmarks;

/// <summary>Three real instances in this process grow to dozens, once with one job and once with keyed workers, which have 257 leases.</summary>
internal sealed class ScaleOutMode(bool hasWorkers) : IAsyncDisposable
{
    public const string Name = "scale-out";

    private const int FirstInstances = 3;
    private const int Keys = 12;

    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan BalanceDelay = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan WatchTime = TimeSpan.FromSeconds(40);

    private readonly List<IHost> _hosts = [];

    // The instance of each run that has begun, in the order of the runs of its key.
    private readonly ConcurrentQueue<(string Key, NodeIdentity Instance)> _runs = [];
    private readonly TaskCompletionSource _allRun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _running;

    public static async Task<int> RunAsync(int[] sizes, bool isJson)
    {
        var report = new Report(isJson);

        foreach (var size in sizes)
        {
            foreach (var hasWorkers in (bool[])[false, true])
            {
                await Console.Error.WriteLineAsync(
                    $"growing to {size} instances, and watching them for {WatchTime.TotalSeconds} s"
                );
                await using var mode = new ScaleOutMode(hasWorkers);
                report.Add(await mode.MeasureAsync(size));
            }
        }

        return 0;
    }

    public async ValueTask DisposeAsync()
    {
        // A stop begins on its caller's thread, and the instances must not hand their leases to each other one by one.
        await Task.WhenAll(_hosts.Select(host => Task.Run(() => host.StopAsync())));
        _hosts.ForEach(host => host.Dispose());
    }

    private async Task<object> MeasureAsync(int size)
    {
        await GrowToAsync(FirstInstances);
        await _allRun.Task.WaitAsync(TestKit.Deadline.Longest);

        // The groups without keys get their holders too.
        await Task.Delay(TimeSpan.FromSeconds(5));
        var bytes = GC.GetTotalAllocatedBytes();
        var processor = Environment.CpuUsage.TotalTime;
        await GrowToAsync(size);
        await Task.Delay(WatchTime);
        var stays = _runs
            .GroupBy(run => run.Key, run => run.Instance)
            .SelectMany(instances => instances.Zip(instances.Skip(1), (earlier, later) => earlier == later))
            .ToList();
        return new
        {
            work = hasWorkers ? "workers" : "job",
            instances = size,
            allocatedMegabytes = (GC.GetTotalAllocatedBytes() - bytes) >> 20,
            processorSeconds = Math.Round((Environment.CpuUsage.TotalTime - processor).TotalSeconds, 1),
            running = _running,
            moved = stays.Count(hasStayed => !hasStayed),
            cancelledInPlace = stays.Count(hasStayed => hasStayed),
        };
    }

    private async Task GrowToAsync(int size)
    {
        while (_hosts.Count < size)
        {
            var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new());
            var swim = builder.Services.AddSingleton(this).AddSwim(Configure);
            _ = hasWorkers
                ? swim.AddKeyedWorkers<Work>(ReadKeysAsync, options => options.BalanceDelay = BalanceDelay)
                : swim.AddClusterJob<Work>();
            var host = builder.Build();
            await host.StartAsync();
            _hosts.Add(host);
            await Task.Delay(StartPause);
        }

        void Configure(SwimOptions options)
        {
            options.Bind = "127.0.0.1:0";
            options.AcknowledgedChecks.Add("no-key");
            options.AcknowledgedChecks.Add("no-seeds");

            foreach (var seed in _hosts.Take(FirstInstances))
            {
                options.Seeds.Add($"{seed.Services.GetRequiredService<ISwimCluster>().LocalEndPoint}");
            }
        }

        static Task<IEnumerable<string>> ReadKeysAsync(IServiceProvider services, CancellationToken stop) =>
            Task.FromResult(Enumerable.Range(0, Keys).Select(key => $"tenant-{key}"));
    }

    private async Task RunUntilCancelledAsync(string key, NodeIdentity instance, CancellationToken stop)
    {
        _runs.Enqueue((key, instance));

        if (Interlocked.Increment(ref _running) == (hasWorkers ? Keys : 1))
        {
            _allRun.TrySetResult();
        }

        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.Decrement(ref _running);
    }

    private sealed class Work(ScaleOutMode mode, ISwimCluster cluster) : IClusterJob, ISwimKeyedWorker
    {
        public Task RunAsync(CancellationToken cancellationToken) =>
            mode.RunUntilCancelledAsync("job", cluster.Identity, cancellationToken);

        public Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken) =>
            mode.RunUntilCancelledAsync(run.Key, cluster.Identity, cancellationToken);
    }
}
