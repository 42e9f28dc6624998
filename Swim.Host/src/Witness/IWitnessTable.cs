namespace Swim.Host;

/// <summary>R24.1: what a process writes into its row.</summary>
/// <param name="Member">Its identity, which is the key of the row.</param>
/// <param name="Renewals">One more than the last renewal that the database has acknowledged.</param>
/// <param name="Removals">How many removals its caches have made.</param>
/// <param name="Reservations">R24.7: the leases that it has reserved; null in a row of a release without reservations.</param>
internal readonly record struct WitnessRow(
    NodeIdentity Member,
    long Renewals,
    long Removals,
    WitnessReservations? Reservations
);

/// <summary>
/// The table of the witness, for one member. Each write is one conditional statement, and none depends on the clock of the database. The
/// methods return at once, and the caller begins one only when the last has ended.
/// </summary>
internal interface IWitnessTable
{
    string Name { get; }

    /// <summary>Inserts the row unless it exists, and returns its vote. It also creates the table, and deletes rows that are an hour old.</summary>
    /// <param name="cluster">The name of the cluster.</param>
    /// <param name="vote">The vote of a new row.</param>
    /// <param name="now">The time of day.</param>
    Task<long> RegisterAsync(string cluster, WitnessRow row, long vote, DateTimeOffset now);

    /// <summary>Returns false if the row is missing, has another vote, or has a later renewal.</summary>
    Task<bool> RenewAsync(WitnessRow row, long vote, DateTimeOffset now);

    /// <summary>R24.2: gives a vote to the asker unless another has it, and opens the next one. Returns whether the asker has it.</summary>
    Task<bool> ClaimVoteAsync(NodeIdentity owner, long vote, NodeIdentity asker);

    Task<WitnessRow[]> ReadAsync(string cluster);

    /// <summary>Returns whether there was such a row.</summary>
    Task<bool> DeleteAsync(NodeIdentity member);
}
