using System.Diagnostics;
using System.Runtime;
using System.Runtime.InteropServices;

namespace Swim.Benchmarks.Caches;

/// <summary>The process of one instance. Its commands block the thread that reads them, which does not belong to the pool.</summary>
internal sealed class InstanceProgram(ICacheInstance cache)
{
    // The kernel adds about 50 microseconds to each sleep.
    private const int PollMicroseconds = 100;

    // The timeout of a removal: a key that is still cached this long after the end of its round counts as not removed.
    private const int PatienceSeconds = 5;

    private PlannedRemoval[] _plan = [];

    public static async Task RunAsync()
    {
        if (CommandLoop.ReadSetup<CacheSetup>() is not { } setup)
        {
            return;
        }

        await using var cache =
            setup.Variant == CacheVariant.Fusion ? await FusionCacheInstance.StartAsync(setup)
            : setup.Variant == CacheVariant.OwnWithSwim ? await OwnCacheWithSwim.StartAsync(setup)
            : setup.Variant == CacheVariant.OwnWithRedis ? await OwnCacheWithRedis.StartAsync(setup)
            : await SwimCacheInstance.StartAsync(setup);
        var program = new InstanceProgram(cache);
        await CommandLoop.RunAsync<CacheCommand>(cache.Address, command =>
            Task.FromResult(program.CarryOut(command))
        );
    }

    private static void SleepUntil(long timestamp)
    {
        while (Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), timestamp) is { Ticks: > 0 } rest)
        {
            _ = Sleep((int)Math.Ceiling(Math.Min(rest.TotalMicroseconds, 100_000)));
        }
    }

    /// <summary>
    /// Sleeps for microseconds. <see cref="Thread.Sleep(int)"/> takes at least a millisecond, which is more than the delays that are measured.
    /// </summary>
    [DllImport("libc", EntryPoint = "usleep")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Sleep(int microseconds);

    private object CarryOut(CacheCommand command) =>
        command switch
        {
            CacheCommand.GetReady => SpinWait.SpinUntil(() => cache.IsReady, TimeSpan.FromMinutes(1))
                ? true
                : throw new TimeoutException("It has not found the other instances within a minute."),
            CacheCommand.Fill(var round) => Fill(round),
            CacheCommand.Remove(var startAt) => Remove(startAt),
            CacheCommand.Watch(var round, var startAt) => Watch(round, startAt),
            CacheCommand.MeasureHits => LocalHits.Measure(((SwimCacheInstance)cache).Cache),
            CacheCommand.ReadCompilingMs => JitInfo.GetCompilationTime().TotalMilliseconds,
        };

    private bool Fill(Round round)
    {
        _plan = round.Plan();
        Array.ForEach(_plan, removal => Read(removal.Key, "filled"));
        return true;
    }

    private List<RemovalCall> Remove(long startAt)
    {
        var calls = new List<RemovalCall>();

        foreach (var removal in _plan)
        {
            SleepUntil(startAt + removal.Offset);
            var beganAt = Stopwatch.GetTimestamp();
            cache.RemoveAsync(removal.Key).AsTask().GetAwaiter().GetResult();

            if (removal.IsWatched)
            {
                calls.Add(new RemovalCall(beganAt, Stopwatch.GetTimestamp()));
            }
        }

        return calls;
    }

    private List<long?> Watch(Round round, long startAt)
    {
        var deadline = startAt + ((round.Seconds + PatienceSeconds) * Stopwatch.Frequency);
        var loaded = $"loaded in round {round.Number}";
        var misses = new List<long?>();

        foreach (var removal in _plan.Where(removal => removal.IsWatched))
        {
            SleepUntil(startAt + removal.Offset);
            misses.Add(WaitForMiss(removal.Key, loaded, deadline));
        }

        return misses;
    }

    /// <summary>Returns the time at which the first read that missed has ended, or null at the deadline.</summary>
    private long? WaitForMiss(string key, string loaded, long deadline)
    {
        while (Read(key, loaded) != loaded)
        {
            if (Stopwatch.GetTimestamp() > deadline)
            {
                return null;
            }

            _ = Sleep(PollMicroseconds);
        }

        return Stopwatch.GetTimestamp();
    }

    private string Read(string key, string loaded) =>
        cache.ReadAsync(key, loaded).AsTask().GetAwaiter().GetResult();
}
