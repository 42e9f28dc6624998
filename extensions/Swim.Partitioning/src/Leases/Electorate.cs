namespace Swim.Partitioning;

/// <summary>The members whose answers count for a lease.</summary>
/// <param name="Members">The voters.</param>
/// <param name="Tiebreaker">The voter whose half wins; null if none does.</param>
internal sealed record Voters(NodeIdentity[] Members, NodeIdentity? Tiebreaker)
{
    /// <summary>The holder calls each of them every second, so their number must not grow with the cluster.</summary>
    public const int Max = 31;

    /// <summary>R22.2: whether those that have granted are more than half of the voters that count, or half with the tiebreaker.</summary>
    public bool HasQuorum(Func<NodeIdentity, bool> hasGranted, Func<NodeIdentity, bool> counts)
    {
        var all = Members.Where(counts).ToList();
        var granting = all.FindAll(member => hasGranted(member));
        return all.Count == 0
            || 2 * granting.Count > all.Count
            || (2 * granting.Count == all.Count && granting.Exists(member => member == Tiebreaker));
    }

    public bool IsSameAs(Voters other) =>
        Tiebreaker == other.Tiebreaker && Members.ToHashSet().SetEquals(other.Members);
}

/// <summary>R22.3: one version of the list of voters of a lease. Only a holder changes it.</summary>
/// <param name="Number">The number of that holder.</param>
/// <param name="Change">Counts its changes.</param>
/// <param name="Voters">The voters.</param>
/// <param name="Previous">While a change is joint, the voters before it.</param>
internal sealed record Electorate(long Number, int Change, Voters Voters, Voters? Previous)
{
    public IEnumerable<NodeIdentity> Members() => Voters.Members.Union(Previous?.Members ?? []);

    public bool IsNewerThan(Electorate? other) =>
        other is null || (Number, Change).CompareTo((other.Number, other.Change)) > 0;
}
