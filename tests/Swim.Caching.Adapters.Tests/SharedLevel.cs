using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Distributed;

namespace Swim.Caching.Adapters.Tests;

/// <summary>A second level for the instances of one test, whose next read of a key can be held up.</summary>
internal sealed class SharedLevel : IDistributedCache
{
    private readonly ConcurrentDictionary<string, byte[]> _values = new();
    private Pause? _nextRead;

    /// <summary>The read has its result before the pause. Reads of FusionCache's own keys, which begin with two underscores, pass.</summary>
    public Pause PauseNextRead() => _nextRead = new Pause();

    public byte[]? Get(string key) => _values.GetValueOrDefault(key);

    public Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        (key.Contains("__") ? null : Interlocked.Exchange(ref _nextRead, null))?.HoldAsync(Get(key))
        ?? Task.FromResult(Get(key));

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => _values[key] = value;

    public Task SetAsync(
        string key,
        byte[] value,
        DistributedCacheEntryOptions options,
        CancellationToken token = default
    )
    {
        Set(key, value, options);
        return Task.CompletedTask;
    }

    public void Remove(string key) => _values.TryRemove(key, out _);

    public Task RemoveAsync(string key, CancellationToken token = default)
    {
        Remove(key);
        return Task.CompletedTask;
    }

    public void Refresh(string key) { }

    public Task RefreshAsync(string key, CancellationToken token = default) => Task.CompletedTask;
}
