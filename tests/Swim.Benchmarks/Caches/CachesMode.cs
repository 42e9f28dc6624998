using Swim.TestKit;

namespace Swim.Benchmarks.Caches;

/// <summary>Caches beside FusionCache. <c>spec/caches-performance.md</c> has the method and the figures.</summary>
internal sealed class CachesMode(CachesOptions options)
{
    private const int Turns = 3;

    // The lowest rate needs longer rounds for enough samples.
    private static readonly (int PerSecond, int Seconds)[] Loads = [(1_000, 2), (10_000, 2), (10, 5)];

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

        if (options.Variants.Contains(CacheVariant.Fusion) && !RedisServer.IsInstalled)
        {
            throw new BenchmarkException(
                $"{RedisServer.Missing} Or leave FusionCache out with `--system swim`."
            );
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

            foreach (var (perSecond, seconds) in Loads)
            {
                await MeasureMissesAsync(clusters, instances, perSecond, seconds);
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
        int seconds
    )
    {
        var totals = clusters.ToDictionary(cluster => cluster, _ => Samples.None);

        for (var turn = 1; turn <= Turns; turn++)
        {
            await Console.Error.WriteLineAsync(
                $"{instances} instances, {perSecond} removals a second: turn {turn} of {Turns}"
            );

            foreach (var cluster in clusters)
            {
                totals[cluster] = totals[cluster].Add(await cluster.RunAsync(perSecond, seconds));
            }
        }

        foreach (var (cluster, samples) in totals)
        {
            _misses.Add(Row("miss", cluster, instances, perSecond, samples.DelaysMs, samples.Faults));
            _faults += samples.Faults;
        }
    }

    private async Task MeasureWaitsAsync(int instances)
    {
        const int PerSecond = 100;
        await using var cluster = new CacheCluster(CacheVariant.WaitingSwim, instances);
        await cluster.StartAsync();
        var samples = await cluster.RunAsync(PerSecond, seconds: 4);
        _waits.Add(Row("wait", cluster, instances, PerSecond, samples.CallsMs, samples.Faults));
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

    private static object Row(
        string work,
        CacheCluster cluster,
        int instances,
        int perSecond,
        double[] timesMs,
        int faults
    ) =>
        new
        {
            work,
            system = cluster.Variant.System,
            instances,
            perSecond,
            medianMs = Report.Quantile(timesMs, 0.5),
            p99Ms = Report.Quantile(timesMs, 0.99),
            samples = timesMs.Length,
            faults,
        };
}
