using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Internal;

namespace Swim.Caching;

/// <summary>
/// The clock of the in-process memory. Reading the time is a large part of the cost of a hit, so the memory reuses the time with which the same call has just
/// checked <see cref="ClusterCacheOptions.MaxStaleTime"/>. Each such time is used once, and otherwise the system clock is read.
/// </summary>
internal sealed class MemoryClock : ISystemClock
{
    public DateTimeOffset UtcNow
    {
        get
        {
            var thread = ReadingThread.Current;
            var ticks = thread.BeganAt;
            thread.BeganAt = 0;
            return ticks == 0 ? DateTimeOffset.UtcNow : new DateTimeOffset(ticks, TimeSpan.Zero);
        }
    }

    /// <summary>The service's options for a memory, with this clock unless they name another.</summary>
    public static MemoryCacheOptions AddTo(MemoryCacheOptions options) =>
        options.Clock is not null
            ? options
            : new MemoryCacheOptions
            {
                Clock = new MemoryClock(),
                CompactionPercentage = options.CompactionPercentage,
                ExpirationScanFrequency = options.ExpirationScanFrequency,
                Name = options.Name,
                SizeLimit = options.SizeLimit,
                TrackLinkedCacheEntries = options.TrackLinkedCacheEntries,
                TrackStatistics = options.TrackStatistics,
            };
}
