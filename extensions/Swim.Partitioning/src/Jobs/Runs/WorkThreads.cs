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

    // The threads that are about to take work. There is at least one while work waits.
    private int _free;

    // Whether the one free thread has yet to be allowed by the system, and whether a thread of the pool stands in for it.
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

    /// <summary>R20.15: the pool may have a thread to spare. Work that blocks must not take all of them, so only one is used.</summary>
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
        // A thread that is only busy, and not blocked, gets the time to return for the work that waits.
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
