using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// Keeps a cache consistent with the caches of the other instances, by exchanging removals of keys and tags (R21). Any thread may call it. The
/// <see cref="CacheKeeper"/> has the logic, but reads and removals normally avoid its lock. "The memory" is the cache's in-process level.
/// </summary>
internal sealed class Backplane
{
    /// <summary>The log category. It keeps the name of a former class, because users' log settings refer to it.</summary>
    public const string LogCategory = "Swim.Caching.BackplaneService";

    private readonly CacheKeeper _keeper;
    private readonly Trust _trust;
    private readonly AsyncLocal<LoadScope?> _load = new();
    private volatile bool _hasNestedLoads;

    /// <param name="member">The member, which need not have started. Until it has joined, the removals wait in its messenger.</param>
    /// <param name="topic">The name of the cache's messages and events, and the tag of the members that have this cache.</param>
    /// <param name="options">The options of the cache.</param>
    /// <param name="logger">The logger of the cache.</param>
    public Backplane(IMemberContext member, string topic, ClusterCacheOptions options, ILogger logger)
    {
        Topic = topic;
        Options = options;
        Clock = member.Clock;
        Logger = member.CreateLogger(logger);
        Fills = new FillWatch(Clock, Logger, topic);
        var use = new TopicUse(topic) { Publishes = true, ReceivesEvents = true };
        Driver = member.Attach(effects => new CacheKeeper(effects, options, Logger), use);
        _keeper = Driver.Shared;
        _trust = _keeper.Memory.Trust;
        Removals = _keeper.Memory.Removals;
    }

    public string Topic { get; }

    public ClusterCacheOptions Options { get; }

    public TimeProvider Clock { get; }

    public ILogger Logger { get; }

    public ExtensionDriver<CacheKeeper> Driver { get; }

    /// <inheritdoc cref="TrustedMemory.Removals"/>
    public RemovalClock Removals { get; }

    public FillWatch Fills { get; }

    /// <summary>R21.5: whether reads must ignore the memory, because a removal might return without having waited for this instance.</summary>
    public bool IsMemoryOff => Options.WaitForAllInstances && !_trust.IsAwaitedAt(Clock.GetUtcNow().UtcTicks);

    /// <summary>Runs work of a cache's adapter on the thread pool. The adapters cannot use <see cref="Pool"/>, which is internal to the host.</summary>
    public static void RunInBackground(Func<Task> work) => _ = Pool.Run(work);

    /// <summary>Connects the local cache to this backplane, before the host starts.</summary>
    public TCache Attach<TCache>(TCache cache)
        where TCache : ILocalCache
    {
        using var scope = Driver.Enter();
        scope.Extension.Memory.Cache = cache;
        return cache;
    }

    /// <summary>Starts the cache and its keeper. Is called when the host starts.</summary>
    public void Start()
    {
        _keeper.Memory.Cache.Start();
        using var scope = Driver.Enter();
        scope.Extension.Start();
    }

    /// <summary>
    /// R21.2: drops the key, or the whole memory, if it has expired because removals are unconfirmed. Must be called before each use of a key.
    /// </summary>
    /// <param name="key">The key; null for a memory that can only be cleared.</param>
    /// <returns>The time of day of the check, in ticks.</returns>
    public long ExpireIfDue(string? key)
    {
        var timeOfDay = Clock.GetUtcNow().UtcTicks;

        if (_trust.IsAnyAbsent || _trust.HasExpiredAt(timeOfDay))
        {
            ExpireInDoubt(key, timeOfDay);
        }

        return timeOfDay;
    }

    /// <summary>Marks the caller's async flow as loading a value, until the returned scope ends.</summary>
    public LoadScope BeginLoad() => _load.Value = new LoadScope(_load.Value);

    /// <summary>
    /// Sends removals that this instance has applied. The task completes at once, unless many removals wait for room in the send queue, or the options ask to
    /// wait for all instances.
    /// </summary>
    /// <param name="removals">The removals.</param>
    /// <param name="cancellationToken">Ends the wait. The removals are sent in any case.</param>
    /// <returns>False if the call has waited for an instance that did not confirm the removals.</returns>
    public ValueTask<bool> SendAsync(ReadOnlySpan<Removal> removals, CancellationToken cancellationToken)
    {
        var room = Send(removals);
        return room is null && !Options.WaitForAllInstances
            ? ValueTask.FromResult(true)
            : WaitAsync(room, cancellationToken);
    }

    /// <inheritdoc cref="RemovalSender.Send"/>
    public Task? Send(ReadOnlySpan<Removal> removals) => _keeper.Sender.Send(removals);

    /// <inheritdoc cref="CacheKeeper.WaitForInstancesAsync"/>
    public Task<bool> WaitForInstancesAsync()
    {
        using var scope = Driver.Enter();
        return scope.Extension.WaitForInstancesAsync();
    }

    /// <summary>What this instance knows of its cache, for the dashboard.</summary>
    public CacheReport Report()
    {
        using var scope = Driver.Enter();
        return scope.Extension.Report();
    }

    /// <summary>
    /// Expires the key, or the whole memory, if that is due. Once a load has read the same cache, only the whole memory expires, because a value that is
    /// computed from another entry is as old as that entry, but would count as new.
    /// </summary>
    private void ExpireInDoubt(string? key, long timeOfDay)
    {
        if (LoadScope.Innermost(_load.Value) is not null)
        {
            _hasNestedLoads = true;
        }

        key = _keeper.Memory.Cache.ExpiresByKey && !_hasNestedLoads ? key : null;

        if (_trust.IsDueAt(key, timeOfDay))
        {
            using var scope = Driver.Enter();
            scope.Extension.ExpireIfDue(key);
        }
    }

    private async ValueTask<bool> WaitAsync(Task? room, CancellationToken cancellationToken)
    {
        if (room is not null)
        {
            await room.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        return !Options.WaitForAllInstances
            || await WaitForInstancesAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
    }
}
