namespace Swim.Host;

/// <summary>
/// R20.15: gives work to the thread pool from a thread that must not get an exception. If the pool then needs a thread that the system refuses,
/// .NET throws at the caller, although it has queued the work.
/// </summary>
internal static class Pool
{
    private static readonly TimeSpan KeepAlivePause = TimeSpan.FromMilliseconds(500);

    private static bool _wasRefused;

    public static void Post(Action work) =>
        Guard(
            static work =>
                ThreadPool.UnsafeQueueUserWorkItem(static work => work(), work, preferLocal: false),
            work
        );

    /// <summary>Does something whose last effect is to queue work, such as completing a task that the application awaits.</summary>
    public static void Guard<T>(Action<T> queue, T argument)
    {
        try
        {
            queue(argument);
        }
        catch (Exception exception) when (Shortage.IsOfThreads(exception))
        {
            if (!Interlocked.Exchange(ref _wasRefused, true))
            {
                ThreadStarter.Shared.Start("Swim pool", KeepAlive);
            }
        }
    }

    /// <summary>
    /// The pool counts a refused thread as running for the rest of the process, and so runs no work once it has no other. This gives it another
    /// as soon as the system allows that, and then keeps that one from ending as idle.
    /// </summary>
    private static void KeepAlive()
    {
        var hasRun = false;
        Post(() => Volatile.Write(ref hasRun, true));

        while (true)
        {
            Thread.Sleep(KeepAlivePause);

            if (Volatile.Read(ref hasRun))
            {
                Post(static () => { });
            }
            else
            {
                AddThread();
            }
        }
    }

    /// <summary>The pool starts a thread for waiting work when its minimum rises.</summary>
    private static void AddThread()
    {
        ThreadPool.GetMinThreads(out var workers, out var ports);
        var more = Math.Max(workers, ThreadPool.ThreadCount) + 1;
        Guard(count => ThreadPool.SetMinThreads(count, ports), more);
        ThreadPool.SetMinThreads(workers, ports);
    }
}
