using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Primitives;

namespace Swim.Caching;

/// <summary>Microsoft's memory cache, in which a value never becomes visible if it was removed while it was loaded.</summary>
internal sealed class GuardedMemory(MemoryCache memory)
{
    // Make checking and storing a value atomic with respect to the removal of its key. Keys share these locks by their hash.
    private readonly Lock[] _locks = [.. Enumerable.Range(0, 64).Select(_ => new Lock())];

    /// <summary>The memory itself, for reading.</summary>
    public MemoryCache Inner => memory;

    /// <summary>Creates an entry that is dropped if it is outdated at the moment of storing.</summary>
    public ICacheEntry CreateEntry(string key, Func<ICacheEntry, bool> isOutdated) =>
        new Entry(memory.CreateEntry(key), LockOf(key), isOutdated);

    /// <summary>Removes a key whose removal has been noted in the <see cref="RemovalClock"/>.</summary>
    public void Remove(string key)
    {
        lock (LockOf(key))
        {
            memory.Remove(key);
        }
    }

    /// <summary>Removes a key, unless it has this value.</summary>
    public void RemoveUnless(string key, object? value)
    {
        lock (LockOf(key))
        {
            if (memory.TryGetValue(key, out var present) && !ReferenceEquals(present, value))
            {
                memory.Remove(key);
            }
        }
    }

    /// <summary>Removes the chosen keys, after the removal of all has been noted. Returns false if there were none.</summary>
    public bool RemoveAll(Func<string, bool> isChosen)
    {
        // Passing through every lock ensures that a value that has just passed its check is stored before the keys are listed.
        foreach (var stripe in _locks)
        {
            stripe.Enter();
            stripe.Exit();
        }

        var keys = memory.Keys.OfType<string>().Where(isChosen).ToList();
        keys.ForEach(memory.Remove);
        return keys.Count > 0;
    }

    private Lock LockOf(string key) =>
        _locks[(uint)key.GetHashCode(StringComparison.Ordinal) % _locks.Length];

    private sealed class Entry(ICacheEntry inner, Lock stripe, Func<ICacheEntry, bool> isOutdated)
        : ICacheEntry
    {
        public object Key => inner.Key;

        public IList<IChangeToken> ExpirationTokens => inner.ExpirationTokens;

        public IList<PostEvictionCallbackRegistration> PostEvictionCallbacks => inner.PostEvictionCallbacks;

        public object? Value
        {
            get => inner.Value;
            set => inner.Value = value;
        }

        public DateTimeOffset? AbsoluteExpiration
        {
            get => inner.AbsoluteExpiration;
            set => inner.AbsoluteExpiration = value;
        }

        public TimeSpan? AbsoluteExpirationRelativeToNow
        {
            get => inner.AbsoluteExpirationRelativeToNow;
            set => inner.AbsoluteExpirationRelativeToNow = value;
        }

        public TimeSpan? SlidingExpiration
        {
            get => inner.SlidingExpiration;
            set => inner.SlidingExpiration = value;
        }

        public CacheItemPriority Priority
        {
            get => inner.Priority;
            set => inner.Priority = value;
        }

        public long? Size
        {
            get => inner.Size;
            set => inner.Size = value;
        }

        /// <summary>Stores the entry. An outdated entry is given a past expiry, so that it is not stored but its eviction callbacks still run.</summary>
        public void Dispose()
        {
            lock (stripe)
            {
                if (isOutdated(inner))
                {
                    inner.AbsoluteExpiration = DateTimeOffset.UnixEpoch;
                }

                inner.Dispose();
            }
        }
    }
}
