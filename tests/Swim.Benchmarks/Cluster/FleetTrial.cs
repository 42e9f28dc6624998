using System.Diagnostics;

namespace Swim.Benchmarks.Cluster;

/// <summary>One run of a fleet through the phases of an ordinary day.</summary>
/// <param name="fleet">The members.</param>
/// <param name="size">How many of them run.</param>
/// <param name="idleTime">How long they are idle.</param>
internal sealed class FleetTrial(Fleet fleet, int size, TimeSpan idleTime)
{
    private const int Replacements = 60;
    private const int Visitors = 60;

    // The traffic below which the gossip counts as ended. A member that only probes sends under 500 bytes a second.
    private const int QuietBytesPerSecond = 1000;

    private static readonly TimeSpan StartInterval = TimeSpan.FromMilliseconds(100);

    // The wait after a change. Swim keeps its connections for 30 seconds, and memberlist keeps departed members for as long.
    private static readonly TimeSpan RestTime = TimeSpan.FromSeconds(35);

    private readonly Dictionary<string, double?> _figures = [];

    /// <summary>Returns the figures by their names. A lower figure is always better. The figures of phases that did not run are missing.</summary>
    public async Task<Dictionary<string, double?>> RunAsync()
    {
        // The heap with only the seeds is the baseline: the memory that the runtime and the library need once per process.
        await fleet.MeasureAsync(() => RepeatAsync(Fleet.Seeds, StartInterval, fleet.StartAsync));
        var bare = await fleet.AskAsync("heap");

        // A fleet that overloads the processors does not recover, and each further phase would run until its limit.
        if (!await TryJoinAsync())
        {
            await Console.Error.WriteLineAsync("  The members have not agreed, so this round ends here.");
            return _figures;
        }

        await SettleAsync();
        await PassDayAsync(bare);
        var shrink = await fleet.MeasureAsync(() => fleet.LeaveOldestAsync(size / 2));
        Note("half leave at once: all know, s", shrink.Seconds);
        Note("half leave at once: processor, ms a second", shrink.MillisecondsPerSecond);
        Note("false Downs at the seeds", await fleet.AskAsync("downs"));
        return _figures;
    }

    private static async Task RepeatAsync(int count, TimeSpan interval, Func<Task> act)
    {
        using var timer = new PeriodicTimer(interval);

        for (var done = 0; done < count; done++)
        {
            await (done == 0 ? default : timer.WaitForNextTickAsync());
            await act();
        }
    }

    private void Note(string figure, double? value)
    {
        _figures[figure] = value;
        Console.Error.WriteLine($"  {figure}: {value:0.##}");
    }

    private async Task<bool> TryJoinAsync()
    {
        var join = await fleet.MeasureAsync(() =>
            RepeatAsync(size - Fleet.Seeds, StartInterval, fleet.StartAsync)
        );
        Note("ten start each second: all know all, s", join.Seconds);
        return join.Seconds is not null;
    }

    private async Task PassDayAsync(long bareHeap)
    {
        await Task.WhenAll(IdleAsync(idleTime), Task.Delay(RestTime));
        Note(
            "live heap for each known member, bytes",
            (await fleet.AskAsync("heap") - bareHeap) / (size * (size - 1.0))
        );
        await VisitAsync();
        await DeployAsync();
    }

    private async Task IdleAsync(TimeSpan time)
    {
        var idle = await fleet.MeasureAsync(() => Task.Delay(time));
        Note("idle: bytes a second", idle.BytesPerSecond);
        Note("idle: processor, ms a second", idle.MillisecondsPerSecond);
        Note("idle: resident KB", fleet.ResidentBytes / 1e3 / size);
    }

    /// <summary>Further members come and leave. The same members remain, so the growth of the heap is what they keep of the visitors.</summary>
    private async Task VisitAsync()
    {
        var before = await fleet.AskAsync("heap");
        await fleet.MeasureAsync(() => RepeatAsync(Visitors, StartInterval, fleet.StartAsync));
        await fleet.MeasureAsync(() => RepeatAsync(Visitors, StartInterval, fleet.LeaveYoungestAsync));
        await Task.Delay(RestTime);
        Note(
            "live heap for each departed member, bytes",
            (await fleet.AskAsync("heap") - before) / (double)(size * Visitors)
        );
    }

    private async Task DeployAsync()
    {
        var deploy = await fleet.MeasureAsync(() =>
            RepeatAsync(Replacements, TimeSpan.FromSeconds(0.5), ReplaceAsync)
        );
        Note("two are replaced each second: bytes a second", deploy.BytesPerSecond);
        Note("two are replaced each second: processor, ms a second", deploy.MillisecondsPerSecond);
        await SettleAsync();
        Note("after 60 replacements: resident KB", fleet.ResidentBytes / 1e3 / size);

        async Task ReplaceAsync()
        {
            await fleet.LeaveOldestAsync(1);
            await fleet.StartAsync();
        }
    }

    /// <summary>Waits until the gossip has ended, for at most three minutes.</summary>
    private async Task SettleAsync()
    {
        for (var waited = Stopwatch.StartNew(); waited.Elapsed < TimeSpan.FromMinutes(3); )
        {
            var cost = await fleet.MeasureAsync(() => Task.Delay(TimeSpan.FromSeconds(2)));

            if (cost.BytesPerSecond < QuietBytesPerSecond)
            {
                return;
            }
        }
    }
}
