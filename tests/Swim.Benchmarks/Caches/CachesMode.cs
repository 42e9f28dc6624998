using Swim.TestKit;

namespace Swim.Benchmarks.Caches;

/// <summary>Compares Swim's caches with FusionCache. <c>measurements/caches.md</c> has the method and the figures.</summary>
internal sealed class CachesMode(CachesOptions options)
{
    private const int MaxRounds = 90;

    // The rates of removals. A round lasts a second, so the lowest rate needs more rounds for enough samples.
    private static readonly (int PerSecond, int QuietRounds)[] Loads = [(1_000, 20), (10_000, 20), (10, 60)];

    private readonly List<object> _misses = [];
    private readonly List<object> _waits = [];
    private readonly List<object> _hits = [];
    private int _faults;

    /// <summary>Returns 1 if a removal did not arrive or an instance failed, and 2 for a wrong option.</summary>
    public static async Task<int> RunAsync(string[] arguments)
    {
        try
        {
            await (
                arguments is [CommandLoop.Option]
                    ? InstanceProgram.RunAsync()
                    : new CachesMode(CachesOptions.Parse(arguments)).CompareAsync()
            );
            return 0;
        }
        catch (FormatException exception)
        {
            await Console.Error.WriteLineAsync($"{exception.Message}\n{CachesOptions.Usage}");
            return 2;
        }
        catch (BenchmarkException exception)
        {
            await Console.Error.WriteLineAsync(exception.Message);
            return 1;
        }
    }

    private async Task CompareAsync()
    {
        if (OperatingSystem.IsWindows())
        {
            throw new BenchmarkException(
                "This benchmark needs sleeps of less than a millisecond. Run it on Linux or macOS."
            );
        }

        if (options.Variants.Any(variant => variant != CacheVariant.Swim) && !RedisServer.IsInstalled)
        {
            throw new BenchmarkException($"{RedisServer.Missing} Or leave Redis out with `--system swim`.");
        }

        foreach (var instances in options.Instances)
        {
            await CompareAsync(instances);

            if (options.Variants.Contains(CacheVariant.Swim))
            {
                await MeasureWaitsAsync(instances);
            }
        }

        foreach (var table in new[] { _misses, _waits, _hits })
        {
            table.ForEach(new Report(options.IsJson).Add);
        }

        if (_faults > 0)
        {
            throw new BenchmarkException(
                $"{_faults} keys stayed after their removal, or were gone before it."
            );
        }
    }

    private async Task CompareAsync(int instances)
    {
        var clusters = options.Variants.Select(variant => new CacheCluster(variant, instances)).ToList();

        try
        {
            await Task.WhenAll(clusters.Select(cluster => cluster.StartAsync()));

            foreach (var (perSecond, quietRounds) in Loads)
            {
                await MeasureMissesAsync(clusters, instances, perSecond, quietRounds);
            }

            if (
                _hits.Count == 0
                && clusters.Find(cluster => cluster.Variant == CacheVariant.Swim) is { } swim
            )
            {
                await MeasureHitsAsync(swim);
            }
        }
        finally
        {
            await Task.WhenAll(clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
        }
    }

    /// <summary>The systems take turns, so that a change in the machine's speed affects them alike.</summary>
    private async Task MeasureMissesAsync(
        List<CacheCluster> clusters,
        int instances,
        int perSecond,
        int quietRounds
    )
    {
        var delays = clusters.ToDictionary(
            cluster => cluster,
            _ => new DelayRounds(quietRounds, ReadCompilingTimeAsync)
        );
        var faults = clusters.ToDictionary(cluster => cluster, _ => 0);

        for (var round = 1; round <= MaxRounds; round++)
        {
            var done = delays.Values.Min(rounds => rounds.QuietRounds);

            if (done < quietRounds && round % 10 == 1)
            {
                await Console.Error.WriteLineAsync(
                    $"{instances} instances, {perSecond} removals a second: {done} of {quietRounds} quiet rounds"
                );
            }

            foreach (var cluster in clusters)
            {
                await delays[cluster].AddAsync(() => RunRoundAsync(cluster));
            }
        }

        _faults += faults.Values.Sum();
        _misses.AddRange(clusters.Select(Row));

        async Task<double> ReadCompilingTimeAsync() =>
            (await Task.WhenAll(clusters.Select(cluster => cluster.ReadCompilingTimeAsync()))).Sum();

        async Task<double[]> RunRoundAsync(CacheCluster cluster)
        {
            var samples = await cluster.RunAsync(perSecond, seconds: 1);
            faults[cluster] += samples.Faults;
            return samples.DelaysMs;
        }

        object Row(CacheCluster cluster) =>
            new
            {
                work = "miss",
                system = cluster.Variant.System,
                instances,
                perSecond,
                medianMs = Report.Quantile(delays[cluster].QuietMs, 0.5),
                p99Ms = Report.Quantile(delays[cluster].QuietMs, 0.99),
                samples = delays[cluster].QuietMs.Length,
                faults = faults[cluster],
                p99WhileCompilingMs = Report.Quantile(delays[cluster].WhileCompilingMs, 0.99),
            };
    }

    private async Task MeasureWaitsAsync(int instances)
    {
        const int PerSecond = 100;
        await using var cluster = new CacheCluster(CacheVariant.WaitingSwim, instances);
        await cluster.StartAsync();
        var samples = await cluster.RunAsync(PerSecond, seconds: 10);
        _waits.Add(
            new
            {
                work = "wait",
                system = cluster.Variant.System,
                instances,
                perSecond = PerSecond,
                medianMs = Report.Quantile(samples.CallsMs, 0.5),
                p99Ms = Report.Quantile(samples.CallsMs, 0.99),
                samples = samples.CallsMs.Length,
                faults = samples.Faults,
            }
        );
        _faults += samples.Faults;
    }

    private async Task MeasureHitsAsync(CacheCluster swim)
    {
        await Console.Error.WriteLineAsync("local hits");
        var costs = await swim.MeasureHitsAsync();
        _hits.AddRange(
            costs.Select(cost => new
            {
                work = "hit",
                system = cost.System,
                nanoseconds = Math.Round(cost.Nanoseconds),
                ratio = Math.Round(cost.Nanoseconds / costs[0].Nanoseconds, 2),
                bytes = Math.Round(cost.Bytes, 1),
            })
        );
    }
}
