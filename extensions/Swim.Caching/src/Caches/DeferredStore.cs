using Microsoft.Extensions.Caching.Hybrid;

namespace Swim.Caching;

/// <summary>
/// A load whose value arrives later, in a call of <c>SetAsync</c>. Where <see cref="ContextOverload"/> overrides nothing, <see cref="HybridCache"/>
/// itself serves the overload with a context: it reads with all writes disabled, and then sets the value. That value is no change, so the other
/// instances keep theirs, and it is dropped if it was removed since its load began (R21.1).
/// </summary>
internal sealed class DeferredStore(RemovalClock removals, string key, IEnumerable<string>? tags)
{
    private const HybridCacheEntryFlags NoWrites =
        HybridCacheEntryFlags.DisableLocalCacheWrite | HybridCacheEntryFlags.DisableDistributedCacheWrite;

    private static readonly AsyncLocal<DeferredStore?> Flow = new();

    private HybridCache? _cache;
    private CacheOperation? _load;

    /// <summary>The store of this flow, if it has loaded this key. The flow of the application never has one.</summary>
    public static DeferredStore? For(string key) =>
        Flow.Value is { } store && store.HasLoaded(key) ? store : null;

    /// <summary>
    /// Whether a read is the first half of the overload with a context. Only that overload passes a state whose type is nested in <see cref="HybridCache"/>.
    /// </summary>
    public static bool Follows<TState>(HybridCacheEntryOptions? options) =>
        (options?.Flags & NoWrites) == NoWrites && typeof(TState).DeclaringType == typeof(HybridCache);

    /// <summary>Puts this store into the flow of the async method that is running.</summary>
    public void Begin()
    {
        // A suppressed flow would lose the value. The running async method restores the suppression for its caller.
        if (ExecutionContext.IsFlowSuppressed())
        {
            ExecutionContext.RestoreFlow();
        }

        Flow.Value = this;
    }

    /// <summary>Runs the application's factory, whose own calls of <c>SetAsync</c> are real changes.</summary>
    /// <param name="cache">Microsoft's cache at the start of the load. A clearing replaces that cache, and so discards the value.</param>
    /// <param name="state">The state of the factory.</param>
    /// <param name="stop">Cancels the load.</param>
    public async ValueTask<T> LoadAsync<TState, T>(
        HybridCache cache,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        CancellationToken stop
    )
    {
        Flow.Value = null;
        var load = new CacheOperation(removals, ValueSource.Factory, key, tags);
        var value = await factory(state, stop).ConfigureAwait(false);
        _cache = cache;
        _load = load;

        // Callers that joined this load get its value before it is stored, and must learn that it is outdated even after very many further removals.
        if (load.IsOutdated)
        {
            removals.KeepInMind(key);
        }

        return value;
    }

    /// <summary>Stores the loaded value as Microsoft's cache would have at the end of the load.</summary>
    public ValueTask StoreAsync<T>(
        T value,
        HybridCacheEntryOptions? options,
        CancellationToken cancellationToken
    )
    {
        Flow.Value = null;
        CacheOperation.Current = _load;
        return _cache!.SetAsync(key, value, options, _load!.Tags, cancellationToken);
    }

    private bool HasLoaded(string other) => _load is not null && other == key;
}
