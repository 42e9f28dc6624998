using System.Runtime.CompilerServices;

namespace Swim.Partitioning;

/// <summary>
/// The threads on which jobs and workers begin. The thread pool grows by only a few threads a second, so runs that block before their first
/// await would hold up each other and the whole service there. These threads grow at once while all are busy, and quick runs share a few.
/// Awaiting this object continues on one of them. Any thread may use it.
/// </summary>
internal sealed class WorkThreads : INotifyCompletion
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(20);

    private readonly Queue<Action> _waiting = [];

    // The threads that are about to take work. There is at least one while work waits.
    private int _free;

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

        try
        {
            new Thread(Serve) { IsBackground = true, Name = "Swim work" }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            // The system allows no further thread, but the pool may have one to spare.
            ThreadPool.UnsafeQueueUserWorkItem(_ => Serve(), null);
        }
    }

    private void Serve()
    {
        // A thread that is only busy, and not blocked, gets the time to return for the work that waits.
        Thread.Sleep(1);

        while (Take() is { } work)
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
    private Action? Take()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0 && Monitor.Wait(_waiting, IdleTime)) { }

            _free--;
            return _waiting.TryDequeue(out var work) ? work : null;
        }
    }
}
