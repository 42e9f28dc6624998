namespace Swim.FaultSimulation;

/// <summary>The thread pool, the member's own threads and the clock of one process. Nothing runs while the process is paused, or after its end.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="process">The process.</param>
/// <param name="drift">How much faster than true time its clocks run, such as 0.01.</param>
internal sealed class VirtualScheduler(VirtualCluster cluster, VirtualProcess process, double drift = 0)
    : TimeProvider,
        IScheduler
{
    private readonly Queue<Action> _posted = [];
    private readonly List<Action> _stalled = [];
    private readonly List<Action> _starved = [];
    private readonly List<Action> _withoutThread = [];
    private long _starvedUntil;

    public TimeProvider Clock => this;

    /// <summary>Whether its timers ring up to two milliseconds early, as real ones can.</summary>
    public bool RingsEarly { get; init; }

    /// <summary>While true, the workers of extensions run no callback, so messages pile up although timers ring.</summary>
    public bool StallsWorkers
    {
        get;
        set
        {
            field = value;
            Release(_stalled, Run);
        }
    }

    /// <summary>While true, nothing runs on the thread pool, and no timer rings but those of the member's own threads.</summary>
    public bool IsPoolStarved
    {
        get;
        set
        {
            _starvedUntil = field ? cluster.Ticks : _starvedUntil;
            field = value;
            Release(_starved, Post);
        }
    }

    /// <summary>While true, no thread can start. A thread of the member that has ended for lack of work cannot run again meanwhile.</summary>
    public bool LacksThreads
    {
        get;
        set
        {
            _starvedUntil = field ? cluster.Ticks : _starvedUntil;
            field = value;
            Release(_withoutThread, post => post());
        }
    }

    /// <summary>The last time at which the code of the application could not run, for a pause or for lack of threads.</summary>
    public double HeldUpUntil =>
        TimeSpan
            .FromTicks(
                Math.Max(process.PausedUntil, IsPoolStarved || LacksThreads ? cluster.Ticks : _starvedUntil)
            )
            .TotalSeconds;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => process.Now.Ticks + (long)(process.Now.Ticks * drift);

    public override DateTimeOffset GetUtcNow() =>
        process.Now.TimeOfDay.AddTicks(GetTimestamp() - process.Now.Ticks);

    public override ITimer CreateTimer(
        TimerCallback callback,
        object? state,
        TimeSpan dueTime,
        TimeSpan period
    )
    {
        var timer = new VirtualTimer(this, () => callback(state), process.Scheduler.Post);
        timer.Change(dueTime, period);
        return timer;
    }

    public void Post(Action work)
    {
        if (IsPoolStarved)
        {
            _starved.Add(work);
        }
        else
        {
            Run(work);
        }
    }

    public ISerialQueue CreateQueue() => new VirtualQueue(this, cluster);

    public void Cancel(CancellationTokenSource source) => source.Cancel();

    public ILogger Queue(ILogger logger) => logger;

    public Task FlushLogAsync() => Task.CompletedTask;

    private static void Release(List<Action> held, Action<Action> post)
    {
        var released = held.ToList();
        held.Clear();
        released.ForEach(post);
    }

    private void Run(Action work)
    {
        if (StallsWorkers && work.Target is IExtensionDriver)
        {
            _stalled.Add(work);
            return;
        }

        _posted.Enqueue(work);
        cluster.After(0, RunPosted);
    }

    private void After(TimeSpan wait, Action then) =>
        cluster.At(cluster.Ticks + (long)Math.Ceiling(wait.Ticks / (1 + drift)), then);

    private void RunPosted()
    {
        if (process.IsPaused)
        {
            cluster.At(process.PausedUntil, RunPosted);
        }
        else if (process.IsRunning)
        {
            _posted.Dequeue()();
        }
    }

    /// <summary>
    /// A serial queue, which has a thread while it has a timer, and for two seconds after its last work. The real queues lack a thread less often,
    /// because they share their threads.
    /// </summary>
    private sealed class VirtualQueue(VirtualScheduler scheduler, VirtualCluster cluster) : ISerialQueue
    {
        private const long IdleTicks = 2 * TimeSpan.TicksPerSecond;

        private long _runsUntil = -1;

        public void Post(Action work)
        {
            if (TryKeepRunning(TimeSpan.Zero))
            {
                scheduler.Run(work);
            }
            else
            {
                scheduler._withoutThread.Add(() => Post(work));
            }
        }

        public ITimer CreateTimer(TimeProvider clock, Action ring) =>
            new VirtualTimer(clock as VirtualScheduler ?? scheduler, ring, Post)
            {
                Armed = wait => TryKeepRunning(wait),
            };

        private bool TryKeepRunning(TimeSpan wait)
        {
            if (scheduler.LacksThreads && cluster.Ticks > _runsUntil)
            {
                return false;
            }

            _runsUntil = Math.Max(_runsUntil, cluster.Ticks + wait.Ticks + IdleTicks);
            return true;
        }
    }

    private sealed class VirtualTimer(VirtualScheduler scheduler, Action ring, Action<Action> post) : ITimer
    {
        private int _changes;

        /// <summary>Is called with the time that the timer has to wait.</summary>
        public Action<TimeSpan>? Armed { get; init; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var change = ++_changes;
            var isEarly = scheduler.RingsEarly && dueTime.TotalMilliseconds > 5;

            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                Armed?.Invoke(dueTime);
                scheduler.After(dueTime - TimeSpan.FromMilliseconds(isEarly ? change % 3 : 0), () =>
                    post(Ring)
                );
            }

            return true;

            void Ring()
            {
                if (change == _changes)
                {
                    Change(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan, period);
                    ring();
                }
            }
        }

        public void Dispose() => _changes++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
