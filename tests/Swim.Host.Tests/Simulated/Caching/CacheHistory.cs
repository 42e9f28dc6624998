namespace Swim.Host.Tests.Simulated;

/// <summary>The database of a random day, and the checker of what its caches serve and drop. A value is the number of its key's changes.</summary>
/// <param name="maxStale">The documented bound, in seconds.</param>
internal sealed class CacheHistory(double maxStale)
{
    // A catch-up repeats the removals of this long before the memory was last complete.
    private const double RepeatSeconds = 5;

    private readonly Dictionary<string, List<Change>> _changes = [];
    private readonly Dictionary<(object Instance, string Key), double> _loadedAt = [];

    public int Hits { get; private set; }

    /// <summary>The hits that returned a value that had been removed, within the bound.</summary>
    public int StaleHits { get; private set; }

    /// <summary>Until this time a fault is a reason to drop any entry.</summary>
    public double TroubleUntil { get; set; } = -1;

    public int ValueOf(string key) => ChangesOf(key).Count;

    public Change Change(string key, double time)
    {
        ChangesOf(key).Add(new Change(time));
        return ChangesOf(key)[^1];
    }

    public void Loaded(object instance, string key, double beganAt) => _loadedAt[(instance, key)] = beganAt;

    public void Hit(object instance, string key, int value, double time)
    {
        Hits++;
        StaleHits += value < ValueOf(key) ? 1 : 0;

        foreach (var change in ChangesOf(key).Skip(value).Where(one => one.Binds(instance)))
        {
            Assert.False(
                time - change.Time > maxStale,
                $"At {time} s {instance} served {key} = {value}, which was removed at {change.Time} s."
            );
            Assert.False(
                change.HasWaited(instance),
                $"At {time} s {instance} served {key} = {value}, although the removal of {change.Time} s had waited for it."
            );
        }
    }

    public void Miss(object instance, string key, double time)
    {
        if (_loadedAt.Remove((instance, key), out var loadedAt) && loadedAt > TroubleUntil)
        {
            Assert.True(
                ChangesOf(key).Any(change => change.Time >= loadedAt - RepeatSeconds),
                $"At {time} s {instance} has dropped {key} without a reason. It loaded that at {loadedAt} s."
            );
        }
    }

    private List<Change> ChangesOf(string key) =>
        _changes.TryGetValue(key, out var changes) ? changes : _changes[key] = [];
}

/// <summary>A change of a value, and its removal from the cache.</summary>
internal sealed record Change(double Time)
{
    /// <summary>Whether the guarantee holds between the instance that made the change and this reader.</summary>
    public Func<object, bool> Binds { get; set; } = _ => true;

    /// <summary>Whether the removal has waited for this reader, and has ended.</summary>
    public Func<object, bool> HasWaited { get; set; } = _ => false;
}
