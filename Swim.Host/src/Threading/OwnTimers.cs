namespace Swim.Host;

/// <summary>Runs the timers of all members of the process on one thread. The timers of .NET are unsuitable, because they fire on the thread pool.</summary>
#pragma warning disable CA1001 // The event has no handle of the system, and lasts as long as the process.
internal sealed class OwnTimers
#pragma warning restore CA1001
{
    // The least real wait for a timer of a custom clock. Such a clock may stand still, as in a test, and its timers must then not keep the thread busy.
    private static readonly TimeSpan MinWaitForOtherClock = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly ManualResetEventSlim _hasNewFirst = new(false, spinCount: 0);
    private readonly long _startedAt = TimeProvider.System.GetTimestamp();
    private readonly SortedSet<OwnTimer> _set = new(
        Comparer<OwnTimer>.Create(
            static (one, other) => (one.DueAt, one.Number).CompareTo((other.DueAt, other.Number))
        )
    );
    private long _lastNumber;

    // When the thread looks at the timers next.
    private TimeSpan _wakesAt = TimeSpan.MaxValue;

    private TimeSpan Now => TimeProvider.System.GetElapsedTime(_startedAt);

    public bool IsAnySet()
    {
        lock (_lock)
        {
            return _set.Count > 0;
        }
    }

    /// <param name="clock">The timer's clock. A custom clock also gets a timer of its own, because only that timer reveals when the clock jumps.</param>
    /// <param name="post">Runs the callback on another thread, so that the callback delays no other timer.</param>
    public ITimer Create(TimeProvider clock, Action<Action> post, Action ring)
    {
        // The timer must not keep the trace or the scopes of the caller that happened to need it first.
        using var flow = ExecutionContext.SuppressFlow();
        var other =
            clock == TimeProvider.System
                ? null
                : clock.CreateTimer(RingOrPost, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        return new OwnTimer(this, post, ring, other);

        // A test's clock fires all due timers on any thread that reads it, and that thread may hold the lock of another driver. A clock that moves at each
        // reading would keep that thread forever, because each callback makes the next timer due. Both cases post the callback.
        void RingOrPost(object? state)
        {
            if (LockOrder.IsAnyHeld || clock.GetUtcNow() < clock.GetUtcNow())
            {
                post(ring);
            }
            else
            {
                ring();
            }
        }
    }

    /// <summary>Rings the timers when they are due. It never returns.</summary>
    public void Run()
    {
        while (true)
        {
            if (!TryRingFirst(out var milliseconds))
            {
                _hasNewFirst.Wait(milliseconds);
                _hasNewFirst.Reset();
            }
        }
    }

    /// <param name="milliseconds">How long to sleep if no timer is due.</param>
    private bool TryRingFirst(out int milliseconds)
    {
        OwnTimer first;

        lock (_lock)
        {
            _wakesAt = _set.Min?.DueAt ?? TimeSpan.MaxValue;
            milliseconds = (int)Math.Clamp(Math.Ceiling((_wakesAt - Now).TotalMilliseconds), 0, int.MaxValue);

            if (milliseconds > 0)
            {
                return false;
            }

            first = _set.Min!;
            _set.Remove(first);
        }

        first.PostRing();
        return true;
    }

    private void Set(OwnTimer timer, TimeSpan? wait)
    {
        lock (_lock)
        {
            _set.Remove(timer);

            if (wait is null)
            {
                return;
            }

            timer.DueAt = Now + wait.Value;
            _set.Add(timer);

            if (timer.DueAt < _wakesAt)
            {
                _hasNewFirst.Set();
            }
        }
    }

    private sealed class OwnTimer(OwnTimers timers, Action<Action> post, Action ring, ITimer? other) : ITimer
    {
        private volatile bool _isDisposed;
        private Action? _ring;

        public long Number { get; } = Interlocked.Increment(ref timers._lastNumber);
        public TimeSpan DueAt { get; set; }

        public void PostRing() => post(_ring ??= Ring);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (_isDisposed)
            {
                return false;
            }

            var wait = other is not null && dueTime < MinWaitForOtherClock ? MinWaitForOtherClock : dueTime;
            timers.Set(this, dueTime == Timeout.InfiniteTimeSpan ? null : wait);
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

        private void Ring()
        {
            if (!_isDisposed)
            {
                ring();
            }
        }
    }
}
