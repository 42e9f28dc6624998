using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>
/// Finds the members that peers list as down, and of which this member has no record. Syncs carry no Down records, so a member does
/// not learn of the crashes before its start.
/// </summary>
internal static class MissedMembers
{
    /// <summary>The latest record that the peers have for each such address.</summary>
    public static IEnumerable<MemberRecord<NodeIdentity>> Of(
        GatheredBeliefs gathered,
        SwimSnapshot<NodeIdentity> snapshot
    ) =>
        gathered
            .Beliefs.SelectMany(beliefs => beliefs.Records)
            .Where(record => IsUnknown(record.Identity, snapshot))
            .GroupBy(record => record.Identity, SameAddress.Instance)
            .Select(records =>
                records.MaxBy(record => (record.Identity.Generation, record.Incarnation, !record.IsActive))
            )
            .Where(record => !record.IsActive && !record.HasLeft);

    /// <summary>The missed member with this identity or address; null if there is none.</summary>
    public static async Task<MemberRecord<NodeIdentity>?> FindAsync(
        string member,
        ISwimCluster cluster,
        BeliefGathering gathering,
        CancellationToken stop
    )
    {
        var isIdentity = NodeIdentity.TryParse(member, out var meant);

        if (
            !(isIdentity || NodeIdentity.TryParse($"{member}#0", out meant))
            || !IsUnknown(meant, cluster.Snapshot)
        )
        {
            return null;
        }

        var gathered = await gathering.ReadAsync(null, stop).ConfigureAwait(false);
        var found = Of(gathered, cluster.Snapshot)
            .Where(record => isIdentity ? record.Identity == meant : record.Identity.HasSameAddress(meant))
            .ToList();
        return found is [var only] ? only : null;
    }

    private static bool IsUnknown(NodeIdentity address, SwimSnapshot<NodeIdentity> snapshot) =>
        !address.HasSameAddress(snapshot.Identity) && !snapshot.TryGetMember(address, out _);
}
