using System.Collections.Concurrent;

namespace Swim.Host;

/// <summary>The messages of one name at one member since its start. A rate is null until the counts have been read twice.</summary>
internal sealed record TopicCount(
    string Name,
    long Sent,
    long Received,
    long Failed,
    long Dropped,
    double? SentPerSecond,
    double? ReceivedPerSecond
);

/// <summary>Counts messages by name for the dashboard, which cannot rely on a listener of metrics. Any thread may use it.</summary>
internal sealed class TopicCounts(TimeProvider clock)
{
    // The most names that are counted, because a member may send under any number of names.
    private const int MaxNames = 512;

    // A rate is measured between two reads, so that no timer runs while the page is not viewed.
    private static readonly TimeSpan ShortestWindow = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestWindow = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, Counters> _counters = new(StringComparer.Ordinal);
    private readonly Counters _uncounted = new();
    private readonly Lock _reading = new();
    private Dictionary<string, TopicCount> _last = [];
    private long? _lastAt;
    private volatile bool _isFull;

    public void Sent(string name) => Interlocked.Increment(ref Of(name).Sent);

    public void Received(string name) => Interlocked.Increment(ref Of(name).Received);

    public void Failed(string name) => Interlocked.Increment(ref Of(name).Failed);

    public void Dropped(string name, int count) => Interlocked.Add(ref Of(name).Dropped, count);

    public TopicCount[] Read()
    {
        lock (_reading)
        {
            var now = clock.GetTimestamp();
            var window = _lastAt is { } at ? clock.GetElapsedTime(at, now) : TimeSpan.MaxValue;

            if (window >= ShortestWindow)
            {
                double? seconds = window <= LongestWindow ? window.TotalSeconds : null;
                _last = _counters.ToDictionary(one => one.Key, one => Sample(one.Key, one.Value, seconds));
                _lastAt = now;
            }

            return [.. _last.Values];
        }
    }

    private TopicCount Sample(string name, Counters counters, double? seconds)
    {
        var before = _last.GetValueOrDefault(name);
        var sent = Volatile.Read(ref counters.Sent);
        var received = Volatile.Read(ref counters.Received);

        return new TopicCount(
            name,
            sent,
            received,
            Volatile.Read(ref counters.Failed),
            Volatile.Read(ref counters.Dropped),
            (sent - (before?.Sent ?? 0)) / seconds,
            (received - (before?.Received ?? 0)) / seconds
        );
    }

    private Counters Of(string name)
    {
        if (_counters.TryGetValue(name, out var counters))
        {
            return counters;
        }

        if (_isFull)
        {
            return _uncounted;
        }

        counters = _counters.GetOrAdd(name, static _ => new Counters());
        _isFull = _counters.Count >= MaxNames;
        return counters;
    }

    private sealed class Counters
    {
        public long Sent;
        public long Received;
        public long Failed;
        public long Dropped;
    }
}
