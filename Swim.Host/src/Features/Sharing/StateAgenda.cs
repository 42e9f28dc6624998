namespace Swim.Host;

/// <summary>States in the order of a time, one for each key: so never more than the table has, however often a key is set.</summary>
internal sealed class StateAgenda
{
    /// <summary>The most states that one call of the member handles, so that the call stays short.</summary>
    public const int Batch = 1024;

    private readonly Dictionary<string, Entry> _byKey = new(StringComparer.Ordinal);
    private readonly SortedSet<Entry> _byTime = new(
        Comparer<Entry>.Create(
            (one, other) =>
                one.At != other.At
                    ? one.At.CompareTo(other.At)
                    : string.CompareOrdinal(one.State.Key, other.State.Key)
        )
    );

    public int Count => _byKey.Count;

    public long Earliest => _byTime.Min?.At ?? MemberClock.Never;

    public IEnumerable<(SharedItem<NodeIdentity> State, long At)> All =>
        _byKey.Values.Select(entry => (entry.State, entry.At));

    public void Add(SharedItem<NodeIdentity> state, long at)
    {
        Remove(state.Key);
        _byTime.Add(_byKey[state.Key] = new Entry(at, state));
    }

    public void Remove(string key)
    {
        if (_byKey.Remove(key, out var entry))
        {
            _byTime.Remove(entry);
        }
    }

    public (SharedItem<NodeIdentity> State, long At)? Find(string key, ulong version) =>
        _byKey.TryGetValue(key, out var entry) && entry.State.Version == version
            ? (entry.State, entry.At)
            : null;

    /// <summary>Whether this version is there, with that time or an earlier one.</summary>
    public bool Has(SharedItem<NodeIdentity> state, long until) =>
        _byKey.TryGetValue(state.Key, out var entry)
        && entry.State.Version == state.Version
        && entry.At <= until;

    /// <summary>The earliest up to that time, at most a <see cref="Batch"/>.</summary>
    public List<SharedItem<NodeIdentity>> Until(long time) =>
        [.. _byTime.TakeWhile(entry => entry.At <= time).Take(Batch).Select(entry => entry.State)];

    private sealed record Entry(long At, SharedItem<NodeIdentity> State);
}
