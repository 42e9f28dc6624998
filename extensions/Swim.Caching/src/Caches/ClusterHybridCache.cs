using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;

namespace Swim.Caching;

/// <summary>
/// Microsoft's cache, with its removals sent to the other instances. This file has the reads. The first level is the in-process memory, and the second level
/// is the distributed cache that all instances share.
/// </summary>
internal sealed partial class ClusterHybridCache : HybridCache, ILocalCache
{
    private readonly Backplane _backplane;
    private readonly RecentWrites _writes;
    private readonly Func<CacheLevels> _createLevels;
    private readonly Lazy<CircuitStore> _circuits;
    private volatile CacheLevels? _levels;

    /// <param name="backplane">The backplane of the cache.</param>
    /// <param name="services">The container.</param>
    /// <param name="create">Creates Microsoft's cache from the services that it is given.</param>
    public ClusterHybridCache(
        Backplane backplane,
        IServiceProvider services,
        Func<IServiceProvider, HybridCache> create
    )
    {
        _backplane = backplane;
        _writes = new RecentWrites(backplane, RemoveCopies);
        _createLevels = () => new CacheLevels(services, create, backplane, _writes);

        // The store gets its own levels, because a reference to the current levels would keep their entries from being collected after a clearing.
        _circuits = new(() => new CircuitStore(_createLevels(), create));
    }

    public Backplane Backplane => _backplane;

    /// <summary>
    /// The current levels, which are created at the first use and not in the constructor. Microsoft's cache reads the second level at once, and the Redis
    /// level then asks the container for the cache, which would create a second cache that gets no removals.
    /// </summary>
    public CacheLevels Levels => _levels ?? CreateFirstLevels();

    public bool ExpiresByKey => !Levels.HasSecondLevel;

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default
    ) => ReadAsync(key, new Loader<TState, T>(state, factory, null), options, tags, cancellationToken);

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, HybridCacheEntryContext, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default
    ) => ReadAsync(key, new Loader<TState, T>(state, null, factory), options, tags, cancellationToken);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ValueTask<T> ReadAsync<TState, T>(
        string key,
        Loader<TState, T> loader,
        HybridCacheEntryOptions? options,
        IEnumerable<string>? tags,
        CancellationToken cancellationToken
    )
    {
        if (CircuitsFor(tags) is { } circuits)
        {
            return loader.FactoryWithContext is { } factory
                ? circuits.GetOrCreateAsync(key, loader.State, factory, options, tags, cancellationToken)
                : circuits.GetOrCreateAsync(
                    key,
                    loader.State,
                    loader.Factory!,
                    options,
                    tags,
                    cancellationToken
                );
        }

        var thread = ReadingThread.Current;
        var cache = BeginRead(thread, key);
        var read = Read<TState, T>.Rent(this, key, loader, tags);
        var result = read.AskAsync(cache, options, cancellationToken);

        // A load that this caller has joined may be complete already, and its value is no hit.
        if (!result.IsCompletedSuccessfully || !thread.HasHit)
        {
            return FinishAsync(result, read, options, cancellationToken);
        }

        read.Return();

        // A new ValueTask is measurably faster than a copy of the one that was just written.
        return new ValueTask<T>(result.Result);
    }

    private CacheLevels CreateFirstLevels()
    {
        var levels = _createLevels();
        return Interlocked.CompareExchange(ref _levels, levels, null) ?? levels;
    }

    /// <summary>
    /// Returns the <see cref="CircuitStore"/>'s cache for a Blazor circuit, and otherwise null. With a second level a circuit is an ordinary entry, because
    /// that level keeps it through a clearing, and lets it resume at another instance.
    /// </summary>
    private HybridCache? CircuitsFor(IEnumerable<string>? tags) =>
        CircuitStore.IsCircuit(tags) && !Levels.HasSecondLevel ? _circuits.Value.Cache : null;

    /// <summary>Returns the cache that a read may use (R21.2). The read must follow at once, on the same thread.</summary>
    private HybridCache BeginRead(ReadingThread thread, string key)
    {
        thread.Begin(_backplane.Clock, _backplane.ExpireIfDue(key));
        return Levels.Cache;
    }

    /// <summary>
    /// Awaits a read, and repeats it if its value may be outdated. Microsoft's cache lets a caller join a running load, which may have begun before a removal
    /// that this caller must see. The second read is usually a hit, and otherwise gets a load that began after the first read.
    /// </summary>
    private async ValueTask<T> FinishAsync<T>(
        ValueTask<T> result,
        Read<T> read,
        HybridCacheEntryOptions? options,
        CancellationToken cancellationToken
    )
    {
        var value = await result.ConfigureAwait(false);
        NoteReadWithoutHit(read.Key, value, options);

        // While reads ignore the memory, removals may be missing, so any load that was running may be outdated.
        var isInDoubt = _backplane.IsMemoryOff || _backplane.Removals.Remembers(read.Key, read.Tags);

        return read.HasLoaded || !isInDoubt
            ? value
            : await read.AskAsync(BeginRead(ReadingThread.Current, read.Key), options, cancellationToken)
                .ConfigureAwait(false);
    }

    /// <summary>
    /// R21.9: records a read as a miss or as a load. HybridCache has no method that only looks a key up, so callers use a factory that returns null, or flags.
    /// </summary>
    private void NoteReadWithoutHit<T>(string key, T value, HybridCacheEntryOptions? options)
    {
        const HybridCacheEntryFlags OnlyLooksUp =
            HybridCacheEntryFlags.DisableUnderlyingData | HybridCacheEntryFlags.DisableLocalCacheWrite;

        if (value is null || (typeof(T).IsValueType && (options?.Flags & OnlyLooksUp) is not (null or 0)))
        {
            _backplane.Fills.OnMiss(key);
        }
        else
        {
            _backplane.Fills.OnLoad(key);
        }
    }

    /// <summary>The caller's factory, which is of one of two kinds, and its state.</summary>
    private readonly record struct Loader<TState, T>(
        TState State,
        Func<TState, CancellationToken, ValueTask<T>>? Factory,
        Func<TState, HybridCacheEntryContext, CancellationToken, ValueTask<T>>? FactoryWithContext
    );

    /// <summary>
    /// One read, which Microsoft's cache gets as the state of its factory. This type does not name the type of the caller's state, because
    /// the compiler of Native AOT assumes that the inner cache may be this class again. It would then nest the two types without end.
    /// </summary>
    private abstract class Read<T>
    {
        public string Key { get; protected set; } = "";

        public IEnumerable<string>? Tags { get; protected set; }

        /// <summary>Whether the factory of this caller has run.</summary>
        public bool HasLoaded { get; protected set; }

        protected ClusterHybridCache? Cache { get; set; }

        protected bool NeedsContext { get; set; }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public ValueTask<T> AskAsync(
            HybridCache inner,
            HybridCacheEntryOptions? options,
            CancellationToken cancellationToken
        ) =>
            NeedsContext
                ? inner.GetOrCreateAsync(
                    Key,
                    this,
                    static (read, context, stop) => read.LoadAsync(context, stop),
                    options,
                    Tags,
                    cancellationToken
                )
                : inner.GetOrCreateAsync(
                    Key,
                    this,
                    static (read, stop) => read.LoadAsync(null, stop),
                    options,
                    Tags,
                    cancellationToken
                );

        protected abstract ValueTask<T> CallFactoryAsync(
            HybridCacheEntryContext? context,
            CancellationToken stop
        );

        /// <summary>Runs the caller's factory. The method is not async, because its caller must see the <see cref="CacheOperation"/> that it sets.</summary>
        private ValueTask<T> LoadAsync(HybridCacheEntryContext? context, CancellationToken stop)
        {
            HasLoaded = true;
            var load = new CacheOperation(Cache!._backplane.Removals, ValueSource.Factory, Key, Tags);

            // The scope needs no end, because Microsoft's cache runs each load in a flow of its own.
            Cache._backplane.BeginLoad();
            var value = CallFactoryAsync(context, stop);
            CacheOperation.Current = load;
            return value;
        }
    }

    /// <summary>A read with its caller's factory. A hit must not allocate, so each thread uses the object of its last completed read again.</summary>
    private sealed class Read<TState, T> : Read<T>
    {
        [ThreadStatic]
        private static Read<TState, T>? _spare;

        private Loader<TState, T> _loader;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Read<TState, T> Rent(
            ClusterHybridCache cache,
            string key,
            Loader<TState, T> loader,
            IEnumerable<string>? tags
        )
        {
            var read = _spare ?? new();
            _spare = null;
            (read.Cache, read.Key, read.Tags, read._loader) = (cache, key, tags, loader);
            read.NeedsContext = loader.FactoryWithContext is not null;
            return read;
        }

        /// <summary>Keeps this object for the next read of the thread, without keeping the caller's objects alive.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Return()
        {
            (Cache, Key, Tags, _loader, HasLoaded) = (null, "", null, default, false);
            _spare = this;
        }

        protected override ValueTask<T> CallFactoryAsync(
            HybridCacheEntryContext? context,
            CancellationToken stop
        ) =>
            context is null
                ? _loader.Factory!(_loader.State, stop)
                : _loader.FactoryWithContext!(_loader.State, context, stop);
    }
}
