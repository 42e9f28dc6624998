namespace Swim.Host;

/// <summary>
/// R20.15: starts the threads that a running member needs. The system refuses a thread while the process is at its limit of threads or of file
/// descriptors, and the start is then repeated until it succeeds. No thread could be started for that during a shortage, so one is kept.
/// </summary>
/// <param name="launch">Starts a thread, or throws as the system does.</param>
internal sealed class ThreadStarter(Action<Thread> launch)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    // The first one stays until its thread runs.
    private readonly Queue<(string Name, Action Work)> _waiting = [];
    private bool _isPrepared;

    /// <summary>The starter of this process. Its threads do not keep the trace or the scopes of their caller. Tests replace it.</summary>
    public static ThreadStarter Shared { get; set; } = new(thread => thread.UnsafeStart());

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

    /// <summary>Starts the thread that repeats starts, and the one that .NET would otherwise start with the first timer.</summary>
    /// <exception cref="OutOfMemoryException">The system refuses a thread.</exception>
    public void Prepare()
    {
        lock (_waiting)
        {
            if (!_isPrepared)
            {
                new Timer(static _ => { }, null, TimeSpan.FromDays(1), Timeout.InfiniteTimeSpan).Dispose();
                Launch("Swim starter", Repeat);
                _isPrepared = true;
            }
        }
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
            Monitor.Pulse(_waiting);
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
        catch (Exception exception) when (Shortage.IsOfThreads(exception))
        {
            return false;
        }
    }

    private void Launch(string name, Action work) =>
        launch(new Thread(work.Invoke) { Name = name, IsBackground = true });

    private void Repeat()
    {
        while (true)
        {
            var (name, work) = WaitForFirst();

            while (!TryStart(name, work))
            {
                Thread.Sleep(RetryPause);
            }

            lock (_waiting)
            {
                _waiting.Dequeue();
            }
        }
    }

    private (string Name, Action Work) WaitForFirst()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0)
            {
                Monitor.Wait(_waiting);
            }

            return _waiting.Peek();
        }
    }
}
