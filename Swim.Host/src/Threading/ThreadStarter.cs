namespace Swim.Host;

/// <summary>
/// R20.15: starts the threads that a running member needs. The system refuses a thread while the process is at its limit of threads or of file
/// descriptors, and the start is then repeated until it succeeds. The thread of the timers does that, because it never ends.
/// </summary>
internal sealed class ThreadStarter
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    // The threads that the system has refused. The first entry stays in the queue until its thread runs.
    private readonly Queue<(string Name, Action Work)> _waiting = [];
    private readonly OwnTimers _timers = new();
    private readonly Action<Thread> _launch;
    private readonly ITimer _retry;
    private bool _isPrepared;

    /// <param name="launch">Starts a thread, or throws as the system does.</param>
    public ThreadStarter(Action<Thread> launch)
    {
        _launch = launch;
        _retry = _timers.Create(TimeProvider.System, post: ring => ring(), Retry);
        Threads = new SharedThreads(Start, _timers.IsAnySet);
    }

    /// <summary>The starter of this process. Its threads do not keep the execution context of their caller, such as its trace or transaction. Tests replace it.</summary>
    public static ThreadStarter Shared { get; set; } = new(thread => thread.UnsafeStart());

    public SharedThreads Threads { get; }

    /// <summary>The names of the threads that the system has refused, and that do not run yet.</summary>
    public string[] Waiting
    {
        get
        {
            lock (_waiting)
            {
                return [.. _waiting.Select(one => one.Name).Distinct()];
            }
        }
    }

    /// <summary>
    /// Whether an exception means that the system has refused a thread. .NET reports that as a lack of memory, whichever resource is missing.
    /// </summary>
    public static bool IsRefusal(Exception exception) =>
        exception is OutOfMemoryException or ThreadStartException;

    /// <summary>Starts the thread of Swim's timers, and the thread of .NET's timers, which .NET would otherwise start only with its first timer.</summary>
    /// <exception cref="OutOfMemoryException">The system refuses a thread.</exception>
    public void Prepare()
    {
        lock (_waiting)
        {
            if (!_isPrepared)
            {
                new Timer(static _ => { }, null, TimeSpan.FromDays(1), Timeout.InfiniteTimeSpan).Dispose();
                Launch("Swim timers", _timers.Run);
                _isPrepared = true;
            }
        }
    }

    /// <inheritdoc cref="OwnTimers.Create"/>
    public ITimer CreateTimer(TimeProvider clock, Action<Action> post, Action ring)
    {
        Prepare();
        return _timers.Create(clock, post, ring);
    }

    /// <summary>Runs work on a new thread, now or as soon as the system allows one. It neither throws nor waits.</summary>
    public void Start(string name, Action work)
    {
        if (TryStart(name, work))
        {
            return;
        }

        lock (_waiting)
        {
            _waiting.Enqueue((name, work));

            if (_waiting.Count == 1)
            {
                RetryLater();
            }
        }
    }

    /// <summary>Returns false if the system refuses the thread.</summary>
    public bool TryStart(string name, Action work)
    {
        try
        {
            Prepare();
            Launch(name, work);
            return true;
        }
        catch (Exception exception) when (IsRefusal(exception))
        {
            return false;
        }
    }

    /// <summary>Starts a thread without which its caller cannot start, such as the loop of a new member.</summary>
    /// <exception cref="OutOfMemoryException">The system refuses the thread.</exception>
    public void Launch(string name, Action work) =>
        _launch(new Thread(work.Invoke) { Name = name, IsBackground = true });

    private void RetryLater() => _retry.Change(RetryDelay, Timeout.InfiniteTimeSpan);

    /// <summary>Tries the first waiting thread again. The next one follows at once if that has worked.</summary>
    private void Retry()
    {
        (string Name, Action Work) first;

        lock (_waiting)
        {
            first = _waiting.Peek();
        }

        if (!TryStart(first.Name, first.Work))
        {
            RetryLater();
            return;
        }

        lock (_waiting)
        {
            _waiting.Dequeue();

            if (_waiting.Count > 0)
            {
                _retry.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            }
        }
    }
}
