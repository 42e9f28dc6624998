using Swim.Core.Leases;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The witness row of a possible rival: a process that this member cannot reach, and that may hold or claim a lease.</summary>
/// <param name="Reservations">The leases that the process may hold or claim; null if the table has no row of reservations for it.</param>
/// <param name="IsRenewed">Whether the process renews its row; false while the reads have not shown that yet.</param>
/// <param name="IsOlder">Whether the process has started before this member.</param>
internal sealed record RivalRow(
    NodeIdentity Process,
    WitnessReservations? Reservations,
    bool IsRenewed,
    bool IsOlder
);

/// <summary>R24.3, R24.7: the rows of possible rivals in one read of the witness. Each lease selects the rows that concern it.</summary>
/// <remarks>The diagram at R24.1 in <c>spec/witness.md</c> shows the normal course of the exchange.</remarks>
/// <param name="rows">The rows, ordered from the oldest process to the youngest.</param>
/// <param name="readAfterVersion">The version of this member's reservations that was stored before the read began.</param>
internal sealed class RivalRead(RivalRow[] rows, long readAfterVersion)
{
    public long ReadAfterVersion => readAfterVersion;

    private RivalRow[] Rows => rows;

    public bool IsSameAs(RivalRead other) =>
        readAfterVersion == other.ReadAfterVersion && rows.SequenceEqual(other.Rows);

    /// <summary>
    /// Returns the processes that renew their rows and may want a lease. A voter counts even without a reservation, because it can still grant a
    /// claim.
    /// </summary>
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

    /// <summary>Returns the rows whose reservations include a lease.</summary>
    public RivalRow[] Reserving(KeptLease lease) =>
        rows.Length == 0 ? [] : [.. rows.Where(row => row.Reservations?.Include(lease.Reservation) == true)];

    public bool IsReservedByOlder(KeptLease lease) =>
        Array.Exists(Reserving(lease), row => row is { IsOlder: true, IsRenewed: true });

    private static bool IsVoter(KeptLease lease, NodeIdentity process) =>
        Electorate.members(lease.State.Electorate).Contains(process);
}
