using Microsoft.Extensions.Caching.Hybrid;

namespace Swim.Caching;

/// <summary>Microsoft's cache, with its removals sent to the other instances. This file has the reads.</summary>
internal sealed partial class ClusterHybridCache : HybridCache, ILocalCache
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
    )
    {
        if (CircuitsFor(tags) is { } circuits)
        {
            return circuits.GetOrCreateAsync(key, state, factory, options, tags, cancellationToken);
        }

        var thread = ReadingThread.Current;
        var cache = BeginRead(thread, key);
        var ticket = thread.SpareTicket ?? new LoadTicket();
        thread.SpareTicket = null;

        var read = new Read<TState, T>(this, ticket, key, state, factory, tags);
        var result = cache.GetOrCreateAsync(
            key,
            read,
            static (read, stop) => read.LoadAsync(stop),
            options,
            tags,
            cancellationToken
        );

        // A load that this caller has joined may be complete already, and its value is no hit.
        if (!result.IsCompletedSuccessfully || !(thread.HasHit || ticket.HasLoaded))
        {
            return FinishAsync(result, read, options, cancellationToken);
        }

        ticket.HasLoaded = false;
        thread.SpareTicket = ticket;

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
    private async ValueTask<T> FinishAsync<TState, T>(
        ValueTask<T> result,
        Read<TState, T> read,
        HybridCacheEntryOptions? options,
        CancellationToken cancellationToken
    )
    {
        var value = await result.ConfigureAwait(false);

        // While the memory is off, removals may be missing, so any load that was under way is in doubt.
        var isInDoubt = _backplane.IsMemoryOff || _backplane.Removals.Remembers(read.Key, read.Tags);

        return read.Ticket.HasLoaded || !isInDoubt
            ? value
            : await BeginRead(ReadingThread.Current, read.Key)
                .GetOrCreateAsync(
                    read.Key,
                    read,
                    static (read, stop) => read.LoadAsync(stop),
                    options,
                    read.Tags,
                    cancellationToken
                )
                .ConfigureAwait(false);
    }

    private readonly record struct Read<TState, T>(
        ClusterHybridCache Cache,
        LoadTicket Ticket,
        string Key,
        TState State,
        Func<TState, CancellationToken, ValueTask<T>> Factory,
        IEnumerable<string>? Tags
    )
    {
        /// <summary>This method is not async, because its caller must see the operation that it begins.</summary>
        public ValueTask<T> LoadAsync(CancellationToken stop)
        {
            Ticket.HasLoaded = true;
            var load = new CacheOperation(Cache._backplane.Removals, ValueSource.Factory, Key, Tags);

            // The scope needs no end, because Microsoft's cache runs each load in a flow of its own.
            Cache._backplane.BeginLoad();
            var value = Factory(State, stop);
            CacheOperation.Current = load;
            return value;
        }
    }
}
