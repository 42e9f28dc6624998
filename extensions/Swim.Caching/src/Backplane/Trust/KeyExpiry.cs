using System.Collections.Concurrent;

namespace Swim.Caching;

/// <summary>
/// R21.2: decides when a key expires while removals are not confirmed. Each key has its own expiry time in every period of
/// <see cref="ClusterCacheOptions.MaxStaleTime"/>. The times differ between instances, so the database gets a steady load and no bursts. The memory is never
/// scanned: the first use of a key after its expiry time drops the key. Only <see cref="IsDue"/> may be used without the lock.
/// </summary>
/// <param name="maxStale">The length of the period, in ticks.</param>
internal sealed class KeyExpiry(long maxStale)
{
    // Limit the number and the total length of the keys in one dictionary, because clients may choose the keys. A forgotten key only expires again.
    private const int MaxKeys = 256 * 1024;
    private const int MaxCharacters = 16 << 20;

    // When each key last expired. A time older than MaxStaleTime no longer matters, so a current and a previous dictionary suffice.
    private volatile ConcurrentDictionary<string, long> _current = new(StringComparer.Ordinal);
    private volatile ConcurrentDictionary<string, long> _previous = new(StringComparer.Ordinal);
    private long _currentSince;
    private int _count;
    private long _characters;

    /// <summary>Makes the expiry times of this instance differ from those of the others. MaxStaleTime holds with any seed, even if the seed changes.</summary>
    public uint Seed { get; set; }

    /// <summary>Whether an expiry time of the key has passed since both <paramref name="completeAt"/> and the key's last expiry.</summary>
    /// <param name="key">The key; null for the whole memory, which has its own expiry time.</param>
    /// <param name="completeAt">The time before which all removals are reflected in the memory.</param>
    public bool IsDue(string? key, long completeAt, long now)
    {
        var since = key is null ? completeAt : Math.Max(ExpiredAt(key), completeAt);
        var offset = OffsetOf(key ?? "");
        return now < since || (now + offset) / maxStale != (since + offset) / maxStale;
    }

    /// <summary>Records that the key has been dropped. Call it after the drop, because a reader that sees the record may use the memory at once.</summary>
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

    /// <summary>
    /// Returns the key's offset in the period, by FNV-1a with a last mixing step. The hash of <see cref="string"/> differs in each process, and would make
    /// tests unrepeatable.
    /// </summary>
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
