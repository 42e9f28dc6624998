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

    public KeylessLimiter(LimitSource source, LimiterOptions options)
        : base(source, "", options) => source.Warnings.NoteKeyless(this, Key, isPartition: false);

    /// <summary>
    /// It is never idle, because a chain reports the idle time of any of its limiters. A partitioned limiter would then drop the chain, and
    /// with it the counts of the chain's other limiters.
    /// </summary>
    public override TimeSpan? IdleDuration
    {
        get
        {
            Source.Warnings.NoteKeyless(this, Key, isPartition: true);

            // The chain may be dropped for its other limiters, and dispose this one, which other chains still use.
            IsDropped |= base.IdleDuration > DropTime;
            return null;
        }
    }

    protected override void Dispose(bool disposing)
    {
        Source.Warnings.ForgetKeyless(this);
        base.Dispose(disposing);
    }
}
