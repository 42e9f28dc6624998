namespace Swim.Caching;

/// <summary>
/// R21.2: until when the memory may be used. It has no value that was removed before its last clearing or <see cref="ConfirmedAt"/>, so it expires
/// <see cref="ClusterCacheOptions.MaxStaleTime"/> after that. Only <see cref="HasExpiredAt"/> and <see cref="IsAwaited"/> may be used without the backplane's lock.
/// </summary>
/// <remarks>
/// Its times are ticks since the start. They follow the monotonic clock, which stands still while a machine sleeps, so forward jumps of the
/// time of day are added. A read compares the time of day, because after a sleep or a pause it may run before any timer.
/// </remarks>
internal sealed class Trust
{
    private const long MinJump = TimeSpan.TicksPerSecond;

    private readonly TimeProvider _clock;
    private readonly long _maxStale;
    private long _timestamp;
    private long _timeOfDay;
    private long _jumpedAt;
    private long _clearedAt;
    private long _completeAtTimeOfDay;
    private long _awaitedAtTimeOfDay;

    public Trust(TimeSpan maxStaleTime, TimeProvider clock)
    {
        _clock = clock;
        _maxStale = maxStaleTime.Ticks;
        _timestamp = clock.GetTimestamp();
        _timeOfDay = clock.GetUtcNow().UtcTicks;
        Publish();
    }

    /// <summary>The time of the last <see cref="Advance"/>.</summary>
    public long Now { get; private set; }

    /// <summary>All removals that were made before this time have been applied.</summary>
    public long ConfirmedAt { get; private set; }

    /// <summary>Since when all other instances wait for this one when they remove (R21.5); null while that is not known.</summary>
    public long? KnownSince
    {
        get;
        set
        {
            field = value;
            Publish();
        }
    }

    /// <summary>Whether the others still wait for this instance. They stop that once they have not heard it for the same time.</summary>
    public bool IsAwaited =>
        Math.Abs(_clock.GetUtcNow().UtcTicks - Volatile.Read(ref _awaitedAtTimeOfDay)) < _maxStale;

    private long CompleteAt => Math.Max(ConfirmedAt, _clearedAt);

    /// <summary>It is also true if the clock has been set far back, which the next <see cref="Advance"/> corrects.</summary>
    public bool HasExpired => HasExpiredAt(_clock.GetUtcNow().UtcTicks);

    /// <inheritdoc cref="HasExpired"/>
    public bool HasExpiredAt(long timeOfDay) =>
        Math.Abs(timeOfDay - Volatile.Read(ref _completeAtTimeOfDay)) >= _maxStale;

    public void Advance()
    {
        var timestamp = _clock.GetTimestamp();
        var timeOfDay = _clock.GetUtcNow().UtcTicks;
        var elapsed = _clock.GetElapsedTime(_timestamp, timestamp).Ticks;
        var jump = timeOfDay - _timeOfDay - elapsed;
        _timestamp = timestamp;
        _timeOfDay = timeOfDay;
        Now += elapsed;

        if (jump >= MinJump)
        {
            Now += jump;
            _jumpedAt = Now;
        }

        Publish();
    }

    /// <summary>The time at which something happened that the monotonic clock has measured. Before a jump it is not known.</summary>
    public long? TimeOf(TimeSpan age) => age.Ticks <= Now - _jumpedAt ? Now - age.Ticks : null;

    public void Confirm(long time)
    {
        ConfirmedAt = Math.Max(ConfirmedAt, time);
        Publish();
    }

    public void Cleared()
    {
        _clearedAt = Now;
        Publish();
    }

    private void Publish()
    {
        var start = _timeOfDay - Now;
        Volatile.Write(ref _completeAtTimeOfDay, start + CompleteAt);
        Volatile.Write(ref _awaitedAtTimeOfDay, ConfirmedAt >= KnownSince ? start + ConfirmedAt : -_maxStale);
    }
}
