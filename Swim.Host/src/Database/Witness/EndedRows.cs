namespace Swim.Host;

/// <summary>
/// R24.6: the witness rows of the processes that are believed to have ended. Each row is watched until it is deleted, because a renewal would show
/// that its process still runs.
/// </summary>
internal sealed class EndedRows
{
    /// <summary>How long after an end the rows are still read every second, because most late renewals come soon.</summary>
    public const long CloseWatchTime = 15 * TimeSpan.TicksPerSecond;

    /// <summary>The interval between two reads after <see cref="CloseWatchTime"/> has passed.</summary>
    public const long ReadPeriod = 10 * TimeSpan.TicksPerSecond;

    // For each process, the count of renewals in the last read; null before the first read.
    private readonly Dictionary<NodeIdentity, long?> _renewals = [];

    public bool IsEmpty => _renewals.Count == 0;

    public void Add(NodeIdentity process) => _renewals.TryAdd(process, null);

    /// <summary>Handles a read of the table, and returns whether any watched row has been renewed since the previous read.</summary>
    /// <param name="isSettled">Whether a process no longer matters, because it has left or is in contact again.</param>
    public bool OnRead(WitnessRow[] rows, Predicate<NodeIdentity> isSettled)
    {
        var isRenewed = false;

        foreach (var (process, before) in _renewals.ToList())
        {
            var index = Array.FindIndex(rows, row => row.Member == process);

            if (index < 0 || isSettled(process))
            {
                _renewals.Remove(process);
            }
            else
            {
                isRenewed |= before is not null && rows[index].Renewals != before;
                _renewals[process] = rows[index].Renewals;
            }
        }

        return isRenewed;
    }
}
