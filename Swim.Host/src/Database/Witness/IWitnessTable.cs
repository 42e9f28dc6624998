namespace Swim.Host;

/// <summary>R24.1: what a process writes into its row of the witness. A renewal is the update of the row, every two seconds.</summary>
/// <param name="Member">The identity of the process, which is the key of the row.</param>
/// <param name="Renewals">The number of this renewal, which is one more than that of the last renewal that the database has acknowledged.</param>
/// <param name="Removals">How many removals (invalidations) the caches of the process have made.</param>
/// <param name="Reservations">R24.7: the leases that the process may hold or claim; null if its second row is missing.</param>
internal readonly record struct WitnessRow(
    NodeIdentity Member,
    long Renewals,
    long Removals,
    WitnessReservations? Reservations
);

/// <summary>
/// One member's access to the table of the witness. Each row has an open vote, a unique number that breaks a tie for the first member to claim it.
/// Each write is one conditional statement, and no write depends on the clock of the database. The methods return their tasks at once, and the caller
/// begins an operation only when the previous operation has ended.
/// </summary>
internal interface IWitnessTable
{
    string Name { get; }

    /// <summary>Inserts the row unless it exists, and returns its open vote. Also creates a missing table, and deletes rows that are an hour old.</summary>
    /// <param name="cluster">The name of the cluster.</param>
    /// <param name="vote">The vote of a new row.</param>
    /// <param name="now">The time of day.</param>
    Task<long> RegisterAsync(string cluster, WitnessRow row, long vote, DateTimeOffset now);

    /// <summary>Renews the row. Returns false if the row is missing, has another open vote, or has a later renewal.</summary>
    Task<bool> RenewAsync(WitnessRow row, long vote, DateTimeOffset now);

    /// <summary>
    /// R24.2: gives a vote of the owner's row to the asker unless another member has it, and opens the next vote. Returns whether the asker has the
    /// vote.
    /// </summary>
    Task<bool> ClaimVoteAsync(NodeIdentity owner, long vote, NodeIdentity asker);

    Task<WitnessRow[]> ReadAsync(string cluster);

    /// <summary>Deletes the row of a member, and returns whether the row existed.</summary>
    Task<bool> DeleteAsync(NodeIdentity member);
}
