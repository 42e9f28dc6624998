namespace Swim.Host;

/// <summary>What a member has passed to <see cref="ITestHost.NoteWait"/>.</summary>
internal sealed record TestWait(TestMember Member, Task Task, string What, bool IsBrief, bool IsStandby);

/// <summary>The waits of the application in all hosts of a test cluster, which may end only when its fake clock moves. Any thread may use it.</summary>
internal sealed class TestWaits
{
    private readonly Lock _lock = new();
    private readonly HashSet<TestWait> _open = [];
    private int _advances;

    /// <summary>For how much real time the clock may stand still during a wait before a warning says so. Tests change it.</summary>
    public TimeSpan TimeLimit { get; set; } = TimeSpan.FromSeconds(3);

    public List<TestWait> Open
    {
        get
        {
            using var scope = _lock.EnterScope();
            return [.. _open.Where(wait => !wait.Task.IsCompleted)];
        }
    }

    /// <summary>A sentence that lists the open waits with their members.</summary>
    public string Describe() =>
        Open is [_, ..] open
            ? $"Still waiting: {string.Join("; ", open.Select(wait => $"{wait.What} at {wait.Member}").Distinct().Order(StringComparer.Ordinal))}."
            : "Nothing waits in Swim, so the task waits for something of the application, or needs a higher limit.";

    /// <summary>Runs a call that advances the clock. No wait counts as stuck meanwhile, because the test has evidently not forgotten the clock.</summary>
    public async Task WhileAdvancingAsync(Func<Task> advance)
    {
        Interlocked.Increment(ref _advances);

        try
        {
            await advance().ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _advances);
        }
    }

    /// <summary>Tracks a wait until it has ended, and makes its member warn if the test seems to await it without advancing the clock.</summary>
    public async Task FollowAsync(TestWait wait, TimeProvider clock)
    {
        lock (_lock)
        {
            _open.Add(wait);
        }

        if (!wait.IsStandby && await IsStuckAsync(wait, clock).ConfigureAwait(false))
        {
            wait.Member.AdviseOf(wait);
        }

        await wait.Task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        lock (_lock)
        {
            _open.Remove(wait);
        }
    }

    /// <summary>
    /// Whether the clock stands still during a wait. A wait that is not brief is checked only once: if it outlasts a move of the clock, a background service
    /// owns it.
    /// </summary>
    private async Task<bool> IsStuckAsync(TestWait wait, TimeProvider clock)
    {
        do
        {
            var before = clock.GetTimestamp();
            await wait.Task.WaitAsync(TimeLimit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            if (wait.Task.IsCompleted)
            {
                return false;
            }

            // A clock may move by a small amount at each reading.
            if (Volatile.Read(ref _advances) == 0 && clock.GetElapsedTime(before) < TimeLimit / 30)
            {
                return true;
            }
        } while (wait.IsBrief);

        return false;
    }
}
