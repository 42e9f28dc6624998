using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion.Locking;

namespace Swim.Caching;

/// <summary>
/// Tells <see cref="Loads"/> when a load begins and ends. FusionCache holds the lock of a key from before it reads the second level until it
/// has stored the value, also for a factory that runs in the background.
/// </summary>
internal sealed class LoadLocker(IFusionCacheMemoryLocker inner, Loads loads) : IFusionCacheMemoryLocker
{
    public async ValueTask<object?> AcquireLockAsync(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        TimeSpan timeout,
        ILogger? logger,
        CancellationToken token
    ) =>
        Begin(
            key,
            await inner
                .AcquireLockAsync(cacheName, cacheInstanceId, operationId, key, timeout, logger, token)
                .ConfigureAwait(false)
        );

    public object? AcquireLock(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        TimeSpan timeout,
        ILogger? logger,
        CancellationToken token
    ) => Begin(key, inner.AcquireLock(cacheName, cacheInstanceId, operationId, key, timeout, logger, token));

    public void ReleaseLock(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        object? lockObj,
        ILogger? logger
    )
    {
        if (lockObj is Held held)
        {
            loads.End(held.Load);
            inner.ReleaseLock(cacheName, cacheInstanceId, operationId, key, held.Inner, logger);
        }
    }

    public void Dispose() => inner.Dispose();

    private Held? Begin(string key, object? innerLock) =>
        innerLock is null ? null : new Held(innerLock, loads.Begin(key));

    private sealed record Held(object Inner, Load Load);
}
