using System.Collections.Concurrent;

namespace Swim.Host;

/// <summary>A thread with a queue and timers. It begins with its first work and ends while it has nothing to wait for, so it needs no disposal.</summary>
#pragma warning disable CA1001 // The event has no handle of the system, and any thread may set it at any time.
internal class OwnThread(string name) : IOwnThread
#pragma warning restore CA1001
{
    private const int IdleMilliseconds = 2000;

    // So many pieces of work run before the timers and the sockets get their turn.
    private const int MaxInRow = 64;

    private readonly ConcurrentQueue<Action> _posted = [];
    private readonly ManualResetEventSlim _event = new();
    private readonly OwnTimers _timers = new();
    private volatile Activity _activity;

    private enum Activity
    {
        Ended,
        Running,
        Sleeping,
    }

    /// <summary>Whether it waits for something other than its work and its timers.</summary>
    protected virtual bool HasOtherDuties => false;

    protected bool HasWork => !_posted.IsEmpty;

    public void Post(Action work)
    {
        _posted.Enqueue(work);

        // Either the thread sees the work before it sleeps, or this sees that it sleeps.
        Interlocked.MemoryBarrier();

        if (_activity != Activity.Running)
        {
            Rouse();
        }
    }

    public ITimer CreateTimer(TimeProvider clock, Action ring) =>
        _timers.Create(clock, ring, hasBecomeFirst: () => Post(static () => { }));

    /// <summary>Is called before each sleep, while new work needs no <see cref="Wake"/> yet.</summary>
    protected virtual void BeforeSleep() { }

    /// <summary>Returns after that time at the latest, and at once if <see cref="Wake"/> has been called since the last sleep.</summary>
    protected virtual void Sleep(int milliseconds)
    {
        _event.Wait(milliseconds);
        _event.Reset();
    }

    protected virtual void Wake() => _event.Set();

    private void Rouse()
    {
        switch (Interlocked.Exchange(ref _activity, Activity.Running))
        {
            case Activity.Sleeping:
                Wake();
                break;
            case Activity.Ended:
                ThreadStarter.Shared.Start(name, Run);
                break;
        }
    }

    private void Run()
    {
        QueuedLog.MustNotWait = true;

        for (var busyAt = Environment.TickCount64; ; )
        {
            for (var count = 0; count < MaxInRow && _posted.TryDequeue(out var work); count++)
            {
                work();
                busyAt = Environment.TickCount64;
            }

            var untilTimer = _timers.RingDue();
            BeforeSleep();

            if (HasWork)
            {
                continue;
            }

            Interlocked.Exchange(ref _activity, Activity.Sleeping);

            if (!HasWork)
            {
                var isIdle = untilTimer is null && !HasOtherDuties;

                if (isIdle && Environment.TickCount64 - busyAt >= IdleMilliseconds && TryEnd())
                {
                    return;
                }

                Sleep(Math.Min(untilTimer ?? int.MaxValue, IdleMilliseconds));
            }

            _activity = Activity.Running;
        }
    }

    private bool TryEnd() =>
        Interlocked.CompareExchange(ref _activity, Activity.Ended, Activity.Sleeping) == Activity.Sleeping;
}
