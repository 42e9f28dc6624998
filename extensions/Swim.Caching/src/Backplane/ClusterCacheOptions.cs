using static Swim.Host.Bounds;

namespace Swim.Caching;

/// <summary>Which instances share removals, and how long an instance may serve a value that another one has removed.</summary>
public sealed class ClusterCacheOptions
{
    /// <summary>
    /// Removals reach the caches of this name, of 1 to 60 characters. Set it where different services are members of one cluster.
    /// </summary>
    public string Name { get; set; } = "default";

    /// <summary>
    /// The longest time for which a value is served after another instance has removed it, from a second to a day. While an instance
    /// cannot be sure that it gets all removals, it clears its memory at this interval.
    /// </summary>
    public TimeSpan MaxStaleTime { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long an instance that has fallen silent is assumed to be running behind a partition, so that its removals may be missed. It is
    /// from zero to a day, or <see cref="Timeout.InfiniteTimeSpan"/>. The smaller side of a partition assumes this until the partition ends.
    /// </summary>
    public TimeSpan MaxPartitionTime { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Whether a removal completes only when all instances have applied it. An instance that does not answer is waited for until its memory
    /// has expired, which takes at most <see cref="MaxStaleTime"/>. Set it at all instances. It has no effect on <c>IMemoryCache</c>.
    /// </summary>
    public bool WaitForAllInstances { get; set; }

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
                || (MaxPartitionTime >= TimeSpan.Zero && MaxPartitionTime <= TimeSpan.FromDays(1)),
            nameof(MaxPartitionTime),
            $"must be from zero to a day, or Timeout.InfiniteTimeSpan, but is {MaxPartitionTime}"
        );
    }
}
