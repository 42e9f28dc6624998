using System.Buffers;
using System.Collections.Concurrent;

namespace Swim.Caching.Tests;

/// <summary>A second level whose operations a test can hold up, to bring about an order that Redis has only by chance.</summary>
internal class SharedLevel : IDistributedCache
{
    /// <summary>Microsoft's cache stores the time of a tag's removal under this prefix.</summary>
    public const string TagPrefix = "__MSFT_HCT__";

    private readonly ConcurrentDictionary<string, byte[]> _values = new();

    public ConcurrentQueue<string> Read { get; } = new();

    public ConcurrentQueue<string> Written { get; } = new();

    public ConcurrentQueue<string> Removed { get; } = new();

    /// <summary>What the answer to the read of a key waits for.</summary>
    public Func<string, Task> Reading { get; set; } = _ => Task.CompletedTask;

    /// <summary>What the write of a key waits for before it takes effect.</summary>
    public Func<string, Task> Writing { get; set; } = _ => Task.CompletedTask;

    /// <summary>What the removal of a key waits for before it takes effect.</summary>
    public Func<string, Task> Removing { get; set; } = _ => Task.CompletedTask;

    public bool Has(string key) => _values.ContainsKey(key);

    public Task GetsAsync(string key) => Deadline.UntilAsync(() => Has(key), () => $"{key} is written");

    public Task LosesAsync(string key) =>
        Deadline.UntilAsync(() => Written.Contains(key) && !Has(key), () => $"{key} is written and removed");

    /// <summary>Holds up the writes of a key that begin before <paramref name="release"/> has completed.</summary>
    public void HoldWrites(string key, Task release) =>
        Writing = other => other == key ? release : Task.CompletedTask;

    /// <summary>Holds up the answers to reads of a key until <paramref name="release"/> has completed.</summary>
    public void HoldReads(string key, Task release) =>
        Reading = other => other == key ? release : Task.CompletedTask;

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        var value = _values.GetValueOrDefault(key);
        Read.Enqueue(key);
        await Reading(key).ConfigureAwait(false);
        return value;
    }

    public async Task SetAsync(
        string key,
        byte[] value,
        DistributedCacheEntryOptions options,
        CancellationToken token = default
    )
    {
        await Writing(key).ConfigureAwait(false);
        _values[key] = [.. value];
        Written.Enqueue(key);
    }

    public async Task RemoveAsync(string key, CancellationToken token = default)
    {
        await Removing(key).ConfigureAwait(false);
        Removed.Enqueue(key);
        _values.TryRemove(key, out _);
    }

    public byte[]? Get(string key) => throw new NotSupportedException();

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) =>
        throw new NotSupportedException();

    public void Remove(string key) => throw new NotSupportedException();

    public void Refresh(string key) => throw new NotSupportedException();

    public Task RefreshAsync(string key, CancellationToken token = default) =>
        throw new NotSupportedException();
}

/// <summary>A second level that also takes and fills buffers, and notes where it did.</summary>
internal class BufferedLevel : SharedLevel, IBufferDistributedCache
{
    public ConcurrentQueue<string> Buffered { get; } = new();

    public async ValueTask<bool> TryGetAsync(
        string key,
        IBufferWriter<byte> destination,
        CancellationToken token = default
    )
    {
        Buffered.Enqueue($"get {key}");
        var value = await GetAsync(key, token).ConfigureAwait(false);
        destination.Write(value);
        return value is not null;
    }

    public ValueTask SetAsync(
        string key,
        ReadOnlySequence<byte> value,
        DistributedCacheEntryOptions options,
        CancellationToken token = default
    )
    {
        Buffered.Enqueue($"set {key}");
        return new ValueTask(SetAsync(key, value.ToArray(), options, token));
    }

    public bool TryGet(string key, IBufferWriter<byte> destination) => throw new NotSupportedException();

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) =>
        throw new NotSupportedException();
}
