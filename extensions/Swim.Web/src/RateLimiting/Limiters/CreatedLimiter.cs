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
/// A limiter that was created without a key. Several such limiters share one count. That is probably a mistake if they are many, and certainly if
/// they are partitions.
/// </summary>
internal sealed class KeylessLimiter : CreatedLimiter
{
    // Microsoft's partitioned limiter drops and disposes a partition that has been idle for longer.
    private static readonly TimeSpan DropTime = TimeSpan.FromSeconds(10);

    private readonly bool _isPartition = Callers.IsPartitionedLimiter();

    public KeylessLimiter(LimitSource source, LimiterOptions options)
        : base(source, "", options) => source.Warnings.NoteKeyless(this, Key);

    // The drop of a chain need not dispose its limiters, so a limiter that is idle for so long counts as dropped.
    private bool MayBeDropped => base.IdleDuration > DropTime;

    public override TimeSpan? IdleDuration
    {
        get
        {
            // The chain may be dropped because its other limiters are idle, and then disposes this limiter, which other chains still use.
            var idle = base.IdleDuration;
            IsDropped |= idle > DropTime;
            return idle;
        }
    }

    /// <summary>R27.12: only one partition may use the count.</summary>
    protected override void Require(int permitCount)
    {
        base.Require(permitCount);

        if (_isPartition && ClaimCount() != this)
        {
            throw new InvalidOperationException(
                $"Several partitions of the rate limit {Source.Limit.Name} were created without a key, so all would share one count. Pass the partition's key to the Create method, as in CreateFixedWindowLimiter(key, options). If they should share the count, pass \"\" as the key."
            );
        }
    }

    protected override void Dispose(bool disposing)
    {
        Source.KeylessPartitions.TryRemove(new(Key, this));
        Source.Warnings.ForgetKeyless(this);
        base.Dispose(disposing);
    }

    /// <summary>Returns the partition that has the count, which is this partition unless another is in use.</summary>
    private KeylessLimiter ClaimCount() =>
        Source.KeylessPartitions.AddOrUpdate(
            Key,
            static (_, own) => own,
            static (_, holder, own) => holder == own || holder.MayBeDropped ? own : holder,
            this
        );
}
