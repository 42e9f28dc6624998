namespace Swim.Caching;

/// <summary>
/// Tells whether a key or a tag was removed while a value was loaded, in which case the value may be outdated. The clock's time is the number of removals so
/// far. The clock remembers the hashes of at least the last 65,536 different removals, and treats any load that began earlier as outdated.
/// </summary>
internal sealed class RemovalClock
{
    private const int GenerationSize = 65_536;

    private readonly Lock _lock = new();
    private Dictionary<int, long> _current = [];
    private Dictionary<int, long> _previous = [];
    private long _currentSince;
    private long _allRemovedAt;
    private long _now;

    public long Now => Volatile.Read(ref _now);

    public void Note(in Removal removal)
    {
        lock (_lock)
        {
            Volatile.Write(ref _now, _now + 1);

            if (removal.Kind == RemovalKind.All)
            {
                _allRemovedAt = _now;
            }
            else
            {
                Remember(HashOf(removal.Kind, removal.Name), _now);
            }
        }
    }

    /// <summary>Makes <see cref="Remembers"/> true for a key, without outdating any load.</summary>
    public void KeepInMind(string key)
    {
        lock (_lock)
        {
            var hash = HashOf(RemovalKind.Key, key);
            Remember(hash, Math.Max(0, TimeOf(hash)));
        }
    }

    /// <summary>Whether a value that was loaded from its source since that time may be old.</summary>
    public bool WasRemovedSince(long time, string key, IEnumerable<string>? tags) =>
        Now != time && (Volatile.Read(ref _allRemovedAt) > time || LastRemoval(key, tags) > time);

    /// <summary>Whether a value that was read from the second level since that time may be old.</summary>
    public bool WasCopyRemovedSince(long time, string key) =>
        Now != time && (WasRemovedSince(time, key, null) || LastRemoval(RemovalKind.Copy, key) > time);

    /// <summary>Whether the key, its copy or one of these tags is among the removals that are remembered.</summary>
    public bool Remembers(string key, IEnumerable<string>? tags) =>
        Now > 0 && Math.Max(LastRemoval(key, tags), LastRemoval(RemovalKind.Copy, key)) >= 0;

    private static int HashOf(RemovalKind kind, string name) => HashCode.Combine(kind, name);

    private long LastRemoval(string key, IEnumerable<string>? tags)
    {
        var last = LastRemoval(RemovalKind.Key, key);

        foreach (var tag in tags ?? [])
        {
            last = Math.Max(last, LastRemoval(RemovalKind.Tag, tag));
        }

        // In HybridCache, every entry has this tag.
        return Math.Max(last, LastRemoval(RemovalKind.Tag, "*"));
    }

    private long LastRemoval(RemovalKind kind, string name)
    {
        var hash = HashOf(kind, name);

        lock (_lock)
        {
            return TimeOf(hash);
        }
    }

    private long TimeOf(int hash) =>
        _current.TryGetValue(hash, out var time) || _previous.TryGetValue(hash, out time) ? time : -1;

    private void Remember(int hash, long time)
    {
        if (_current.Count == GenerationSize)
        {
            // The previous generation is forgotten, so any load from before its end may have been removed.
            Volatile.Write(ref _allRemovedAt, Math.Max(_allRemovedAt, _currentSince));
            (_previous, _current) = (_current, _previous);
            _current.Clear();
            _currentSince = _now;
        }

        _current[hash] = time;
    }
}
