using System.Globalization;
using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Names a lease in the cluster, by two hashes of its job.</summary>
internal readonly record struct LeaseId(ulong Family, ulong Kind)
{
    private const string Prefix = "swim:lease/";

    /// <summary>The name of the lease in the offer of a member (R22.12).</summary>
    public string Name => $"{Prefix}{Family:x16}/{Kind:x16}";

    /// <summary>The capability of a member that has the job of this lease, and runs the job without it.</summary>
    public string TurnName => $"swim:turn/{Family:x16}/{Kind:x16}";

    /// <summary>Returns null for a name that is not that of a lease.</summary>
    public static LeaseId? Parse(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal)
        && name[Prefix.Length..].Split('/') is [var family, var kind]
        && ulong.TryParse(family, NumberStyles.AllowHexSpecifier, null, out var first)
        && ulong.TryParse(kind, NumberStyles.AllowHexSpecifier, null, out var second)
            ? new LeaseId(first, second)
            : null;
}

/// <summary>The settings of a lease.</summary>
/// <param name="Filter">The members that may hold the lease.</param>
/// <param name="Tag">A tag by which a member that has the job can opt out, with any value but <c>on</c>; null for none.</param>
internal sealed record LeaseSettings(LeaseId Id, MemberFilter Filter, string? Tag, LeaseTimes Times)
{
    public const string TagValue = "on";

    /// <summary>
    /// False for the lease of a group of worker keys. The member's offer need not name such a lease, because workers never run without a lease.
    /// </summary>
    public bool IsOfJob { get; init; } = true;

    /// <summary>
    /// R24.7: the lease's reservation at the witness. All groups of keys of one kind of worker share a reservation, because 256 reservations would fill the
    /// filter that stores them. The two parts of the id need no hashing, because they are hashes already.
    /// </summary>
    public WitnessReservations Reservation =>
        WitnessReservations.Of(IsOfJob ? Id.Family ^ Id.Kind : Id.Family);

    /// <summary>R22.17: whether a lost process counts as removed. That is so unless the lease has a <c>MaxPartitionTime</c>.</summary>
    public bool WaitsForEvidence { get; init; }

    public string FilterKey { get; } = FilterText.Of(Filter);

    public LeaseObserver<NodeIdentity>? Observer { get; init; }
}
