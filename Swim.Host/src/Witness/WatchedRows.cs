namespace Swim.Host;

/// <summary>
/// R24.4: concludes from successive reads of the table which processes still run, and until when each has made no removal. It measures by
/// this member's clock alone, so no other clock can mislead it.
/// </summary>
internal sealed class WatchedRows(TimeProvider clock)
{
    /// <summary>A process whose row has not changed for this long is taken to have lost the database.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);

    // A process that has regained the database renews its row within this time.
    private static readonly TimeSpan ReturnTime = 2 * WitnessKeeper.RenewPeriod;

    private Dictionary<NodeIdentity, History> _histories = [];

    /// <summary>Null while nothing is known.</summary>
    public Dictionary<NodeIdentity, WatchedRow>? Conclusions { get; private set; }

    /// <summary>The reads have stopped or failed, so nothing is known of the time since the last one.</summary>
    public void Forget()
    {
        _histories = [];
        Conclusions = null;
    }

    /// <param name="rows">The rows of the other processes.</param>
    /// <param name="beganAt">The timestamp at which the read began.</param>
    /// <param name="endedAt">The timestamp at which it ended.</param>
    public void OnRead(IEnumerable<WitnessRow> rows, long beganAt, long endedAt)
    {
        _histories = rows.DistinctBy(row => row.Member)
            .ToDictionary(row => row.Member, row => UpdateHistory(row, beganAt, endedAt));
        Conclusions = _histories.ToDictionary(
            one => one.Key,
            one => new WatchedRow(
                one.Value.IsRenewed,
                one.Value.ChangedAt,
                one.Value.QuietUntil,
                clock.GetElapsedTime(one.Value.StillSince, beganAt),
                clock.GetElapsedTime(one.Value.FirstSeenAt, beganAt),
                one.Value.Row.Reservations
            )
        );
    }

    private History UpdateHistory(WitnessRow row, long beganAt, long endedAt)
    {
        // A count that has fallen shows a failover of the database, after which the earlier reads prove nothing.
        if (!_histories.TryGetValue(row.Member, out var history) || row.Renewals < history.Row.Renewals)
        {
            history = new History(row, endedAt);
        }
        else if (row != history.Row)
        {
            OnRenewal(history, row, endedAt);
        }
        else if (clock.GetElapsedTime(history.StillSince, beganAt) >= Lifetime)
        {
            // The removals after its last renewal are in no count.
            history.ChangedAt = history.HasExpired ? history.ChangedAt : endedAt;
            history.HasExpired = true;
            history.IsRenewed = false;
            history.QuietUntil = beganAt - (long)(ReturnTime.TotalSeconds * clock.TimestampFrequency);
        }

        history.ReadAt[row.Renewals] = beganAt;
        return history;
    }

    /// <summary>
    /// A process may be paused between taking its count and writing it, so a new renewal alone says nothing of when the count was right. But
    /// it takes the count of a renewal only after the one before has been stored. So if a read has shown renewal n, the count of renewal
    /// n + 2 was taken after that read began.
    /// </summary>
    private static void OnRenewal(History history, WitnessRow row, long endedAt)
    {
        if (row.Removals != history.Row.Removals)
        {
            history.ChangedAt = endedAt;
        }

        foreach (var (renewals, readAt) in history.ReadAt.Where(read => read.Key <= row.Renewals - 2))
        {
            history.QuietUntil = Math.Max(history.QuietUntil ?? readAt, readAt);
            history.ReadAt.Remove(renewals);
        }

        history.Row = row;
        history.StillSince = endedAt;
        history.IsRenewed = true;
        history.HasExpired = false;
    }

    private sealed class History(WitnessRow row, long seenAt)
    {
        public long FirstSeenAt { get; } = seenAt;

        public WitnessRow Row { get; set; } = row;

        public long StillSince { get; set; } = seenAt;

        public long ChangedAt { get; set; } = seenAt;

        public long? QuietUntil { get; set; }

        public bool IsRenewed { get; set; }

        public bool HasExpired { get; set; }

        /// <summary>For each of the last renewals, when the last read began that has shown it.</summary>
        public Dictionary<long, long> ReadAt { get; } = [];
    }
}
