using static Swim.Host.Bounds;

namespace Swim.Caching;

/// <summary>
/// Options for a cache whose removals propagate to other instances: which instances share them, and how stale
/// a value may get.
/// </summary>
public sealed class ClusterCacheOptions
{
    /// <summary>
    /// The name that groups caches: a removal reaches the caches with the same name. It has 1 to 60
    /// characters, and the default is <c>default</c>. Set it if different services share one cluster.
    /// </summary>
    public string Name { get; set; } = "default";

    /// <summary>
    /// The maximum time for which an instance may serve a value after another instance has removed it, from
    /// one second to one day. The default is 10 seconds.
    /// </summary>
    /// <remarks>
    /// While an instance cannot be sure that it receives all removals, each entry of its in-memory cache
    /// expires after at most this time.
    /// </remarks>
    public TimeSpan MaxStaleTime { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long an unreachable instance is assumed to be still running behind a network partition, where its
    /// removals would be missed. With the default, <see cref="TimeSpan.MaxValue"/>, that assumption lasts until there is
    /// evidence that the instance has ended, or the cluster has forgotten it.
    /// </summary>
    /// <remarks>
    /// Another value is from zero to one day, or <see cref="Timeout.InfiniteTimeSpan"/>. While the assumption lasts, the
    /// in-memory entries expire after <see cref="MaxStaleTime"/>. With a time, the smaller side of a partition keeps the
    /// assumption until the partition ends.
    /// </remarks>
    public TimeSpan MaxPartitionTime { get; set; } = TimeSpan.MaxValue;

    /// <summary>
    /// Whether a removal completes only after all instances have applied it. The default is false.
    /// </summary>
    /// <remarks>
    /// If an instance does not answer, the removal waits until that instance's in-memory entries have
    /// expired, which takes at most <see cref="MaxStaleTime"/>. Set the option on all instances. It has no
    /// effect on <c>IMemoryCache</c>.
    /// </remarks>
    public bool WaitForAllInstances { get; set; }

    /// <summary>
    /// Whether <c>AddClusterCache</c> also shares the removals of the keyed caches that
    /// <c>AddKeyedHybridCache</c> registered before it. The default is true.
    /// </summary>
    /// <remarks>
    /// With false, a keyed cache stays local unless <c>AddKeyedClusterCache</c> names it. Only
    /// <c>AddClusterCache</c> reads this option.
    /// </remarks>
    public bool IncludeKeyedCaches { get; set; } = true;

    /// <summary>The time between two checks of whether the memory can be trusted.</summary>
    internal TimeSpan StepPeriod => new(Math.Min(MaxStaleTime.Ticks / 10, TimeSpan.TicksPerSecond / 2));

    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    internal void Validate()
    {
        if (Name is not { Length: >= 1 and <= 60 })
        {
            throw new ArgumentException($"Name must have from 1 to 60 characters, but is '{Name}'.");
        }

        if (MaxStaleTime < TimeSpan.FromSeconds(1) || MaxStaleTime > TimeSpan.FromDays(1))
        {
            throw new ArgumentException(
                $"MaxStaleTime must be from a second to a day, but is {MaxStaleTime}."
            );
        }

        Require(
            MaxPartitionTime == Timeout.InfiniteTimeSpan
                || MaxPartitionTime == TimeSpan.MaxValue
                || (MaxPartitionTime >= TimeSpan.Zero && MaxPartitionTime <= TimeSpan.FromDays(1)),
            nameof(MaxPartitionTime),
            $"must be from zero to a day, or Timeout.InfiniteTimeSpan, but is {MaxPartitionTime}"
        );
    }
}
