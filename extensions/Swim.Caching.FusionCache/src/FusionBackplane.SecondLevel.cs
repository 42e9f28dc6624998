using ZiggyCreatures.Caching.Fusion;

namespace Swim.Caching;

/// <content>Keeps old values of the second level from coming back into the memory.</content>
internal sealed partial class FusionBackplane
{
    private static readonly FusionCacheEntryOptions OnlySecondLevel = new()
    {
        SkipMemoryCacheRead = true,
        SkipMemoryCacheWrite = true,
        SkipDistributedCacheRead = false,
        SkipDistributedCacheWrite = false,
        SkipBackplaneNotifications = true,
        AllowBackgroundDistributedCacheOperations = false,
        ReThrowDistributedCacheExceptions = true,
    };

    private volatile bool _hasFetchFailed;

    /// <summary>
    /// R21.6: removes a key from the second level and from all memories, because FusionCache has written the value of an outdated load there.
    /// </summary>
    private void Repair(string key)
    {
        if (_cache is { HasDistributedCache: true } cache)
        {
            Backplane.RunInBackground(() => RepairAsync(cache, key));
        }
    }

    private async Task RepairAsync(IFusionCache cache, string key)
    {
        var removing = RemoveAsync();
        await removing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (removing.Exception is { } failure && _subscription is not null)
        {
            CacheLog.NotRepaired(backplane.Logger, failure.GetBaseException(), backplane.Topic);
        }

        backplane.Removals.Note(Removal.OfCopy(key));
        _memory!.Drop(key);
        _ = backplane.Send([Removal.OfCopy(key)]);

        async Task RemoveAsync() =>
            await cache.RemoveAsync(key[KeyPrefix.Length..], OnlySecondLevel).ConfigureAwait(false);
    }

    /// <summary>
    /// Reads the times of the last calls of Clear from the second level again. FusionCache reads them once, and then relies on messages. After a lost
    /// message, FusionCache would treat the cleared entries of the second level as valid.
    /// </summary>
    private void FetchClearings()
    {
        _hasFetchFailed = false;

        if (
            _subscription is not null
            && !_options.DisableTagging
            && _cache is { HasDistributedCache: true } cache
        )
        {
            Backplane.RunInBackground(async () =>
            {
                var names = _options.InternalStrings;
                var fetching = Task.WhenAll(
                    FetchClearingAsync(cache, names.ClearRemoveTag),
                    FetchClearingAsync(cache, names.ClearExpireTag)
                );
                await fetching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

                // FusionCache has logged why.
                if (fetching.IsFaulted)
                {
                    _hasFetchFailed = true;
                }
            });
        }
    }

    private async Task FetchClearingAsync(IFusionCache cache, string tag)
    {
        var key = _options.InternalStrings.TagCacheKeyPrefix + tag;
        var timestamp = await cache.GetOrDefaultAsync(key, 0L, OnlySecondLevel).ConfigureAwait(false);

        if (timestamp > 0)
        {
            DeliverTag(KeyPrefix + key, OwnSource, timestamp);
        }
    }
}
