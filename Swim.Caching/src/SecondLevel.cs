using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Distributed;

namespace Swim.Caching;

/// <summary>The level that all instances share, without the writes that must not reach it.</summary>
internal sealed class SecondLevel(IDistributedCache shared) : IDistributedCache
{
    private readonly ConcurrentDictionary<string, bool> _outdated = new();
    private Task? _firstRead;

    /// <summary>Set while a removal of another instance is applied, which has written it here already.</summary>
    public static AsyncLocal<bool> IsReadOnly { get; } = new();

    /// <summary>The value that is written next for this key was removed while it was loaded.</summary>
    public void RefuseNext(string key) => _outdated[key] = true;

    public byte[]? Get(string key) => shared.Get(key);

    /// <summary>
    /// A new cache first reads when the tag <c>*</c> was removed, and takes every entry for valid until it knows. So other reads wait
    /// until it has that answer.
    /// </summary>
    public Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        if (_firstRead is { } first)
        {
            return GetAfterAsync(first, key, token);
        }

        var answer = new TaskCompletionSource<byte[]?>();
        _firstRead = shared
            .GetAsync(key, token)
            .ContinueWith(
                answer.SetFromTask,
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default
            );
        return answer.Task;
    }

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
    ) =>
        IsReadOnly.Value ? Task.CompletedTask
        // To remove is right also if this is another write than the one that was meant.
        : _outdated.TryRemove(key, out _) ? shared.RemoveAsync(key, token)
        : shared.SetAsync(key, value, options, token);

    private async Task<byte[]?> GetAfterAsync(Task first, string key, CancellationToken token)
    {
        await first.WaitAsync(token).ConfigureAwait(false);
        return await shared.GetAsync(key, token).ConfigureAwait(false);
    }
}
