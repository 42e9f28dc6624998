namespace Swim.Host;

/// <summary>The timers of an <see cref="OwnThread"/>. Those of the system cannot serve, because they ring on the thread pool.</summary>
internal sealed class OwnTimers
{
    // Another clock may stand still, as in a test. Its timers are then not to keep the thread busy.
    private static readonly TimeSpan MinWaitForOtherClock = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly long _startedAt = TimeProvider.System.GetTimestamp();
    private readonly SortedSet<OwnTimer> _set = new(
        Comparer<OwnTimer>.Create(
            static (one, other) => (one.DueAt, one.Number).CompareTo((other.DueAt, other.Number))
        )
    );
    private long _lastNumber;

    private TimeSpan Now => TimeProvider.System.GetElapsedTime(_startedAt);

    /// <param name="clock">The clock. Only a timer of its own tells when a clock other than the system's jumps, so that is set too.</param>
    /// <param name="hasBecomeFirst">Is called when the timer is set to ring before all others.</param>
    public ITimer Create(TimeProvider clock, Action ring, Action hasBecomeFirst)
    {
        // The timer must not keep the trace or the scopes of the caller that happened to need it first.
        using var flow = ExecutionContext.SuppressFlow();
        var other =
            clock == TimeProvider.System
                ? null
                : clock.CreateTimer(_ => ring(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        return new OwnTimer(this, ring, hasBecomeFirst, other);
    }

    /// <summary>Rings the timers that are due. Returns the milliseconds until the next one, or null if none is set.</summary>
    public int? RingDue()
    {
        var began = Now;

        while (true)
        {
            OwnTimer? first;

            lock (_lock)
            {
                first = _set.Min;

                if (first is null)
                {
                    return null;
                }

                if (first.DueAt > began)
                {
                    return (int)
                        Math.Clamp(Math.Ceiling((first.DueAt - Now).TotalMilliseconds), 0, int.MaxValue);
                }

                _set.Remove(first);
            }

            first.Ring();
        }
    }

    /// <summary>Returns whether the timer is now the first.</summary>
    private bool Set(OwnTimer timer, TimeSpan? wait)
    {
        lock (_lock)
        {
            _set.Remove(timer);

            if (wait is null)
            {
                return false;
            }

            timer.DueAt = Now + wait.Value;
            _set.Add(timer);
            return _set.Min == timer;
        }
    }

    private sealed class OwnTimer(OwnTimers timers, Action ring, Action hasBecomeFirst, ITimer? other)
        : ITimer
    {
        private volatile bool _isDisposed;

        public long Number { get; } = Interlocked.Increment(ref timers._lastNumber);
        public TimeSpan DueAt { get; set; }
        public Action Ring => ring;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (_isDisposed)
            {
                return false;
            }

            var wait = other is not null && dueTime < MinWaitForOtherClock ? MinWaitForOtherClock : dueTime;

            if (timers.Set(this, dueTime == Timeout.InfiniteTimeSpan ? null : wait))
            {
                hasBecomeFirst();
            }

            return other?.Change(dueTime, Timeout.InfiniteTimeSpan) ?? true;
        }

        public void Dispose()
        {
            _isDisposed = true;
            timers.Set(this, null);
            other?.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
