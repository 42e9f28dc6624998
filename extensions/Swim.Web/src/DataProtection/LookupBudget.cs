namespace Swim.Web.DataProtection;

/// <summary>
/// Limits the work that unknown key ids cause. Anyone can put such an id into a cookie, and each lookup calls all instances and blocks the
/// request's thread. So requests share the running lookup, new lookups are rationed, and only a few threads wait.
/// </summary>
internal sealed class LookupBudget(TimeProvider clock)
{
    public const int MaxWaiting = 16;

    /// <summary>This many lookups may follow each other at once. After that, one may start each second.</summary>
    public const int Burst = 10;

    private readonly Lock _lock = new();
    private Task _lookup = Task.CompletedTask;
    private double _allowance = Burst;
    private long _refilledAt = clock.GetTimestamp();
    private int _waiting;

    /// <summary>
    /// Joins the running lookup or starts a new lookup, and returns it; null if the budget is spent. Unless the result is null, the caller must call
    /// <see cref="Leave"/> after its wait.
    /// </summary>
    public Task? TryEnter(Func<Task> startLookup)
    {
        lock (_lock)
        {
            if (_waiting >= MaxWaiting)
            {
                return null;
            }

            if (_lookup.IsCompleted)
            {
                var now = clock.GetTimestamp();
                _allowance = Math.Min(
                    Burst,
                    _allowance + clock.GetElapsedTime(_refilledAt, now).TotalSeconds
                );
                _refilledAt = now;

                if (_allowance < 1)
                {
                    return null;
                }

                _allowance--;
                _lookup = startLookup();
            }

            _waiting++;
            return _lookup;
        }
    }

    public void Leave()
    {
        lock (_lock)
        {
            _waiting--;
        }
    }
}
