namespace Swim.Host;

/// <summary>
/// The work that the members of a test cluster have begun and not finished. The test's clock waits for it, because that clock could otherwise
/// pass minutes while a thread waits for a processor. Any thread may use it.
/// </summary>
internal sealed class PendingWork
{
    // How long the clock waits for the application's code, which may block, or may itself wait for the clock.
    private static readonly TimeSpan UsualLimit = TimeSpan.FromSeconds(2);

    // How long the clock waits for a member's own work. That work does not block, but its first compilation can take many seconds on a busy machine.
    private static readonly TimeSpan OwnLimit = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<object, (long BegunAt, TimeSpan Limit)> _open = new(
        ReferenceEqualityComparer.Instance
    );

    /// <summary>Whether all work has ended, or has exceeded its limit in real time.</summary>
    public bool IsDone
    {
        get
        {
            lock (_lock)
            {
                return _open.Values.All(work =>
                    TimeProvider.System.GetElapsedTime(work.BegunAt) > work.Limit
                );
            }
        }
    }

    /// <param name="work">Any object that stands for the work.</param>
    /// <param name="isOwn">Whether the work runs no code of the application.</param>
    public void Begin(object work, bool isOwn = false)
    {
        lock (_lock)
        {
            _open.TryAdd(work, (TimeProvider.System.GetTimestamp(), isOwn ? OwnLimit : UsualLimit));
        }
    }

    public void End(object work)
    {
        lock (_lock)
        {
            _open.Remove(work);
        }
    }

    /// <summary>Returns an action that does the same, and that counts as pending from now until it has run.</summary>
    public Action Track(Action work, bool isOwn = false)
    {
        var key = new object();
        Begin(key, isOwn);

        return () =>
        {
            work();
            End(key);
        };
    }

    public void Track(Task work)
    {
        Begin(work);
        _ = work.ContinueWith(
            End,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
    }
}
