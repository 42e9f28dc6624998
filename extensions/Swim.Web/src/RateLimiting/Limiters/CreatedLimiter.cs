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

    /// <summary>Requests that have waited continue on the thread pool, so an earlier one can come here after a later one.</summary>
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
/// A limiter that was created without a key. Several of these share one count, which is probably a mistake if they are many, or if they are
/// partitions. Only a partitioned limiter reads <c>IdleDuration</c> in practice, so that shows a partition.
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
    /// Where a chain reports the idle time of any of its limiters, this one is never idle. A partitioned limiter would otherwise drop the
    /// chain, and with it the counts of the chain's other limiters. Elsewhere, never being idle would keep every chain for ever.
    /// </summary>
    public override TimeSpan? IdleDuration
    {
        get
        {
            Source.Warnings.NoteKeyless(this, Key, isPartition: true);

            // The chain may be dropped for its other limiters, and dispose this one, which other chains still use.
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

    /// <summary>It tries a chain instead of reading the runtime's version, because a patch or a package can bring the later rule.</summary>
    private static bool IsChainBusyWithOneLimiter()
    {
        using var idle = new ConcurrencyLimiter(new() { PermitLimit = 1 });
        using var busy = new ConcurrencyLimiter(new() { PermitLimit = 1 });
        using var lease = busy.AttemptAcquire();
        using var chain = CreateChained(idle, busy);
        return chain.IdleDuration is null;
    }
}
