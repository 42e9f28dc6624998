using System.Diagnostics;
using Swim.Host;

namespace Swim.Benchmarks.Caches;

/// <summary>What the instances saw of the watched removals of a round.</summary>
/// <param name="DelaysMs">The times from the call of <c>RemoveAsync</c> to the miss at each other instance.</param>
/// <param name="CallsMs">The times that the calls took.</param>
/// <param name="Faults">The keys that stayed at an instance, or were gone before their removal.</param>
internal sealed record Samples(double[] DelaysMs, double[] CallsMs, int Faults);

/// <summary>The processes of one cache, each of which runs an <see cref="InstanceProgram"/>. Instance 0 removes, and the others watch.</summary>
internal sealed class CacheCluster(CacheVariant variant, int instances)
    : ProcessGroup<CacheCommand>("caches", $"{variant}")
{
    private const int MaxWarmUpRounds = 10;
    private const int QuietCompilingMs = 20;

    private int _rounds;

    public CacheVariant Variant => variant;

    private IEnumerable<int> All => Enumerable.Range(0, instances);

    public async Task StartAsync()
    {
        await Console.Error.WriteLineAsync($"starting and warming up {instances} instances of {variant}");
        var key = SwimKey.Create().Reveal();
        var first = await StartMemberAsync(new CacheSetup(variant, instances, null, key));
        await Task.WhenAll(
            All.Skip(1).Select(_ => StartMemberAsync(new CacheSetup(variant, instances, first, key)))
        );
        await AskAllAsync<bool>(All, new CacheCommand.GetReady());
        await WarmUpAsync();
    }

    public async Task<Samples> RunAsync(int perSecond, int seconds)
    {
        var round = new Round(++_rounds, perSecond, seconds);
        await AskAllAsync<bool>(All, new CacheCommand.Fill(round));

        // All processes must have their command before the first removal.
        var startAt = Stopwatch.GetTimestamp() + (Stopwatch.Frequency / 10);
        var watching = AskAllAsync<long?[]>(All.Skip(1), new CacheCommand.Watch(round, startAt));
        var calls = await AskAsync<RemovalCall[]>(0, new CacheCommand.Remove(startAt));
        var pairs = (await watching)
            .SelectMany(misses => misses.Zip(calls, (missedAt, call) => (call.BeganAt, MissedAt: missedAt)))
            .ToList();
        double[] delays =
        [
            .. from pair in pairs
            where pair.MissedAt >= pair.BeganAt
            select Milliseconds(pair.BeganAt, pair.MissedAt!.Value),
        ];
        return new Samples(
            delays,
            [.. calls.Select(call => Milliseconds(call.BeganAt, call.EndedAt))],
            pairs.Count - delays.Length
        );
    }

    public Task<HitCost[]> MeasureHitsAsync() => AskAsync<HitCost[]>(0, new CacheCommand.MeasureHits());

    public async Task<double> ReadCompilingTimeAsync() =>
        (await AskAllAsync<double>(All, new CacheCommand.ReadCompilingMs())).Sum();

    private static double Milliseconds(long from, long to) =>
        Stopwatch.GetElapsedTime(from, to).TotalMilliseconds;

    /// <summary>
    /// Removes keys until the runtime has almost stopped compiling. Failed removals are ignored here, because a new instance may clear its cache.
    /// </summary>
    private async Task WarmUpAsync()
    {
        var compiledBefore = 0.0;

        for (var round = 0; round < MaxWarmUpRounds; round++)
        {
            var samples = await RunAsync(variant.WaitsForAll ? 200 : 1000, seconds: 1);
            var compiled = await ReadCompilingTimeAsync();

            if (samples.Faults == 0 && compiled - compiledBefore < instances * QuietCompilingMs)
            {
                return;
            }

            compiledBefore = compiled;
        }
    }
}
