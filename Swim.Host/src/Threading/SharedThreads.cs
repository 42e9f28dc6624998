namespace Swim.Host;

/// <summary>
/// R20.13: the threads on which all <see cref="SerialQueue"/>s of the process run. Unlike the thread pool, it starts another thread at once
/// if none is idle, so a queue that blocks delays no other. Work goes to the thread that has been idle for the shortest time, so that the surplus threads
/// stay idle and end.
/// </summary>
/// <param name="start">Starts a thread, now or as soon as the system allows one.</param>
/// <param name="expectsWork">
/// Whether a timer is set. The last idle thread then stays, because the system might refuse another one when that timer rings (R20.15).
/// </param>
internal sealed class SharedThreads(Action<string, Action> start, Func<bool> expectsWork)
{
    public const string Name = "Swim shared";

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly List<Worker> _idle = [];

    // The work that has found no idle thread. A new thread takes it, unless a busy thread becomes free first.
    private readonly Queue<Action> _waiting = [];
    private int _starting;

    public bool HasWaitingWork
    {
        get
        {
            lock (_lock)
            {
                return _waiting.Count > 0;
            }
        }
    }

    /// <summary>Runs work on a shared thread. The work must not throw. This call neither throws nor waits.</summary>
    public void Run(Action work)
    {
        Worker? worker = null;
        var needsThread = false;

        lock (_lock)
        {
            if (_idle is [.., var newest])
            {
                _idle.RemoveAt(_idle.Count - 1);
                newest.Work = work;
                worker = newest;
            }
            else
            {
                _waiting.Enqueue(work);
                needsThread = _waiting.Count > _starting;
                _starting += needsThread ? 1 : 0;
            }
        }

        worker?.HasWork.Set();

        if (needsThread)
        {
            start(Name, Serve);
        }
    }

    private void Serve()
    {
        QueuedLog.MustNotWait = true;
        var worker = new Worker();
        Action? work;

        lock (_lock)
        {
            _starting--;
            work = DequeueOrBecomeIdle(worker);
        }

        while ((work ?? WaitForWork(worker)) is { } next)
        {
            next();

            lock (_lock)
            {
                work = DequeueOrBecomeIdle(worker);
            }
        }
    }

    private Action? DequeueOrBecomeIdle(Worker worker)
    {
        if (_waiting.TryDequeue(out var work))
        {
            return work;
        }

        worker.Work = null;
        _idle.Add(worker);
        return null;
    }

    /// <summary>Waits for a worker's next work. Returns null if the thread has been idle for long and is to end.</summary>
    private Action? WaitForWork(Worker worker)
    {
        while (!worker.HasWork.Wait(IdleTime))
        {
            var staysIfLast = expectsWork();

            lock (_lock)
            {
                if (!(staysIfLast && _idle.Count == 1) && _idle.Remove(worker))
                {
                    return null;
                }
            }
        }

        worker.HasWork.Reset();
        return worker.Work;
    }

    private sealed class Worker
    {
        // The event has no handle of the system, so it needs no disposal.
        public ManualResetEventSlim HasWork { get; } = new();

        public Action? Work { get; set; }
    }
}
