namespace Swim.Host;

/// <summary>Lets a thread sleep until a time, or until it is woken. Timers of the system ring on the thread pool, so it uses none.</summary>
internal sealed class Alarm : IDisposable
{
    // It has no handle of the system, and any thread may set it at any time, so it is never disposed.
    private readonly ManualResetEventSlim _woken = new(false, spinCount: 0);

    // Only the timer of another clock tells when that one jumps.
    private readonly ITimer? _timer;
    private long _timerAt = MemberClock.Never;
    private volatile bool _hasRung;

    public Alarm(TimeProvider clock) =>
        _timer =
            clock == TimeProvider.System
                ? null
                : clock.CreateTimer(Ring, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    public void Wake() => _woken.Set();

    public void Sleep(int milliseconds)
    {
        _woken.Wait(milliseconds);
        _woken.Reset();
    }

    public void SleepUntil(long dueAt, long now)
    {
        // Rounded up, as an alarm that comes too early would find nothing due.
        var milliseconds =
            dueAt == MemberClock.Never
                ? Timeout.Infinite
                : (int)
                    Math.Clamp(
                        Math.Ceiling(TimeSpan.FromTicks(dueAt - now).TotalMilliseconds),
                        0,
                        int.MaxValue
                    );

        if (milliseconds != 0 && (dueAt != _timerAt || _hasRung))
        {
            (_timerAt, _hasRung) = (dueAt, false);
            _timer?.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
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
