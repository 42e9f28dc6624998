namespace Swim.Host;

/// <summary>The order by age on which all members agree without talking to each other.</summary>
internal static class Seniority
{
    /// <summary>Whether a process started before another. The address decides between two processes that started at the same time.</summary>
    public static bool IsOlderThan(this NodeIdentity one, NodeIdentity other) =>
        (one.Generation, one.AddressBits, one.Port).CompareTo(
            (other.Generation, other.AddressBits, other.Port)
        ) < 0;

    /// <summary>Returns the active members and the local member by <see cref="RankOf"/>, and then by their addresses.</summary>
    public static IEnumerable<NodeIdentity> ByAge(this SwimSnapshot<NodeIdentity> snapshot) =>
        snapshot
            .Members.Select(member => member.Identity)
            .Append(snapshot.Identity)
            .OrderBy(member => (snapshot.RankOf(member), member.AddressBits, member.Port));

    /// <summary>
    /// Returns the age by which jobs order a member, the oldest first. A generation is the start time of a process, and a newcomer whose clock is behind reports
    /// a corrected one.
    /// </summary>
    public static (ulong Rank, ulong Generation) RankOf(
        this SwimSnapshot<NodeIdentity> snapshot,
        NodeIdentity member
    ) => (Math.Max(member.Generation, snapshot.GetMetadata(member).Traits?.RankedAs ?? 0), member.Generation);
}
