using System.Collections.Concurrent;

namespace Swim.Caching;

/// <summary>
/// R21.2: says when a key expires while removals are not confirmed. Each key has its own moment within <see cref="ClusterCacheOptions.MaxStaleTime"/>,
/// which differs between instances, so the database gets a steady load and no bursts. The memory is never scanned: the first use of a key
/// after its moment drops it. Only <see cref="IsDue"/> may be used without the lock.
/// </summary>
/// <param name="maxStale">That time, in ticks.</param>
internal sealed class KeyExpiry(long maxStale)
{
    // Clients may choose the keys, so the lists need a bound. A key that is forgotten early only expires again.
    private const int MaxKeys = 256 * 1024;
    private const int MaxCharacters = 16 << 20;

    // When each key has last expired. A time that is older than MaxStaleTime says nothing, so two generations suffice.
    private volatile ConcurrentDictionary<string, long> _current = new(StringComparer.Ordinal);
    private volatile ConcurrentDictionary<string, long> _previous = new(StringComparer.Ordinal);
    private long _currentSince;
    private int _count;
    private long _characters;

    /// <summary>It makes the moments of this instance differ from those of the others. Any value keeps the bound, also if it changes.</summary>
    public uint Seed { get; set; }

    /// <summary>Whether the key's moment has come since the memory was complete, and since the key has last expired.</summary>
    /// <param name="key">The key; null for the whole memory, which has a moment too.</param>
    /// <param name="completeAt">When the memory was complete.</param>
    public bool IsDue(string? key, long completeAt, long now)
    {
        var since = key is null ? completeAt : Math.Max(ExpiredAt(key), completeAt);
        var offset = OffsetOf(key ?? "");
        return now < since || (now + offset) / maxStale != (since + offset) / maxStale;
    }

    /// <summary>The key has been dropped. A reader that sees this may use the memory at once.</summary>
    public void Expired(string key, long now)
    {
        DropOld(now);
        _current[key] = now;
        _count++;
        _characters += key.Length;
    }

    public void DropOld(long now)
    {
        var isFull = _count >= MaxKeys || _characters >= MaxCharacters;

        if (isFull || (now - _currentSince >= maxStale && (_count > 0 || !_previous.IsEmpty)))
        {
            _previous = _current;
            _current = new(StringComparer.Ordinal);
            _currentSince = now;
            _count = 0;
            _characters = 0;
        }
    }

    private long ExpiredAt(string key) =>
        _current.TryGetValue(key, out var time) || _previous.TryGetValue(key, out time) ? time : 0;

    /// <summary>It is FNV-1a with a last mixing step. The hash of <see cref="string"/> differs in each process, so no test could be repeated.</summary>
    private long OffsetOf(string key)
    {
        var hash = 14695981039346656037 ^ Seed;

        foreach (var character in key)
        {
            hash = (hash ^ character) * 1099511628211;
        }

        hash = (hash ^ (hash >> 32)) * 0x9E3779B97F4A7C15;
        return (long)Math.BigMul(hash, (ulong)maxStale, out _);
    }
}
