using System.Diagnostics;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using ZiggyCreatures.Caching.Fusion;

namespace Swim.Benchmarks.Caches;

/// <summary>What one read costs that finds its key in the memory.</summary>
internal sealed record HitCost(string System, double Nanoseconds, double Bytes);

/// <summary>Times hits in one process. The caches take turns in short rounds, so that a change in the machine's speed affects them alike.</summary>
internal static class LocalHits
{
    // The passes over the keys in one turn. A turn is much shorter than a time slice, so the median turn is not interrupted by another process.
    private const int Passes = 2;
    private const int Rounds = 3001;

    private static readonly string[] Keys = [.. Enumerable.Range(0, 1000).Select(index => $"hit:{index:D8}")];

    /// <summary>Returns the medians of plain <see cref="HybridCache"/>, Swim and FusionCache, in that order.</summary>
    public static HitCost[] Measure(HybridCache swim)
    {
        using var services = new ServiceCollection().AddHybridCache().Services.BuildServiceProvider();
        using var fusion = new FusionCache(new FusionCacheOptions());
        var plain = services.GetRequiredService<HybridCache>();
        var costs = new List<HitCost>();

        // The first half of the rounds gives the runtime time to optimize the code.
        for (var round = -Rounds; round < Rounds; round++)
        {
            HitCost[] turns =
            [
                Time("hybrid", key => plain.GetOrCreateAsync(key, LoadAsync, SwimCacheInstance.LongLived)),
                Time("swim", key => swim.GetOrCreateAsync(key, LoadAsync, SwimCacheInstance.LongLived)),
                Time("fusion", key =>
                    fusion.GetOrSetAsync<string>(key, LoadAsync, options: FusionCacheInstance.LongLived)
                ),
            ];
            costs.AddRange(round < 0 ? [] : turns);
        }

        return
        [
            .. from cost in costs
            group cost by cost.System into system
            select system.OrderBy(cost => cost.Nanoseconds).ElementAt(Rounds / 2),
        ];
    }

    private static ValueTask<string> LoadAsync(CancellationToken stop) => ValueTask.FromResult("value");

    private static Task<string> LoadAsync(
        FusionCacheFactoryExecutionContext<string> context,
        CancellationToken stop
    ) => Task.FromResult("value");

    private static HitCost Time(string system, Func<string, ValueTask<string>> read)
    {
        var allocated = GC.GetAllocatedBytesForCurrentThread();
        var began = Stopwatch.GetTimestamp();

        for (var pass = 0; pass < Passes; pass++)
        {
            foreach (var key in Keys)
            {
                var reading = read(key);
                _ = reading.IsCompletedSuccessfully
                    ? reading.Result
                    : reading.AsTask().GetAwaiter().GetResult();
            }
        }

        var time = Stopwatch.GetElapsedTime(began);
        var bytes = GC.GetAllocatedBytesForCurrentThread() - allocated;
        double reads = Passes * Keys.Length;
        return new HitCost(system, time.TotalNanoseconds / reads, bytes / reads);
    }
}
