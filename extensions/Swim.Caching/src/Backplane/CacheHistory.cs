using System.Text.Json.Serialization;

namespace Swim.Caching;

/// <summary>One clearing of the whole memory at an instance.</summary>
/// <param name="At">When the memory was cleared.</param>
/// <param name="Reason">The word for its <see cref="ClearReason"/>.</param>
/// <param name="Why">The reason as a clause, as in the log.</param>
internal sealed record Clearing(DateTimeOffset At, string Reason, string Why);

/// <summary>What one instance reports of one cache. A report has no keys or tags, because any reader of a dashboard sees it.</summary>
/// <param name="Topic">The topic of the cache.</param>
/// <param name="IsTrusted">Whether all removals are known to arrive.</param>
/// <param name="Doubt">Why removals may not arrive, once that has lasted for longer than <see cref="ClusterCacheOptions.MaxStaleTime"/>.</param>
/// <param name="Sent">The number of removals that the instance has made.</param>
/// <param name="Applied">The number of other instances' removals that the instance has applied.</param>
/// <param name="MedianDelay">The median of the seconds that the latest batches took to arrive; null before the first.</param>
/// <param name="MaxDelay">The longest of these delays.</param>
/// <param name="Clearings">How often its memory was cleared.</param>
/// <param name="RecentClearings">The latest clearings, the oldest first.</param>
/// <param name="AsksForRemoval">Whether the doubt names processes that an operator has to remove.</param>
internal sealed record CacheReport(
    string Topic,
    bool IsTrusted,
    string? Doubt,
    long Sent,
    long Applied,
    double? MedianDelay,
    double? MaxDelay,
    long Clearings,
    Clearing[] RecentClearings,
    bool AsksForRemoval
);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(CacheReport[]))]
internal sealed partial class CacheJson : JsonSerializerContext;

/// <summary>The counts, the latest delays and the latest clearings of one cache. It is used under the lock of its backplane.</summary>
internal sealed class CacheHistory
{
    private const int MaxDelays = 128;
    private const int MaxClearings = 10;

    private readonly Queue<double> _delays = [];
    private readonly Queue<Clearing> _clearings = [];
    private long _cleared;
    private long _sent;

    public long Applied { get; set; }

    /// <summary>Counts removals of this instance. Unlike the other methods, it needs no lock.</summary>
    public void Sent(int count) => Interlocked.Add(ref _sent, count);

    /// <summary>Records the delay of an applied batch. The delay is measured between two machines' clocks, so it includes their difference.</summary>
    public void Arrived(long sentAtTicks, DateTimeOffset now) =>
        Keep(_delays, Math.Max(0, (double)now.UtcTicks - sentAtTicks) / TimeSpan.TicksPerSecond, MaxDelays);

    public void Cleared(Clearing clearing)
    {
        _cleared++;
        Keep(_clearings, clearing, MaxClearings);
    }

    public CacheReport Report(string topic, bool isTrusted, string? doubt, bool asksForRemoval)
    {
        double[] delays = [.. _delays.Order()];
        double? median = delays.Length == 0 ? null : delays[delays.Length / 2];
        double? longest = delays.Length == 0 ? null : delays[^1];
        return new(
            topic,
            isTrusted,
            doubt,
            Volatile.Read(ref _sent),
            Applied,
            median,
            longest,
            _cleared,
            [.. _clearings],
            asksForRemoval
        );
    }

    private static void Keep<T>(Queue<T> latest, T item, int limit)
    {
        if (latest.Count == limit)
        {
            latest.Dequeue();
        }

        latest.Enqueue(item);
    }
}
