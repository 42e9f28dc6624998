using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The row of a process that is out of reach, or may yet turn out to be.</summary>
/// <param name="Reservations">Its reservations; null if it is of a release without reservations.</param>
/// <param name="IsRenewed">False while the reads have yet to show whether it is renewed.</param>
/// <param name="IsOlder">Whether the process has started before this member.</param>
internal sealed record RivalRow(
    NodeIdentity Process,
    WitnessReservations? Reservations,
    bool IsRenewed,
    bool IsOlder
);

/// <summary>R24.3, R24.7: one read of the witness, from which each lease takes the rows that concern it.</summary>
/// <param name="rows">The oldest first.</param>
/// <param name="readAfterVersion">The version of this member's reservations that was stored before the read began.</param>
internal sealed class RivalRead(RivalRow[] rows, long readAfterVersion)
{
    public long ReadAfterVersion => readAfterVersion;

    private RivalRow[] Rows => rows;

    public bool IsSameAs(RivalRead other) =>
        readAfterVersion == other.ReadAfterVersion && rows.SequenceEqual(other.Rows);

    /// <summary>The processes that renew their rows and may want a lease. A voter counts without a reservation, because it can still grant a claim.</summary>
    public NodeIdentity[] RunningFor(KeptLease lease) =>
        rows.Length == 0
            ? []
            :
            [
                .. from row in rows
                where row.IsRenewed
                where
                    row.Reservations?.Include(lease.Reservation) != false
                    || IsVoter(lease, row.Process)
                    || lease.State.Roster.FormerVoters.Contains(row.Process)
                select row.Process,
            ];

    /// <summary>The rows that reserve a lease.</summary>
    public RivalRow[] Reserving(KeptLease lease) =>
        rows.Length == 0 ? [] : [.. rows.Where(row => row.Reservations?.Include(lease.Reservation) == true)];

    public bool IsReservedByOlder(KeptLease lease) =>
        Array.Exists(Reserving(lease), row => row is { IsOlder: true, IsRenewed: true });

    private static bool IsVoter(KeptLease lease, NodeIdentity process) =>
        Electorate.members(lease.State.Electorate).Contains(process);
}
