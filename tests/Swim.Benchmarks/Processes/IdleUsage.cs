using System.Diagnostics;
using Swim.TestKit;

namespace Swim.Benchmarks;

/// <summary>What one idle process costs.</summary>
internal sealed record IdleUsage(double MillisecondsPerSecond, double ResidentMegabytes, int Threads)
{
    /// <summary>The wait before measuring. The runtime compiles hot code again during a process's first minute, which is no cost of being idle.</summary>
    public static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(60);

    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(40);

    /// <summary>Watches a process for <see cref="Duration"/>.</summary>
    public static async Task<IdleUsage> MeasureAsync(ChildProcess child)
    {
        using var process = Process.GetProcessById(child.Id);
        var before = process.TotalProcessorTime;
        await Task.Delay(Duration);
        process.Refresh();
        var used = process.TotalProcessorTime - before;
        return new IdleUsage(
            used.TotalMilliseconds / Duration.TotalSeconds,
            process.WorkingSet64 / 1e6,
            process.Threads.Count
        );
    }
}
