using System.Threading.RateLimiting;

namespace Swim.Web.RateLimiting;

/// <summary>A limiter that the application has created itself. Like Microsoft's, it is idle while all its permits are free.</summary>
internal class CreatedLimiter(LimitSource source, string keyText, LimiterOptions options)
    : ClusterLimiter(source, keyText, options)
{
    private readonly Lock _lock = new();
    private long _idleFrom = source.Driver.ReadTicks();
    private int _heldLeases;

    public override TimeSpan? IdleDuration
    {
        get
        {
            lock (_lock)
            {
                var idle = Source.Driver.ReadTicks() - _idleFrom;
                return HasQueuedRequests || _heldLeases > 0 || idle < 0 ? null : TimeSpan.FromTicks(idle);
            }
        }
    }

    protected override void Require(int permitCount)
    {
        ObjectDisposedException.ThrowIf(IsDisposed, this);
        base.Require(permitCount);
    }

    /// <summary>
    /// Notes a grant for <see cref="IdleDuration"/>. Grants can be noted out of order, because requests that have waited continue on the thread pool.
    /// </summary>
    protected override void NoteGranted(PermitRequest request)
    {
        lock (_lock)
        {
            _heldLeases += request.NeedsRelease ? 1 : 0;
            _idleFrom = Math.Max(_idleFrom, request.FullAt ?? 0);
        }
    }

    protected override void NoteReleased()
    {
        lock (_lock)
        {
            _heldLeases--;
            _idleFrom = Source.Driver.ReadTicks();
        }
    }
}

/// <summary>
/// A limiter that was created without a key. Several such limiters share one count, which is probably a mistake if they are many, or if they are
/// partitions. A read of <c>IdleDuration</c> identifies a partition, because in practice only a partitioned limiter reads that property.
/// </summary>
internal sealed class KeylessLimiter : CreatedLimiter
{
    // Microsoft's partitioned limiter drops and disposes a partition that has been idle for longer.
    private static readonly TimeSpan DropTime = TimeSpan.FromSeconds(10);

    // On .NET 10, a chain is idle if any of its limiters is. On .NET 11, all must be.
    private static readonly bool ChainsWaitForAll = IsChainBusyWithOneLimiter();

    public KeylessLimiter(LimitSource source, LimiterOptions options)
        : base(source, "", options) => source.Warnings.NoteKeyless(this, Key, isPartition: false);

    /// <summary>
    /// Returns null on a runtime where a chain is idle if any of its limiters is, because a partitioned limiter would otherwise drop the chain, and
    /// with it the counts of the chain's other limiters. Returns the real idle time on other runtimes, where null would keep every chain for ever.
    /// </summary>
    public override TimeSpan? IdleDuration
    {
        get
        {
            Source.Warnings.NoteKeyless(this, Key, isPartition: true);

            // The chain may be dropped because its other limiters are idle, and then disposes this limiter, which other chains still use.
            var idle = base.IdleDuration;
            IsDropped |= idle > DropTime;
            return ChainsWaitForAll ? idle : null;
        }
    }

    protected override void Dispose(bool disposing)
    {
        Source.Warnings.ForgetKeyless(this);
        base.Dispose(disposing);
    }

    /// <summary>
    /// Whether one busy limiter keeps a chain from being idle. The method tries a chain instead of reading the runtime's version, because a patch or
    /// a package can bring the newer behaviour.
    /// </summary>
    private static bool IsChainBusyWithOneLimiter()
    {
        using var idle = new ConcurrencyLimiter(new() { PermitLimit = 1 });
        using var busy = new ConcurrencyLimiter(new() { PermitLimit = 1 });
        using var lease = busy.AttemptAcquire();
        using var chain = CreateChained(idle, busy);
        return chain.IdleDuration is null;
    }
}
