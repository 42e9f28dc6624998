using System.Collections.Concurrent;
using Swim.Partitioning;

namespace Swim.Web.RateLimiting;

/// <summary>What a <see cref="KeyTable{T}"/> keeps for a key.</summary>
internal interface IKeyEntry
{
    LimitKey Key { get; }

    /// <summary>
    /// Returns how much would be lost with this entry. At zero the entry has expired, below one it may be evicted, and at one or more it must stay.
    /// </summary>
    double WorthAt(long now);
}

/// <summary>
/// R27.6: the keys of one limit. A cursor, <c>_hand</c>, cycles through the entries and removes the expired entries. A full table evicts the entry of
/// least worth in a small sample, so neither step reads the whole table.
/// </summary>
internal sealed class KeyTable<T>(int capacity)
    where T : class, IKeyEntry
{
    private const int Sample = 16;

    private readonly ConcurrentDictionary<UInt128, T> _byDigest = new(concurrencyLevel: 1, capacity: 0);
    private readonly List<T> _entries = [];
    private int _hand;
    private ulong _draws;

    public int Count => _entries.Count;

    public IReadOnlyList<T> Entries => _entries;

    /// <summary>Returns a key's entry, or null. Any thread may call this. The entry stays in the table while that thread holds the key's lock.</summary>
    public T? Find(LimitKey key) => _byDigest.TryGetValue(key.Digest, out var entry) ? entry : null;

    /// <summary>Adds the entry of a new key, whether there is room or not.</summary>
    public void Add(T entry)
    {
        _byDigest[entry.Key.Digest] = entry;
        _entries.Add(entry);
    }

    /// <summary>
    /// Makes room for one more entry. Returns the worth of the evicted entry, zero if the table was not full, or null if no entry can be evicted.
    /// </summary>
    public double? MakeRoom(long now)
    {
        if (Count < capacity)
        {
            return 0;
        }

        var (least, place) = (1.0, -1);

        for (var i = 0; i < Sample && least > 0; i++)
        {
            // The sample is scattered, because neighbouring entries were added at the same time, and so may all be at their limit.
            var next = (int)(KeyHash.Of(_draws++).Value % (ulong)Count);
            using var held = KeyLocks.Enter(_entries[next].Key);

            if (_entries[next].WorthAt(now) is var worth && worth < least)
            {
                (least, place) = (worth, next);
            }
        }

        if (place < 0)
        {
            return null;
        }

        // A local decision may have used the entry since it was sampled.
        using var chosen = KeyLocks.Enter(_entries[place].Key);
        least = _entries[place].WorthAt(now);

        if (least >= 1)
        {
            return null;
        }

        RemoveAt(place);
        return least;
    }

    /// <summary>Looks at the next entries, and removes those that have expired.</summary>
    public void Sweep(int entries, long now)
    {
        for (var left = Math.Min(entries, Count); left > 0; left--)
        {
            var next = Advance();
            using var held = KeyLocks.Enter(_entries[next].Key);

            if (_entries[next].WorthAt(now) == 0)
            {
                RemoveAt(next);
            }
        }

        if (Count == 0 && _entries.Capacity > 0)
        {
            _byDigest.Clear();
            _entries.TrimExcess();
        }
    }

    public void RemoveAll(Predicate<T> isRemoved)
    {
        for (var place = Count - 1; place >= 0; place--)
        {
            using var held = KeyLocks.Enter(_entries[place].Key);

            if (isRemoved(_entries[place]))
            {
                RemoveAt(place);
            }
        }
    }

    // The cursor moves towards the first entry, so that the last entry, which fills the gap of a removed entry, has been looked at already.
    private int Advance() => _hand = (_hand > 0 && _hand <= Count ? _hand : Count) - 1;

    /// <summary>Removes an entry, and moves the last entry into its place. The caller holds the lock of the removed entry's key.</summary>
    private void RemoveAt(int place)
    {
        _byDigest.TryRemove(_entries[place].Key.Digest, out _);
        _entries[place] = _entries[^1];
        _entries.RemoveAt(Count - 1);
    }
}
