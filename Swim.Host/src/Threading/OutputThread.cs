namespace Swim.Host;

/// <summary>Writes for the threads of a node, in order, so that a console or a disk that stalls holds none of them up. It ends while idle.</summary>
internal sealed class OutputThread(string name, int capacity)
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    // The first one stays until it is done.
    private readonly Queue<(Action Write, int Size)> _waiting = [];
    private int _size;
    private bool _isRunning;

    /// <summary>Queues work that does not throw. False if there is no room.</summary>
    /// <param name="write">The work.</param>
    /// <param name="size">How much of the capacity it takes.</param>
    /// <param name="patience">How long to wait for it, unless earlier work is still waiting.</param>
    public bool TryPost(Action write, int size, TimeSpan patience = default)
    {
        lock (_waiting)
        {
            if (_size + size > capacity)
            {
                return false;
            }

            _waiting.Enqueue((write, size));
            _size += size;
            Monitor.PulseAll(_waiting);

            if (!_isRunning)
            {
                _isRunning = true;
                ThreadStarter.Shared.Start(name, Run);
            }

            if (_waiting.Count == 1 && patience > TimeSpan.Zero)
            {
                Monitor.Wait(_waiting, patience);
            }

            return true;
        }
    }

    /// <summary>Ends when all that waits now is done.</summary>
    public Task FlushAsync()
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        lock (_waiting)
        {
            return _waiting.Count > 0 && TryPost(End, size: 0) ? done.Task : Task.CompletedTask;
        }

        void End() => Pool.Complete(done);
    }

    private void Run()
    {
        while (Next() is { } write)
        {
            write();

            lock (_waiting)
            {
                _size -= _waiting.Dequeue().Size;
                Monitor.PulseAll(_waiting);
            }
        }
    }

    private Action? Next()
    {
        lock (_waiting)
        {
            if (_waiting.Count == 0)
            {
                Monitor.Wait(_waiting, IdleTime);
            }

            _isRunning = _waiting.TryPeek(out var next);
            return next.Write;
        }
    }
}
