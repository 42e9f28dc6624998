namespace Swim.Host;

/// <summary>
/// Lets one thread sleep until a time, or until it is woken. It uses no timer of the system clock, because those timers fire on the thread pool.
/// </summary>
internal sealed class Alarm : IDisposable
{
    // The event has no handle of the system, and any thread may set it at any time, so it is never disposed.
    private readonly ManualResetEventSlim _event = new(false, spinCount: 0);

    // The timer of a custom clock, which alone reveals when that clock jumps; null for the system clock.
    private readonly ITimer? _timer;
    private long _timerAt = MemberClock.Never;
    private volatile bool _hasRung;
    private volatile bool _isWaiting;

    public Alarm(TimeProvider clock) =>
        _timer =
            clock == TimeProvider.System
                ? null
                : clock.CreateTimer(Ring, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    /// <summary>Whether the thread sleeps, and has not been woken. Any thread may read it.</summary>
    public bool IsAsleep => !_event.IsSet && _isWaiting;

    /// <summary>The time until which the thread has last gone to sleep. Any thread may read it.</summary>
    public long DueAt => Volatile.Read(ref _timerAt);

    public void Wake() => _event.Set();

    /// <summary>Sleeps for that time, or until <see cref="Wake"/> is called. The caller looks for work afterwards, so no wake-up is lost.</summary>
    public void Sleep(int milliseconds)
    {
        _isWaiting = milliseconds != 0;
        _event.Wait(milliseconds);
        _isWaiting = false;
        _event.Reset();
    }

    public void SleepUntil(long dueAt, long now)
    {
        // Rounded up, as an alarm that comes too early would find nothing due.
        var rest = Math.Ceiling(TimeSpan.FromTicks(dueAt - now).TotalMilliseconds);
        var milliseconds = (int)Math.Clamp(rest, 0, int.MaxValue);

        if (milliseconds != 0 && (dueAt != _timerAt || _hasRung))
        {
            (_timerAt, _hasRung) = (dueAt, false);
            var wait = dueAt == MemberClock.Never ? Timeout.Infinite : milliseconds;
            _timer?.Change(TimeSpan.FromMilliseconds(wait), Timeout.InfiniteTimeSpan);
        }

        Sleep(milliseconds);
    }

    public void Dispose() => _timer?.Dispose();

    private void Ring(object? _)
    {
        _hasRung = true;
        Wake();
    }
}
