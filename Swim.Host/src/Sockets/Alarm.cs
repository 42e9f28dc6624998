using System.Runtime.InteropServices;

namespace Swim.Host;

/// <summary>Lets one thread sleep until a time, or until it is woken. Timers of the system ring on the thread pool, so it uses none.</summary>
internal sealed unsafe partial class Alarm : IDisposable
{
    // Waiting for an event of .NET is a third of all that an idle member does, so on Linux it calls futex. 0 elsewhere.
    private static readonly nint FutexCall =
        !OperatingSystem.IsLinux() ? 0
        : RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 202
        : RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? 98
        : 0;

    // Neither has a handle of the system, and any thread may wake at any time, so they are never disposed.
    private readonly ManualResetEventSlim? _event = FutexCall == 0 ? new(false, spinCount: 0) : null;
    private readonly int[] _isWoken = GC.AllocateArray<int>(1, pinned: true);

    // Only the timer of another clock tells when that one jumps.
    private readonly ITimer? _timer;
    private long _timerAt = MemberClock.Never;
    private volatile bool _hasRung;

    public Alarm(TimeProvider clock) =>
        _timer =
            clock == TimeProvider.System
                ? null
                : clock.CreateTimer(Ring, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    public void Wake()
    {
        const int WakePrivate = 129;
        _event?.Set();

        if (_event is null && Interlocked.Exchange(ref _isWoken[0], 1) == 0)
        {
            Futex(FutexCall, ref _isWoken[0], WakePrivate, value: 1, timeout: null);
        }
    }

    /// <summary>A signal may end it early.</summary>
    public void Sleep(int milliseconds)
    {
        const int WaitPrivate = 128;
        _event?.Wait(milliseconds);
        _event?.Reset();

        if (_event is null && milliseconds != 0 && Volatile.Read(ref _isWoken[0]) == 0)
        {
            var timeout = stackalloc long[] { milliseconds / 1000, milliseconds % 1000 * 1_000_000L };
            Futex(FutexCall, ref _isWoken[0], WaitPrivate, value: 0, timeout);
        }

        Interlocked.Exchange(ref _isWoken[0], 0);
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

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint Futex(nint call, ref int word, nint operation, nint value, long* timeout);

    private void Ring(object? _)
    {
        _hasRung = true;
        Wake();
    }
}
