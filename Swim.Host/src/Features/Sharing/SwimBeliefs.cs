namespace Swim.Host;

/// <summary>
/// What a member believes of the others. Members may differ for a while after a change, and for long where the network between
/// some of them fails: several of these side by side show where.
/// </summary>
/// <param name="Observer">The member that believes it.</param>
/// <param name="LocalHealth">Its view of its own health (R14.1), from 0, which is good.</param>
/// <param name="IsImpaired">Whether its host runs late (R14.4).</param>
/// <param name="Records">Its records of other members, those first that are not Alive.</param>
/// <param name="IsComplete">Whether these are all of its records; an answer has room for about 3,500.</param>
/// <param name="ImpairedLinks">The active members that it reaches only through others (R14.5).</param>
public sealed record SwimBeliefs(
    NodeIdentity Observer,
    int LocalHealth,
    bool IsImpaired,
    IReadOnlyList<MemberRecord<NodeIdentity>> Records,
    bool IsComplete,
    IReadOnlyList<NodeIdentity> ImpairedLinks
)
{
    /// <summary>What a member believes at one moment.</summary>
    /// <param name="snapshot">A snapshot of that member.</param>
    public static SwimBeliefs Of(SwimSnapshot<NodeIdentity> snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);

        return new SwimBeliefs(
            snapshot.Identity,
            snapshot.LocalHealth,
            snapshot.IsImpaired,
            [.. snapshot.MembershipState.OrderBy(record => record.Status == MemberStatus.Alive)],
            IsComplete: true,
            [.. snapshot.ImpairedLinks]
        );
    }
}
