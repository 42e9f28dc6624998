namespace Swim.Web.DataProtection;

/// <summary>
/// Limits the work that unknown key ids cause. Anyone can put such an id into a cookie, and each lookup calls all instances and delays the
/// request. So requests share the running lookup, new lookups are rationed, only a few requests wait, and a key is not looked for twice in vain.
/// </summary>
internal sealed class LookupBudget(TimeProvider clock)
{
    public const int MaxWaiting = 16;

    /// <summary>This many lookups may follow each other at once. After that, one may start each second.</summary>
    public const int Burst = 10;

    private const int MaxMissed = 1024;

    private readonly Lock _lock = new();

    // The keys that a lookup has not found, each with the members at that time.
    private readonly Dictionary<Guid, HashSet<NodeIdentity>> _missed = [];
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

    /// <summary>Whether a lookup has missed a key, and no member has joined since. Members send their new keys without being asked.</summary>
    public bool HasMissed(Guid id, IEnumerable<NodeIdentity> members)
    {
        lock (_lock)
        {
            return _missed.TryGetValue(id, out var asked) && asked.IsSupersetOf(members);
        }
    }

    /// <param name="missed">The keys that the lookup has not found.</param>
    /// <param name="members">The members when the lookup began.</param>
    public void Leave(List<Guid> missed, IEnumerable<NodeIdentity> members)
    {
        var asked = members.ToHashSet();

        lock (_lock)
        {
            _waiting--;

            if (_missed.Count >= MaxMissed)
            {
                _missed.Clear();
            }

            missed.ForEach(id => _missed[id] = asked);
        }
    }
}
