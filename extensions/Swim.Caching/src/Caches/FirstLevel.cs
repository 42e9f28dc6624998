using Microsoft.Extensions.Caching.Memory;

namespace Swim.Caching;

/// <summary>The memory that Microsoft's <c>HybridCache</c> is given. It keeps no value that was removed while it was loaded.</summary>
internal sealed class FirstLevel(Backplane backplane, MemoryCache memory) : IMemoryCache
{
    public GuardedMemory Guarded { get; } = new(memory);

    public bool TryGetValue(object key, out object? value)
    {
        if (backplane.IsMemoryOff)
        {
            value = null;
            return false;
        }

        var isFound = memory.TryGetValue(key, out value);
        ReadingThread.Current.HasHit = isFound;
        return isFound;
    }

    public ICacheEntry CreateEntry(object key)
    {
        // Discard the time that MemoryClock would reuse, because a value must be stored with the time after its load.
        ReadingThread.Current.BeganAt = 0;
        var name = (string)key;
        var operation = CacheOperation.For(name);
        return Guarded.CreateEntry(name, entry => !TryStore(operation, name, entry.Value));
    }

    /// <summary>Removes a key. A read calls this method too, if it has found an entry whose tag was removed.</summary>
    public void Remove(object key)
    {
        ReadingThread.Current.HasHit = false;
        memory.Remove(key);
    }

    public void Dispose() => memory.Dispose();

    /// <summary>Returns whether the value may be stored. A value whose operation is outdated or unknown is not stored, because it might be old.</summary>
    private bool TryStore(CacheOperation? operation, string key, object? value)
    {
        if (operation is { IsOutdated: false })
        {
            operation.Stored = value;
            return true;
        }

        // Callers that joined this load must learn that it is outdated, even after very many further removals.
        backplane.Removals.KeepInMind(key);
        return false;
    }
}
