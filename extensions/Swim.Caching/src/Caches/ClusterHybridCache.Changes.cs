using Microsoft.Extensions.Caching.Hybrid;

namespace Swim.Caching;

/// <content>The changes of this instance, which go to the second level first and then to the others, and the removals of the others.</content>
internal partial class ClusterHybridCache
{
    // So many removals go to the second level at once. The others are told after each part, because their repairs need a prompt removal.
    private const int SecondLevelPartSize = 64;

    // A bulk removal waits for room after each part. Messages that all waited at once would reach the limit of that wait, and be dropped.
    private const int PartSize = 1024;

    public Task Applied => Levels.HasSecondLevel ? _writes.Repairs : Task.CompletedTask;

    public override async ValueTask SetAsync<T>(
        string key,
        T value,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default
    )
    {
        if (key is null)
        {
            await Levels.Cache.SetAsync(key!, value, options, tags, cancellationToken).ConfigureAwait(false);
            return;
        }

        if (CircuitsFor(tags) is { } circuits)
        {
            await circuits.SetAsync(key, value, options, tags, cancellationToken).ConfigureAwait(false);
            return;
        }

        if (DeferredStore.For(key) is { } store)
        {
            await store.StoreAsync(value, options, cancellationToken).ConfigureAwait(false);
            return;
        }

        _backplane.ExpireIfDue(key);
        Removal[] removals = [Removal.OfKey(key)];
        var levels = BeginChange(removals);
        var operation = new CacheOperation(_backplane.Removals, ValueSource.Caller, key, tags);
        CacheOperation.Current = operation;
        var change = levels.Cache.SetAsync(key, value, options, tags, cancellationToken);
        await EndChangeAsync(change, removals, operation).ConfigureAwait(false);
        await ConfirmAsync(removals, operation, cancellationToken).ConfigureAwait(false);
    }

    public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        return RemoveAsync([Removal.OfKey(key)], cancellationToken);
    }

    public override ValueTask RemoveAsync(
        IEnumerable<string> keys,
        CancellationToken cancellationToken = default
    )
    {
        Removal[] removals = [.. (keys ?? []).Select(Removal.OfKey)];
        return Array.Exists(removals, removal => removal.Name is null)
            ? throw new ArgumentNullException(nameof(keys), "A key must not be null.")
            : RemoveAsync(removals, cancellationToken);
    }

    public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default) =>
        RemoveByTagAsync([tag], cancellationToken);

    public override ValueTask RemoveByTagAsync(
        IEnumerable<string> tags,
        CancellationToken cancellationToken = default
    ) =>
        RemoveAsync(
            [.. (tags ?? []).Where(tag => !string.IsNullOrWhiteSpace(tag)).Select(Removal.OfTag)],
            cancellationToken
        );

    public void Apply(in Removal removal)
    {
        RemoveFromMemory(removal, stored: null);

        if (removal.Kind == RemovalKind.Key && Levels.HasSecondLevel)
        {
            _writes.Repair(removal.Name);
        }
        else if (removal.Kind == RemovalKind.Tag)
        {
            _writes.RepairTag(removal.Name);
        }
    }

    public bool Clear(ClearReason reason)
    {
        var hadEntries = _levels?.Memory.Inner.Count > 0;
        _levels = _createLevels();
        _writes.RepairAll();
        return hadEntries;
    }

    public void Start()
    {
        if (Levels.DoubtfulSecondLevel is { } type)
        {
            CacheLog.SecondLevelSeemsLocal(_backplane.Logger, _backplane.Topic, type.Name);
        }
    }

    public void Confirmed(TimeSpan age) => _writes.Confirmed(age);

    /// <summary>The removal of what reads of the second level have copied into a memory. A tag has no special form for that.</summary>
    private static Removal CopiesOf(Removal removal) =>
        removal.Kind == RemovalKind.Key ? Removal.OfCopy(removal.Name) : removal;

    private static async Task RemoveFromLevelsAsync(
        HybridCache cache,
        Removal removal,
        CancellationToken cancellationToken
    )
    {
        var removing =
            removal.Kind == RemovalKind.Tag
                ? cache.RemoveByTagAsync(removal.Name, cancellationToken)
                : cache.RemoveAsync(removal.Name, cancellationToken);
        await removing.ConfigureAwait(false);
    }

    private async ValueTask RemoveAsync(Removal[] removals, CancellationToken cancellationToken)
    {
        foreach (var part in removals.Chunk(Levels.HasSecondLevel ? SecondLevelPartSize : PartSize))
        {
            var levels = BeginChange(part);
            var change = Task.WhenAll(
                Array.ConvertAll(
                    part,
                    removal => RemoveFromLevelsAsync(levels.Cache, removal, cancellationToken)
                )
            );
            await EndChangeAsync(new ValueTask(change), part, null).ConfigureAwait(false);
        }

        await ConfirmAsync(removals, null, cancellationToken).ConfigureAwait(false);
    }

    private CacheLevels BeginChange(Removal[] removals)
    {
        var levels = Levels;

        foreach (var removal in removals)
        {
            _backplane.Removals.Note(removal);

            if (removal.Kind == RemovalKind.Key && levels.HasSecondLevel)
            {
                _writes.RepairIfUnderWay(removal.Name);
            }
        }

        return levels;
    }

    /// <summary>The others are told only after the change, or they would read the old value from the second level again.</summary>
    private async ValueTask EndChangeAsync(ValueTask change, Removal[] removals, CacheOperation? set)
    {
        try
        {
            await change.ConfigureAwait(false);
        }
        catch
        {
            RemoveLateCopies(removals, set);
            _ = _backplane.Send(removals);
            throw;
        }

        RemoveLateCopies(removals, set);

        // The caller's token does not end this wait, because the later parts of a bulk removal would then stay. The messenger bounds it.
        if (_backplane.Send(removals) is { } room)
        {
            await room.ConfigureAwait(false);
        }
    }

    /// <summary>With that option, waits once for all instances, however many parts the change had.</summary>
    private async ValueTask ConfirmAsync(
        Removal[] removals,
        CacheOperation? set,
        CancellationToken cancellationToken
    )
    {
        if (!_backplane.Options.WaitForAllInstances)
        {
            return;
        }

        var isConfirmed = await _backplane
            .WaitForInstancesAsync()
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);

        // An instance may have read an old value that another one has taken out of the second level only now (R21.6).
        if (isConfirmed && Levels.HasSecondLevel)
        {
            await _writes.Repairs.WaitAsync(cancellationToken).ConfigureAwait(false);

            foreach (var copies in removals.Select(CopiesOf).Chunk(PartSize))
            {
                await EndChangeAsync(default, copies, set).ConfigureAwait(false);
            }

            await _backplane.WaitForInstancesAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Removes what reads have brought into the memory during a change, which also reaches levels that are newer than it.</summary>
    private void RemoveLateCopies(Removal[] removals, CacheOperation? set)
    {
        foreach (var removal in removals)
        {
            if (Levels.HasSecondLevel)
            {
                _backplane.Removals.Note(CopiesOf(removal));
            }

            RemoveFromMemory(removal, set?.Stored);
        }
    }

    /// <summary>The second level has held an old value of this key, which any instance may have read.</summary>
    private void RemoveCopies(string key)
    {
        var copy = Removal.OfCopy(key);
        _backplane.Removals.Note(copy);
        RemoveFromMemory(copy, stored: null);
        _ = _backplane.Send([copy]);
    }

    private void RemoveFromMemory(in Removal removal, object? stored)
    {
        if (_circuits.IsValueCreated)
        {
            _circuits.Value.Remove(removal);
        }

        if (removal.Kind == RemovalKind.Tag)
        {
            _ = RemoveTagFromMemoryAsync(removal.Name);
        }
        else if (stored is null)
        {
            Levels.Memory.Remove(removal.Name);
        }
        else
        {
            Levels.Memory.RemoveUnless(removal.Name, stored);
        }
    }

    /// <summary>It completes at once, because nothing is written to the second level. It is async to keep the operation to itself.</summary>
    private async Task RemoveTagFromMemoryAsync(string tag)
    {
        CacheOperation.Current = new CacheOperation(_backplane.Removals, ValueSource.None, tag, tags: null);
        await Levels.Cache.RemoveByTagAsync(tag, CancellationToken.None).ConfigureAwait(false);
    }
}
