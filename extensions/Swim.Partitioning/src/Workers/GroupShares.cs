namespace Swim.Partitioning;

/// <summary>A group of keys as one member sees it.</summary>
/// <param name="Owner">The member that holds the group; null if none is known.</param>
/// <param name="Keys">The number of its keys.</param>
internal readonly record struct GroupLoad(NodeIdentity? Owner, int Keys)
{
    /// <summary>Whether the group has no keys. Empty groups are balanced separately, so that keys that are added later are spread too.</summary>
    public bool IsEmpty => Keys == 0;

    public int Weight => Math.Max(Keys, 1);
}

/// <summary>
/// R22.14: decides which member gets a group of keys. The choice goes by load and not by a hash, so that a group stays where it is unless its member has too
/// many keys, and a deployment moves few workers twice.
/// </summary>
internal static class GroupShares
{
    // Moves begin when a load differs from the mean by more than this fraction, and end when all loads are within half of this fraction.
    private const double Tolerance = 0.1;

    /// <summary>The member with the least load. Of equal ones it is the youngest, which a deployment replaces last.</summary>
    /// <param name="isEmpty">Whether the group that needs a member has no keys.</param>
    /// <param name="members">The members that can take it, the oldest first. There is at least one.</param>
    public static NodeIdentity Lightest(IEnumerable<GroupLoad> groups, bool isEmpty, NodeIdentity[] members)
    {
        var loads = LoadsOf(groups, isEmpty, members);
        return Enumerable.Reverse(members).MinBy(member => loads[member]);
    }

    /// <summary>
    /// Returns the moves of all members that even out the load. Members with the same view make the same plan and each carries out its own part, so together
    /// they give a newcomer no more than it lacks.
    /// </summary>
    public static List<(int Group, NodeIdentity To)> Plan(GroupLoad[] groups, NodeIdentity[] members) =>
        members.Length < 2
            ? []
            : [.. Plan(groups, isEmpty: false, members), .. Plan(groups, isEmpty: true, members)];

    private static List<(int Group, NodeIdentity To)> Plan(
        GroupLoad[] groups,
        bool isEmpty,
        NodeIdentity[] members
    )
    {
        var loads = LoadsOf(groups, isEmpty, members);
        var mean = loads.Values.Average();
        var movable = Enumerable
            .Range(0, groups.Length)
            .Where(index =>
                groups[index] is { Owner: { } owner } group
                && group.IsEmpty == isEmpty
                && loads.ContainsKey(owner)
            )
            .ToList();
        List<(int, NodeIdentity)> moves = [];

        while (
            loads.Values.Any(load =>
                Math.Abs(load - mean) > mean * (moves.Count == 0 ? Tolerance : Tolerance / 2)
            )
        )
        {
            var lightest = Enumerable.Reverse(members).MinBy(member => loads[member]);

            // A move must narrow the gap between its two members, or the next plan would undo it.
            var useful = movable.FindAll(index => groups[index].Weight < LoadAt(index) - loads[lightest]);

            if (useful.Count == 0)
            {
                break;
            }

            var chosen = useful.MinBy(index =>
                (-LoadAt(index), Math.Abs(LoadAt(index) - mean - groups[index].Weight))
            );
            loads[groups[chosen].Owner!.Value] -= groups[chosen].Weight;
            loads[lightest] += groups[chosen].Weight;
            movable.Remove(chosen);
            moves.Add((chosen, lightest));
        }

        return moves;

        int LoadAt(int group) => loads[groups[group].Owner!.Value];
    }

    private static Dictionary<NodeIdentity, int> LoadsOf(
        IEnumerable<GroupLoad> groups,
        bool isEmpty,
        NodeIdentity[] members
    )
    {
        var loads = members.ToDictionary(member => member, _ => 0);

        foreach (var group in groups)
        {
            if (group.IsEmpty == isEmpty && group.Owner is { } owner && loads.ContainsKey(owner))
            {
                loads[owner] += group.Weight;
            }
        }

        return loads;
    }
}
