namespace Swim.Host;

/// <summary>The clock and the one timer of a driver, whose lock guards it.</summary>
/// <param name="queue">The queue in which it rings.</param>
/// <param name="ring">Is called on another thread, perhaps a little early. It must call <see cref="Rang"/>.</param>
internal sealed class DriverTimer(TimeProvider clock, ISerialQueue queue, Action ring) : IDisposable
{
    // A timer takes no wait beyond 49 days.
    private static readonly TimeSpan MaxWait = TimeSpan.FromDays(1);

    private readonly long _startedAt = clock.GetTimestamp();
    private ITimer? _timer;
    private long _armedFor = MemberClock.Never;

    public Moment Now => new(clock.GetElapsedTime(_startedAt).Ticks, clock.GetUtcNow());

    /// <summary>Sets the timer, unless it rings by that time anyway.</summary>
    public void RingBy(long dueAt)
    {
        if (dueAt >= _armedFor)
        {
            return;
        }

        _timer ??= queue.CreateTimer(clock, ring);

        // A timer counts whole milliseconds, and one that fired early would only be set again.
        _armedFor = dueAt;
        var wait = TimeSpan.FromTicks(dueAt) - clock.GetElapsedTime(_startedAt);
        var milliseconds = Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 1, MaxWait.TotalMilliseconds);
        _timer.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
    }

    public void Rang() => _armedFor = MemberClock.Never;

    public void Dispose() => _timer?.Dispose();
}
