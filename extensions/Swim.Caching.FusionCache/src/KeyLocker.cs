using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion.Locking;

namespace Swim.Caching;

/// <summary>Lets one caller at a time load a key. FusionCache's default locker is not public, so it cannot be wrapped.</summary>
internal sealed class KeyLocker : IFusionCacheMemoryLocker
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Gate> _gates = [];

    public async ValueTask<object?> AcquireLockAsync(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        TimeSpan timeout,
        ILogger? logger,
        CancellationToken token
    )
    {
        var gate = Join(key);
        var hasEntered = false;

        try
        {
            hasEntered = await gate.WaitAsync(timeout, token).ConfigureAwait(false);
            return hasEntered ? gate : null;
        }
        finally
        {
            if (!hasEntered)
            {
                Leave(key, gate);
            }
        }
    }

    public object? AcquireLock(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        TimeSpan timeout,
        ILogger? logger,
        CancellationToken token
    )
    {
        var gate = Join(key);
        var hasEntered = false;

        try
        {
            hasEntered = gate.Wait(timeout, token);
            return hasEntered ? gate : null;
        }
        finally
        {
            if (!hasEntered)
            {
                Leave(key, gate);
            }
        }
    }

    public void ReleaseLock(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        object? lockObj,
        ILogger? logger
    )
    {
        if (lockObj is Gate gate)
        {
            gate.Release();
            Leave(key, gate);
        }
    }

    /// <summary>Does nothing, because a semaphore needs no disposal unless its wait handle was used.</summary>
    public void Dispose() { }

    private Gate Join(string key)
    {
        lock (_lock)
        {
            var gate = CollectionsMarshal.GetValueRefOrAddDefault(_gates, key, out _) ??= new Gate();
            gate.Users++;
            return gate;
        }
    }

    private void Leave(string key, Gate gate)
    {
        lock (_lock)
        {
            gate.Users--;

            if (gate.Users == 0)
            {
                _gates.Remove(key);
            }
        }
    }

    private sealed class Gate() : SemaphoreSlim(1, 1)
    {
        /// <summary>The number of callers that hold the semaphore or wait for it.</summary>
        public int Users { get; set; }
    }
}
