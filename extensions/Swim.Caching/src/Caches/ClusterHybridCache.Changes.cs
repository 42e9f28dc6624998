using Microsoft.Extensions.Caching.Hybrid;

namespace Swim.Caching;

/// <content>Handles this instance's changes, which go first to the second level and then to the other instances, and the removals of other instances.</content>
internal sealed partial class ClusterHybridCache
{
    // Limits the removals that go to the second level together. Other instances are told after each part, because their repairs need prompt removals.
    private const int SecondLevelPartSize = 64;

    // Limits one part without a second level. Each part waits for room in the send queue, because messages that all waited at once would be dropped.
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

        _backplane.ExpireIfDue(key);
        var isFill = _backplane.Fills.OnSet(key);
        Removal[] removals = [new(RemovalKind.Key, key, isFill ? FillWatch.MarkAlone : default)];
        var levels = BeginChange(removals);
        var operation = new CacheOperation(_backplane.Removals, ValueSource.Caller, key, tags);
        CacheOperation.Current = operation;
        var change = levels.Cache.SetAsync(key, value, options, tags, cancellationToken);
        await EndChangeAsync(change, removals, operation).ConfigureAwait(false);

        if (isFill)
        {
            _backplane.Fills.OnFill(key, () => value);
        }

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
        NoteForFills(removal);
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
        _backplane.Fills.OnChangeOfAnyKey();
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

    /// <summary>
    /// Returns the removal that drops only the in-memory copies of a key. The removal of a tag is returned unchanged, because it has no such form.
    /// </summary>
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
            Array.ForEach(part, NoteForFills);
            var levels = BeginChange(part);
            var change = Task.WhenAll(
                Array.ConvertAll(part, removal =>
                    RemoveFromLevelsAsync(levels.Cache, removal, cancellationToken)
                )
            );
            await EndChangeAsync(new ValueTask(change), part, null).ConfigureAwait(false);
        }

        await ConfirmAsync(removals, null, cancellationToken).ConfigureAwait(false);
    }

    private void NoteForFills(Removal removal)
    {
        if (removal.Kind == RemovalKind.Tag)
        {
            _backplane.Fills.OnChangeOfAnyKey();
        }
        else if (removal.Detail.Span is [FillWatch.Mark])
        {
            _backplane.Fills.OnEviction(removal.Name);
        }
        else if (removal.Kind == RemovalKind.Key)
        {
            _backplane.Fills.OnChange(removal.Name);
        }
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

    /// <summary>
    /// Awaits a change, and only then sends its removals, because other instances would otherwise read the old value from the second level again.
    /// </summary>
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

    /// <summary>With <see cref="ClusterCacheOptions.WaitForAllInstances"/>, waits for all instances after the last part of a change.</summary>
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

        // An instance may have read an old value that another instance has only now removed from the second level (R21.6).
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

    /// <summary>Removes the values that reads have put into the memory during a change, also if a clearing has replaced the levels meanwhile.</summary>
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

    /// <summary>Drops a key from the memories of all instances, because the second level has held an old value that any instance may have read.</summary>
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

    /// <summary>
    /// Removes a tag from the memory only, and so completes at once. The method is async so that its caller does not see the operation that it sets.
    /// </summary>
    private async Task RemoveTagFromMemoryAsync(string tag)
    {
        CacheOperation.Current = new CacheOperation(_backplane.Removals, ValueSource.None, tag, tags: null);
        await Levels.Cache.RemoveByTagAsync(tag, CancellationToken.None).ConfigureAwait(false);
    }
}
