using System.Collections.Concurrent;

namespace Swim.Caching;

/// <summary>The time in which FusionCache gets the value of a key from the second level or from a factory.</summary>
/// <param name="key">The key, with the cache's prefix.</param>
/// <param name="began">The time of the <see cref="RemovalClock"/> at its start.</param>
internal sealed class Load(string key, long began)
{
    private volatile bool _isOvertaken;

    public string Key => key;

    public long Began => began;

    public long StartTimestamp { get; } = FusionMessages.Now;

    public long EndTimestamp { get; set; }

    /// <summary>Whether this instance has changed the key since the start.</summary>
    public bool IsOvertaken => _isOvertaken;

    public void Overtake() => _isOvertaken = true;
}

/// <summary>The loads that are under way, and the last ones that have ended, whose messages may still come.</summary>
internal sealed class Loads(Backplane backplane)
{
    private readonly ConcurrentDictionary<string, Load> _running = new();

    // Keys share these places. A load that has lost its place is announced like a change, which costs the others at most a load.
    private readonly Load?[] _ended = new Load?[4096];

    public Load Begin(string key)
    {
        var load = new Load(key, backplane.Removals.Now);
        _running.TryAdd(key, load);
        return load;
    }

    public void End(Load load)
    {
        load.EndTimestamp = FusionMessages.Now;
        Volatile.Write(ref PlaceOf(load.Key), load);
        _running.TryRemove(KeyValuePair.Create(load.Key, load));
    }

    public Load? Running(string key) => _running.GetValueOrDefault(key);

    /// <summary>The load of a key that was under way at this time and has ended.</summary>
    public Load? EndedAround(string key, long timestamp) =>
        Volatile.Read(ref PlaceOf(key)) is { } load
        && load.Key == key
        && load.StartTimestamp <= timestamp
        && timestamp <= load.EndTimestamp
            ? load
            : null;

    /// <summary>Takes a change that this instance has made. FusionCache may tell of it late, when a newer load has begun.</summary>
    public void Changed(string key, long timestamp)
    {
        if (Running(key) is { } load && load.StartTimestamp <= timestamp)
        {
            load.Overtake();
        }
    }

    /// <summary>Whether the source of the value may have changed since the load began.</summary>
    public bool IsOutdated(Load load) =>
        load.IsOvertaken || backplane.Removals.WasRemovedSince(load.Began, load.Key, tags: null);

    private ref Load? PlaceOf(string key) =>
        ref _ended[(uint)key.GetHashCode(StringComparison.Ordinal) % _ended.Length];
}
