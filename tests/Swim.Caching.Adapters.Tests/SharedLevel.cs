using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Distributed;

namespace Swim.Caching.Adapters.Tests;

/// <summary>A second level for the instances of one test, whose next read of a key can be held up.</summary>
internal sealed class SharedLevel : IDistributedCache
{
    private readonly ConcurrentDictionary<string, byte[]> _values = new();
    private Pause? _nextRead;
    private Pause? _nextWrite;
    private Pause? _nextRemoval;

    /// <summary>
    /// Pauses the next read after it has fetched its result. Reads of FusionCache's own keys, which begin with two underscores, are not paused.
    /// </summary>
    public Pause PauseNextRead() => _nextRead = new Pause();

    /// <summary>Pauses the next write before it takes effect.</summary>
    public Pause PauseNextWrite() => _nextWrite = new Pause();

    /// <summary>Pauses the next removal after it has taken effect.</summary>
    public Pause PauseNextRemoval() => _nextRemoval = new Pause();

    public byte[]? Get(string key) => _values.GetValueOrDefault(key);

    public Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        (key.Contains("__") ? null : Interlocked.Exchange(ref _nextRead, null))?.HoldAsync(Get(key))
        ?? Task.FromResult(Get(key));

    public bool Holds(string text) =>
        _values.Values.Any(value => System.Text.Encoding.UTF8.GetString(value).Contains($"\"{text}\""));

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => _values[key] = value;

    public async Task SetAsync(
        string key,
        byte[] value,
        DistributedCacheEntryOptions options,
        CancellationToken token = default
    )
    {
        await HoldAsync(key, ref _nextWrite);
        Set(key, value, options);
    }

    public void Remove(string key) => _values.TryRemove(key, out _);

    public Task RemoveAsync(string key, CancellationToken token = default)
    {
        Remove(key);
        return HoldAsync(key, ref _nextRemoval);
    }

    public void Refresh(string key) { }

    public Task RefreshAsync(string key, CancellationToken token = default) => Task.CompletedTask;

    private static Task HoldAsync(string key, ref Pause? next) =>
        (key.Contains("__") ? null : Interlocked.Exchange(ref next, null))?.HoldAsync(0)
        ?? Task.CompletedTask;
}
