namespace Swim.Caching.Tests.Simulated;

/// <summary>The database of a simulation, and the checker of what its caches serve and drop. A value is the number of its key's changes.</summary>
/// <param name="maxStale">The documented bound, in seconds.</param>
internal sealed class CacheHistory(double maxStale)
{
    // How far a catch-up reaches back: it also repeats the removals of these seconds before the memory last had all removals.
    private const double RepeatSeconds = 5;

    private readonly Dictionary<string, List<Change>> _changes = [];
    private readonly Dictionary<(object Instance, string Key), double?> _loadedAt = [];

    public int Hits { get; private set; }

    /// <summary>Whether a fault is a reason to drop any entry that was loaded at this time.</summary>
    public Func<double, bool> MayDrop { get; init; } = _ => false;

    public int ValueOf(string key) => ChangesOf(key).Count;

    public Change Change(string key, double time)
    {
        ChangesOf(key).Add(new Change(time));
        return ChangesOf(key)[^1];
    }

    /// <summary>Records a load. If <paramref name="beganAt"/> is null, the cache may drop the entry at any time.</summary>
    public void Loaded(object instance, string key, double? beganAt) => _loadedAt[(instance, key)] = beganAt;

    public void Hit(object instance, string key, int value, double time)
    {
        Hits++;

        foreach (var change in ChangesOf(key).Skip(value))
        {
            var isLate = time - change.Time > maxStale;

            if ((isLate || change.HasWaited(instance)) && change.IsPromisedAt(instance))
            {
                var removal = isLate ? "which was removed" : "although the removal had waited for it";
                Assert.Fail(
                    $"An old value was served: {instance} has {key} = {value}, {removal} at {change.Time:0.000} s."
                );
            }
        }
    }

    /// <param name="mayClearUntil">Until when a fault of this instance's handler is a reason to clear.</param>
    public void Miss(object instance, string key, double time, double? mayClearUntil = null)
    {
        if (_loadedAt.Remove((instance, key), out var beganAt) && beganAt is { } loadedAt)
        {
            Assert.True(
                ChangesOf(key).Exists(change => change.Time >= loadedAt - RepeatSeconds)
                    || loadedAt <= mayClearUntil
                    || MayDrop(loadedAt),
                $"An entry was dropped without a reason: {instance} loaded {key} at {loadedAt:0.000} s, and lacks it at {time:0.000} s."
            );
        }
    }

    private List<Change> ChangesOf(string key) =>
        _changes.TryGetValue(key, out var changes) ? changes : _changes[key] = [];
}

/// <summary>A change of a value, and its removal from the cache.</summary>
internal sealed record Change(double Time)
{
    /// <summary>Whether the guarantee covers this reader.</summary>
    public Func<object, bool> IsPromisedAt { get; set; } = _ => true;

    /// <summary>Whether the removal has waited for this reader, and has ended.</summary>
    public Func<object, bool> HasWaited { get; set; } = _ => false;
}
