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
