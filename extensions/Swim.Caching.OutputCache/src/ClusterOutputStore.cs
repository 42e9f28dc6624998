using Microsoft.AspNetCore.OutputCaching;

namespace Swim.Caching;

/// <summary>
/// Microsoft's memory store, with its evictions sent to the other instances. Microsoft's store cannot be cleared, so a clearing replaces it by a new store.
/// All methods of Microsoft's store complete synchronously.
/// </summary>
internal sealed class ClusterOutputStore(Backplane backplane, Func<IOutputCacheStore> createMemory)
    : IOutputCacheStore,
        ILocalCache
{
    // Makes checking and storing a response atomic with respect to evictions.
    private readonly Lock _lock = new();
    private volatile IOutputCacheStore _memory = createMemory();
    private bool _hasStored;

    public ValueTask<byte[]?> GetAsync(string key, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);
        backplane.ExpireIfDue(key: null);
        return backplane.IsMemoryOff ? default : _memory.GetAsync(key, cancellationToken);
    }

    public ValueTask SetAsync(
        string key,
        byte[] value,
        string[]? tags,
        TimeSpan validFor,
        CancellationToken cancellationToken
    )
    {
        lock (_lock)
        {
            // The policy has checked this too, but an eviction may have come since, and a later policy may have added tags.
            if (RenderPolicy.RenderBegan is { } began && backplane.Removals.WasRemovedSince(began, key, tags))
            {
                return ValueTask.CompletedTask;
            }

            _hasStored = true;
            return _memory.SetAsync(key, value, tags, validFor, cancellationToken);
        }
    }

    public async ValueTask EvictByTagAsync(string tag, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(tag);
        var removal = Removal.OfTag(tag);
        backplane.Removals.Note(removal);
        Apply(removal);
        await backplane.SendAsync([removal], cancellationToken).ConfigureAwait(false);
    }

    public void Apply(in Removal removal)
    {
        lock (_lock)
        {
            _ = _memory.EvictByTagAsync(removal.Name, CancellationToken.None).AsTask();
        }
    }

    public bool Clear(ClearReason reason)
    {
        lock (_lock)
        {
            if (!_hasStored)
            {
                return false;
            }

            _hasStored = false;
            _memory = createMemory();
            return true;
        }
    }
}
