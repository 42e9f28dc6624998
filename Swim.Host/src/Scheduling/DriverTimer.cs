namespace Swim.Host;

/// <summary>The clock and the only timer of a driver. The driver's lock guards them.</summary>
/// <param name="queue">The queue in which the timer fires.</param>
/// <param name="ring">Is called on another thread, perhaps a little early. It must call <see cref="Rang"/>.</param>
internal sealed class DriverTimer(TimeProvider clock, ISerialQueue queue, Action ring) : IDisposable
{
    // The longest wait for which the timer is set, because a timer accepts no wait beyond 49 days.
    private static readonly TimeSpan MaxWait = TimeSpan.FromDays(1);

    private readonly long _startedAt = clock.GetTimestamp();
    private ITimer? _timer;
    private long _armedFor = MemberClock.Never;

    public long Ticks => clock.GetElapsedTime(_startedAt).Ticks;

    public Moment Now => new(Ticks, clock.GetUtcNow());

    /// <summary>Sets the timer, unless it is already set to fire by that time.</summary>
    public void RingBy(long dueAt)
    {
        if (dueAt >= _armedFor)
        {
            return;
        }

        _timer ??= queue.CreateTimer(clock, ring);

        // The wait is rounded up, because a timer counts whole milliseconds, and a timer that fired early would only be set again.
        _armedFor = dueAt;
        var wait = TimeSpan.FromTicks(dueAt) - clock.GetElapsedTime(_startedAt);
        var milliseconds = Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 1, MaxWait.TotalMilliseconds);
        _timer.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
    }

    public void Rang() => _armedFor = MemberClock.Never;

    public void Dispose() => _timer?.Dispose();
}
