namespace Swim.Partitioning;

/// <summary>Knows since when this member has seen each candidate of a lease without a break.</summary>
internal sealed class Arrivals
{
    private readonly Dictionary<NodeIdentity, TimeSpan> _since = [];

    public IEnumerable<TimeSpan> Times => _since.Values;

    /// <summary>Records the current candidates, and returns whether any has come or gone.</summary>
    public bool Update(NodeIdentity[] candidates, TimeSpan now)
    {
        var hasChanged = false;

        foreach (var gone in _since.Keys.Where(member => !candidates.Contains(member)))
        {
            hasChanged |= _since.Remove(gone);
        }

        foreach (var member in candidates)
        {
            hasChanged |= _since.TryAdd(member, now);
        }

        return hasChanged;
    }

    public bool HasArrivedBy(NodeIdentity member, TimeSpan time) =>
        _since.TryGetValue(member, out var since) && since <= time;
}
