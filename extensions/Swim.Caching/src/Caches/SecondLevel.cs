using System.Buffers;
using Microsoft.Extensions.Caching.Distributed;

namespace Swim.Caching;

/// <summary>Wraps the distributed cache that all instances share, and keeps the values of outdated loads from being written to it.</summary>
internal class SecondLevel(IDistributedCache shared, RemovalClock removals, RecentWrites writes)
    : IDistributedCache
{
    // Microsoft's cache stores the time of a tag's removal under this prefix.
    private const string TagPrefix = "__MSFT_HCT__";

    private readonly Lock _lock = new();

    // Completes when Microsoft's cache has the answers to all reads of tags so far, and never fails.
    private volatile Task _tagReads = Task.CompletedTask;

    public byte[]? Get(string key) => shared.Get(key);

    public Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        Read(key, () => shared.GetAsync(key, token), token);

    public void Refresh(string key) => shared.Refresh(key);

    public Task RefreshAsync(string key, CancellationToken token = default) =>
        shared.RefreshAsync(key, token);

    public void Remove(string key) => shared.Remove(key);

    public Task RemoveAsync(string key, CancellationToken token = default) => shared.RemoveAsync(key, token);

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) =>
        shared.Set(key, value, options);

    public Task SetAsync(
        string key,
        byte[] value,
        DistributedCacheEntryOptions options,
        CancellationToken token = default
    ) => Write(key, new ReadOnlySequence<byte>(value), () => shared.SetAsync(key, value, options, token));

    /// <summary>
    /// Reads a key, and holds an entry back until all earlier reads of tags have ended. Microsoft's cache reads a tag when it first meets the tag, and treats
    /// an entry that arrives before the answer as valid. The method is not async, because its caller must see the operation that it sets.
    /// </summary>
    protected Task<T> Read<T>(string key, Func<Task<T>> read, CancellationToken token)
    {
        if (key.StartsWith(TagPrefix, StringComparison.Ordinal))
        {
            return TrackTagRead(read());
        }

        CacheOperation.Current = new CacheOperation(removals, ValueSource.SecondLevel, key, tags: null);
        var tagReads = _tagReads;
        return tagReads.IsCompleted ? read() : HoldBackAsync(read(), tagReads, token);
    }

    protected Task Write(string key, ReadOnlySequence<byte> value, Func<Task> write)
    {
        // The instance that has removed the tag has already written the removal to the second level.
        if (CacheOperation.Current is { Source: ValueSource.None })
        {
            return Task.CompletedTask;
        }

        return CacheOperation.For(key) is { Source: ValueSource.Factory } load
            ? writes.WriteAsync(shared, key, value, load, write)
            : write();
    }

    private static async Task<T> HoldBackAsync<T>(Task<T> reading, Task tagReads, CancellationToken token)
    {
        var value = await reading.ConfigureAwait(false);
        await tagReads.WaitAsync(token).ConfigureAwait(false);
        return value;
    }

    private Task<T> TrackTagRead<T>(Task<T> reading)
    {
        // The cache has processed the answer when this continuation ends, because the cache's own continuation runs synchronously within it.
        var answer = new TaskCompletionSource<T>();
        var taken = reading.ContinueWith(
            answer.SetFromTask,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );

        lock (_lock)
        {
            _tagReads = Task.WhenAll(_tagReads, taken);
        }

        return answer.Task;
    }
}

/// <summary>A second level that takes and fills buffers, which saves Microsoft's cache an array for each read and write.</summary>
internal sealed class BufferedSecondLevel(
    IBufferDistributedCache buffered,
    RemovalClock removals,
    RecentWrites writes
) : SecondLevel(buffered, removals, writes), IBufferDistributedCache
{
    public bool TryGet(string key, IBufferWriter<byte> destination) => buffered.TryGet(key, destination);

    public ValueTask<bool> TryGetAsync(
        string key,
        IBufferWriter<byte> destination,
        CancellationToken token = default
    ) => new(Read(key, () => buffered.TryGetAsync(key, destination, token).AsTask(), token));

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) =>
        buffered.Set(key, value, options);

    public ValueTask SetAsync(
        string key,
        ReadOnlySequence<byte> value,
        DistributedCacheEntryOptions options,
        CancellationToken token = default
    ) => new(Write(key, value, () => buffered.SetAsync(key, value, options, token).AsTask()));
}
