namespace Swim.Host;

/// <summary>
/// The work that the members of a test cluster have begun and not finished. The test's clock waits for it, because that clock could otherwise
/// pass minutes while a thread waits for a processor. Any thread may use it.
/// </summary>
internal sealed class PendingWork
{
    // The application's code may block, or wait for the very clock that waits for it.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<object, long> _begunAt = new(ReferenceEqualityComparer.Instance);

    /// <summary>Whether all work has ended, or has had its time by the real clock.</summary>
    public bool IsDone
    {
        get
        {
            lock (_lock)
            {
                return _begunAt.Values.All(time => TimeProvider.System.GetElapsedTime(time) > Patience);
            }
        }
    }

    /// <param name="work">Any object that stands for the work.</param>
    public void Begin(object work)
    {
        lock (_lock)
        {
            _begunAt.TryAdd(work, TimeProvider.System.GetTimestamp());
        }
    }

    public void End(object work)
    {
        lock (_lock)
        {
            _begunAt.Remove(work);
        }
    }

    /// <summary>Returns an action that does the same, and that counts as pending from now until it has run.</summary>
    public Action Track(Action work)
    {
        var key = new object();
        Begin(key);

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
