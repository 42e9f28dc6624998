namespace Swim.Host;

/// <summary>R24.6: the rows of the processes that were taken for ended. Each is followed until it is deleted, because a renewal refutes the end.</summary>
internal sealed class EndedRows
{
    /// <summary>For this long after an end, the rows are read at the usual pace, because most late renewals come soon.</summary>
    public const long CloseWatchTime = 15 * TimeSpan.TicksPerSecond;

    /// <summary>The time between two reads afterwards.</summary>
    public const long ReadPeriod = 10 * TimeSpan.TicksPerSecond;

    // The count of renewals in the last read; null before the first.
    private readonly Dictionary<NodeIdentity, long?> _renewals = [];

    public bool IsEmpty => _renewals.Count == 0;

    public void Add(NodeIdentity process) => _renewals.TryAdd(process, null);

    /// <summary>Takes a read, and returns whether it shows a renewal of such a row.</summary>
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
