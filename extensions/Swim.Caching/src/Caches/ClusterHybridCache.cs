using Microsoft.Extensions.Caching.Hybrid;

namespace Swim.Caching;

/// <summary>Microsoft's cache, with its removals sent to the other instances. This file has the reads.</summary>
internal sealed partial class ClusterHybridCache : HybridCache, ILocalCache
{
    // A hit must not allocate, so each thread keeps the ticket that its last hit did not use.
    [ThreadStatic]
    private static Ticket? _spareTicket;

    private readonly Backplane _backplane;
    private readonly RecentWrites _writes;
    private readonly Func<CacheLevels> _createLevels;
    private volatile CacheLevels _levels;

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
        _levels = _createLevels();
    }

    public Backplane Backplane => _backplane;

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default
    )
    {
        _backplane.ClearIfExpired();
        ref var spare = ref _spareTicket;
        var ticket = spare ?? new Ticket();
        spare = null;

        var read = new Read<TState, T>(this, ticket, key, state, factory, tags);
        var result = read.StartAsync(options, cancellationToken);

        if (!result.IsCompletedSuccessfully)
        {
            return FinishAsync(result, read, options, cancellationToken);
        }

        ticket.HasLoaded = false;
        spare = ticket;
        return result;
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
            : await read.StartAsync(options, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Tells a caller whether its own factory has run.</summary>
    private sealed class Ticket
    {
        public bool HasLoaded { get; set; }
    }

    private readonly record struct Read<TState, T>(
        ClusterHybridCache Cache,
        Ticket Ticket,
        string Key,
        TState State,
        Func<TState, CancellationToken, ValueTask<T>> Factory,
        IEnumerable<string>? Tags
    )
    {
        public ValueTask<T> StartAsync(
            HybridCacheEntryOptions? options,
            CancellationToken cancellationToken
        ) =>
            Cache._levels.Cache.GetOrCreateAsync(
                Key,
                this,
                static (read, stop) => read.LoadAsync(stop),
                options,
                Tags,
                cancellationToken
            );

        /// <summary>This method is not async, because its caller must see the operation that it begins.</summary>
        private ValueTask<T> LoadAsync(CancellationToken stop)
        {
            Ticket.HasLoaded = true;
            var load = new CacheOperation(Cache._backplane.Removals, ValueSource.Factory, Key, Tags);
            var value = Factory(State, stop);
            CacheOperation.Current = load;
            return value;
        }
    }
}
