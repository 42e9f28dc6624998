using Microsoft.Extensions.Caching.Memory;

namespace Swim.Caching;

/// <summary>Microsoft's cache, with its removals sent to the other instances. Keys without the prefix are left alone.</summary>
internal sealed class ClusterMemoryCache(Backplane backplane, MemoryCache memory, string keyPrefix)
    : IMemoryCache,
        ILocalCache
{
    private readonly GuardedMemory _guarded = new(memory);

    public bool ExpiresByKey => true;

    public bool TryGetValue(object key, out object? value)
    {
        if (key is string name && IsShared(name))
        {
            backplane.ExpireIfDue(name);
        }

        return memory.TryGetValue(key, out value);
    }

    public ICacheEntry CreateEntry(object key)
    {
        if (key is not string name || !IsShared(name))
        {
            return memory.CreateEntry(key);
        }

        // GetOrCreate loads the value between creating the entry and storing it.
        backplane.ExpireIfDue(name);
        var began = backplane.Removals.Now;
        var load = backplane.BeginLoad();
        return _guarded.CreateEntry(name, IsOutdated);

        bool IsOutdated(ICacheEntry entry)
        {
            load.End();
            return backplane.Removals.WasRemovedSince(began, name, tags: null);
        }
    }

    public void Remove(object key)
    {
        if (key is not string name || !IsShared(name))
        {
            memory.Remove(key);
            return;
        }

        backplane.Removals.Note(Removal.OfKey(name));
        _guarded.Remove(name);
        _ = backplane.Send([Removal.OfKey(name)]);
    }

    public MemoryCacheStatistics? GetCurrentStatistics() => memory.GetCurrentStatistics();

    public void Apply(in Removal removal) => _guarded.Remove(removal.Name);

    public bool Clear(ClearReason reason) => _guarded.RemoveAll(IsShared);

    public void Dispose() => memory.Dispose();

    private bool IsShared(string key) => key.StartsWith(keyPrefix, StringComparison.Ordinal);
}
