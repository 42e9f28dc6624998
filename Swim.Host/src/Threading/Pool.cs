namespace Swim.Host;

/// <summary>
/// R20.15: gives work to the thread pool from a thread that must not get an exception. If the pool then needs a thread that the system refuses,
/// .NET throws at the caller, although it has queued the work.
/// </summary>
internal static class Pool
{
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromMilliseconds(500);

    private static bool _wasRefused;

    public static void Post(Action work) => TryPost(work);

    /// <summary>
    /// Replaces <see cref="Task.Run(Func{Task})"/>. If the system refuses the pool a thread, <c>Task.Run</c> drops the work but leaves its failed task in the
    /// queue, and the process ends when the pool reaches that task.
    /// </summary>
    public static Task Run(Func<Task> work) => Begin(work).Unwrap();

    /// <inheritdoc cref="Run(Func{Task})"/>
    public static Task<T> Run<T>(Func<Task<T>> work) => Begin(work).Unwrap();

    /// <summary>Replaces <see cref="Task.Yield"/>, which throws if the system refuses the pool a thread.</summary>
    public static PoolAwaiter Yield() => default;

    /// <summary>Completes a task that runs its continuations on the pool, unless it has ended already.</summary>
    public static void Complete(TaskCompletionSource? source) =>
        Guard(static source => source?.TrySetResult(), source);

    /// <inheritdoc cref="Complete(TaskCompletionSource)"/>
    public static void Complete<T>(TaskCompletionSource<T> source, T result) =>
        Guard(static end => end.source.TrySetResult(end.result), (source, result));

    /// <summary>
    /// Replaces <see cref="CancellationTokenSource.CancelAsync"/>, which drops the callbacks if the system refuses the pool a thread. An empty work item is
    /// posted first to detect a refusal. The pool then needs no further thread for the callbacks, because it has just asked for a thread.
    /// </summary>
    public static Task CancelAsync(CancellationTokenSource source) =>
        CancelAsync(source, isRefused: !TryPost(static () => { }));

    /// <summary>Cancels the token at once. If the pool has been refused a thread, the cancellation is queued on the pool instead.</summary>
    public static Task CancelAsync(CancellationTokenSource source, bool isRefused)
    {
        return isRefused ? Run(Cancel) : source.CancelAsync();

        Task Cancel()
        {
            source.Cancel();
            return Task.CompletedTask;
        }
    }

    /// <summary>Runs an action whose last effect is to queue work, such as completing a task, and catches the exception for a refused thread.</summary>
    public static void Guard<T>(Action<T> queue, T argument) => TryQueue(queue, argument);

    private static bool TryPost(Action work) =>
        TryQueue(
            static work =>
                ThreadPool.UnsafeQueueUserWorkItem(static work => work(), work, preferLocal: false),
            work
        );

    /// <summary>Returns false if the pool was refused a thread. The work is queued even then.</summary>
    private static bool TryQueue<T>(Action<T> queue, T argument)
    {
        try
        {
            queue(argument);
            return true;
        }
        catch (Exception exception) when (ThreadStarter.IsRefusal(exception))
        {
            if (!Interlocked.Exchange(ref _wasRefused, true))
            {
                ThreadStarter.Shared.Start("Swim pool", KeepAlive);
            }

            return false;
        }
    }

    private static Task<T> Begin<T>(Func<T> work)
    {
        var task = new Task<T>(work, TaskCreationOptions.DenyChildAttach);
        Post(() => task.RunSynchronously(TaskScheduler.Default));
        return task;
    }

    /// <summary>
    /// Keeps the pool working after a refusal. The pool counts a refused thread as running for the rest of the process, and so runs no work once it has no
    /// other thread. This loop adds a thread as soon as the system allows, and then posts empty work so that the thread does not end as idle.
    /// </summary>
    private static void KeepAlive()
    {
        var hasRun = false;
        Post(() => Volatile.Write(ref hasRun, true));

        while (true)
        {
            Thread.Sleep(KeepAliveInterval);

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

    /// <summary>Makes the pool start a thread for its waiting work, by raising the pool's minimum briefly.</summary>
    private static void AddThread()
    {
        ThreadPool.GetMinThreads(out var workers, out var ports);
        var more = Math.Max(workers, ThreadPool.ThreadCount) + 1;
        Guard(count => ThreadPool.SetMinThreads(count, ports), more);
        ThreadPool.SetMinThreads(workers, ports);
    }
}
