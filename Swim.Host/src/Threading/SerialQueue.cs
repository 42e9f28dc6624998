using System.Collections.Concurrent;

namespace Swim.Host;

/// <summary>A queue that has one of the <see cref="SharedThreads"/> while it has work. It holds nothing otherwise, so it needs no disposal.</summary>
internal sealed class SerialQueue : ISerialQueue
{
    // After this many pieces of work, the queue gives up its thread if the system has refused a thread to another queue.
    private const int MaxInRow = 64;

    private readonly ConcurrentQueue<Action> _posted = [];
    private readonly Action _run;
    private readonly PendingWork? _pending;
    private bool _isRunning;

    public SerialQueue(PendingWork? pending = null) => (_run, _pending) = (Run, pending);

    private static SharedThreads Threads => ThreadStarter.Shared.Threads;

    public void Post(Action work)
    {
        _posted.Enqueue(_pending?.Track(work, isOwn: true) ?? work);

        if (TryBeginRunning())
        {
            Threads.Run(_run);
        }
    }

    public ITimer CreateTimer(TimeProvider clock, Action ring) =>
        ThreadStarter.Shared.CreateTimer(clock, Post, ring);

    private bool TryBeginRunning() => !Interlocked.Exchange(ref _isRunning, true);

    private void Run()
    {
        do
        {
            for (var count = 1; _posted.TryDequeue(out var work); count++)
            {
                work();

                if (count % MaxInRow == 0 && Threads.HasWaitingWork)
                {
                    Threads.Run(_run);
                    return;
                }
            }

            // Either a later Post sees that the queue has stopped, or the check below sees the work of that Post.
            Interlocked.Exchange(ref _isRunning, false);
        } while (!_posted.IsEmpty && TryBeginRunning());
    }
}
