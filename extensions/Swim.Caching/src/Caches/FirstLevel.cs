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
        // A read that skips the memory leaves its time unused, and a value must be stored with the time after its load.
        ReadingThread.Current.BeganAt = 0;
        var name = (string)key;
        var operation = CacheOperation.For(name);
        return Guarded.CreateEntry(name, entry => !TryStore(operation, name, entry.Value));
    }

    /// <summary>A read calls this too, for an entry that it has found and whose tag was removed.</summary>
    public void Remove(object key)
    {
        ReadingThread.Current.HasHit = false;
        memory.Remove(key);
    }

    public void Dispose() => memory.Dispose();

    /// <summary>A value of unknown origin is not stored, because it might be an old one.</summary>
    private bool TryStore(CacheOperation? operation, string key, object? value)
    {
        if (operation is { IsOutdated: false })
        {
            operation.Stored = value;
            return true;
        }

        // Callers that joined this load must find out, even if very many removals have followed.
        backplane.Removals.KeepInMind(key);
        return false;
    }
}
