using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;

namespace Swim.Caching;

/// <summary>Microsoft's cache, with its removals sent to the other instances. This file has the reads.</summary>
/// <remarks><see cref="ContextOverload"/> creates it, and may derive from it for that.</remarks>
internal partial class ClusterHybridCache : HybridCache, ILocalCache
{
    private readonly Backplane _backplane;
    private readonly RecentWrites _writes;
    private readonly Func<CacheLevels> _createLevels;
    private readonly Lazy<CircuitStore> _circuits;
    private volatile CacheLevels? _levels;

    /// <param name="backplane">Its backplane.</param>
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

        // It gets levels of its own, because it would keep the entries of the present ones from being collected after a clearing.
        _circuits = new(() => new CircuitStore(_createLevels(), create));
    }

    public Backplane Backplane => _backplane;

    /// <summary>
    /// They are not created in the constructor. Microsoft's cache reads the second level at once, and that of Redis then asks the container
    /// for the cache, which would create a second one that gets no removals.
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
    ) =>
        DeferredStore.Follows<TState>(options)
            ? ReadBeforeStoreAsync(key, state, factory, options, tags, cancellationToken)
            : ReadAsync(key, new Loader<TState, T>(state, factory, null), options, tags, cancellationToken);

    /// <summary>The body of the overload whose factory gets the context of its entry.</summary>
    protected internal ValueTask<T> ReadWithContextAsync<TState, T, TContext>(
        string key,
        TState state,
        Func<TState, TContext, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options,
        IEnumerable<string>? tags,
        CancellationToken cancellationToken
    )
    {
        var loader = new Loader<
            (TState State, Func<TState, TContext, CancellationToken, ValueTask<T>> Factory),
            T
        >(
            (state, factory),
            null,
            static (call, context, stop) => call.Factory(call.State, (TContext)context, stop)
        );
        return ReadAsync(key, loader, options, tags, cancellationToken);
    }

    /// <summary>Calls that overload of another cache. Only the class that overrides the overload can name it.</summary>
    protected internal virtual ValueTask<T> AskWithContextAsync<TState, T>(
        HybridCache cache,
        string key,
        TState state,
        Func<TState, object, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options,
        IEnumerable<string>? tags,
        CancellationToken cancellationToken
    ) => throw new UnreachableException();

    /// <summary>This method is not async, because its caller must keep the <see cref="DeferredStore"/> that it begins.</summary>
    private ValueTask<T> ReadBeforeStoreAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options,
        IEnumerable<string>? tags,
        CancellationToken cancellationToken
    )
    {
        var store = new DeferredStore(_backplane.Removals, key, tags);
        store.Begin();
        var loader = new Loader<TState, T>(
            state,
            (known, stop) => store.LoadAsync(Levels.Cache, known, factory, stop),
            null
        );
        return ReadAsync(key, loader, options, tags, cancellationToken);
    }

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
                ? AskWithContextAsync(circuits, key, loader.State, factory, options, tags, cancellationToken)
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
        if (!result.IsCompletedSuccessfully || !(thread.HasHit || read.HasLoaded))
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

    /// <summary>A second level keeps a circuit through a clearing, and lets it resume at another instance, so it is an ordinary entry then.</summary>
    private HybridCache? CircuitsFor(IEnumerable<string>? tags) =>
        CircuitStore.IsCircuit(tags) && !Levels.HasSecondLevel ? _circuits.Value.Cache : null;

    /// <summary>Returns the cache that a read may use (R21.2). The read must follow at once, on the same thread.</summary>
    private HybridCache BeginRead(ReadingThread thread, string key)
    {
        thread.Begin(_backplane.Clock, _backplane.ExpireIfDue(key));
        return Levels.Cache;
    }

    /// <summary>
    /// Microsoft's cache lets a caller join a load that is under way. That load may have begun before a removal that this caller must see. So
    /// a caller that did not load the value itself asks once more, which is usually a hit, and otherwise gets a load that began after it.
    /// </summary>
    private async ValueTask<T> FinishAsync<T>(
        ValueTask<T> result,
        Read<T> read,
        HybridCacheEntryOptions? options,
        CancellationToken cancellationToken
    )
    {
        var value = await result.ConfigureAwait(false);

        // While the memory is off, removals may be missing, so any load that was under way is in doubt.
        var isInDoubt = _backplane.IsMemoryOff || _backplane.Removals.Remembers(read.Key, read.Tags);

        return read.HasLoaded || !isInDoubt
            ? value
            : await read.AskAsync(BeginRead(ReadingThread.Current, read.Key), options, cancellationToken)
                .ConfigureAwait(false);
    }

    /// <summary>The caller's factory, which is of one of two kinds, and its state.</summary>
    private readonly record struct Loader<TState, T>(
        TState State,
        Func<TState, CancellationToken, ValueTask<T>>? Factory,
        Func<TState, object, CancellationToken, ValueTask<T>>? FactoryWithContext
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
                ? Cache!.AskWithContextAsync(
                    inner,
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

        protected abstract ValueTask<T> CallFactoryAsync(object? context, CancellationToken stop);

        /// <summary>This method is not async, because its caller must see the operation that it begins.</summary>
        private ValueTask<T> LoadAsync(object? context, CancellationToken stop)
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

        protected override ValueTask<T> CallFactoryAsync(object? context, CancellationToken stop) =>
            context is null
                ? _loader.Factory!(_loader.State, stop)
                : _loader.FactoryWithContext!(_loader.State, context, stop);
    }
}
