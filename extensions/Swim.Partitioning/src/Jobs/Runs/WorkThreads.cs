using System.Runtime.CompilerServices;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// The threads on which jobs and workers begin. The thread pool grows by only a few threads a second, so runs that block before their first
/// await would hold up each other and the whole service there. These threads grow at once while all are busy, and quick runs share a few.
/// Awaiting this object continues on one of them. Any thread may use it.
/// </summary>
internal sealed class WorkThreads : INotifyCompletion
{
    private const string Name = "Swim work";

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(20);

    private readonly Queue<Action> _waiting = [];

    // The number of threads that are about to dequeue work. It is at least 1 while work waits.
    private int _free;

    // Whether the system has refused to start the free thread so far, and whether a pool thread runs the work instead.
    private bool _isRefused;
    private bool _usesPool;

    public static WorkThreads Shared { get; } = new();

    public bool IsCompleted => false;

    public WorkThreads GetAwaiter() => this;

    public void GetResult() { }

    public void OnCompleted(Action continuation)
    {
        lock (_waiting)
        {
            _waiting.Enqueue(continuation);
            Monitor.Pulse(_waiting);
        }

        KeepOneFree();
        UsePoolIfRefused();
    }

    private void KeepOneFree()
    {
        lock (_waiting)
        {
            if (_free > 0 || _waiting.Count == 0)
            {
                return;
            }

            _free++;
        }

        if (!ThreadStarter.Shared.TryStart(Name, Serve))
        {
            Volatile.Write(ref _isRefused, true);
            ThreadStarter.Shared.Start(Name, ServeLate);
        }
    }

    /// <summary>
    /// R20.15: runs the waiting work on the thread pool while no thread can be started. Only one pool thread is used, because the work may block.
    /// </summary>
    private void UsePoolIfRefused()
    {
        lock (_waiting)
        {
            if (!_isRefused || _usesPool)
            {
                return;
            }

            _usesPool = true;
        }

        Pool.Post(ServeOnPool);
    }

    private void ServeOnPool()
    {
        while (true)
        {
            Action? work;

            lock (_waiting)
            {
                _usesPool = _waiting.TryDequeue(out work);
            }

            if (work is null)
            {
                return;
            }

            work();
        }
    }

    private void ServeLate()
    {
        Volatile.Write(ref _isRefused, false);
        Serve();
    }

    private void Serve()
    {
        // Sleep briefly, so that a thread that is busy but not blocked can return and run the waiting work.
        Thread.Sleep(1);

        while (Dequeue() is { } work)
        {
            KeepOneFree();
            work();

            lock (_waiting)
            {
                _free++;
            }
        }
    }

    /// <summary>Returns null if this thread has been idle for so long that it is to end.</summary>
    private Action? Dequeue()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0 && Monitor.Wait(_waiting, IdleTime)) { }

            _free--;
            return _waiting.TryDequeue(out var work) ? work : null;
        }
    }
}
