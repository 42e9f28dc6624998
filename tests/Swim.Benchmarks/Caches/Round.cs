using System.Diagnostics;

namespace Swim.Benchmarks.Caches;

/// <summary>One removal of a <see cref="Round"/>.</summary>
/// <param name="Key">The key to remove.</param>
/// <param name="Offset">The time of the removal after the start of the round, in ticks of <see cref="Stopwatch"/>.</param>
/// <param name="IsWatched">Whether the other instances read the key until it misses.</param>
internal readonly record struct PlannedRemoval(string Key, long Offset, bool IsWatched);

/// <summary>The removals that instance 0 makes in a few seconds. The number is the seed of their times, so all processes have the same plan.</summary>
internal sealed record Round(int Number, int PerSecond, int Seconds)
{
    // Limits how many removals per second are watched, because reading more keys would take processor time from what is measured.
    private const int MaxWatchedPerSecond = 100;

    /// <summary>Returns the removals at independent random times, like those of a service's requests. The last removal is always watched.</summary>
    public PlannedRemoval[] Plan()
    {
        var random = new Random(Number);
        var count = PerSecond * Seconds;
        var stride = Math.Max(1, PerSecond / MaxWatchedPerSecond);
        return
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ => random.NextInt64(Seconds * Stopwatch.Frequency))
                .Order()
                .Select(
                    (offset, index) =>
                        new PlannedRemoval($"product:{index:D8}", offset, (count - 1 - index) % stride == 0)
                ),
        ];
    }
}
