namespace Swim.Host;

/// <summary>
/// R24.4: concludes from successive reads of the table which processes still run, and until when each process has made no removal from a cache. All
/// times come from this member's clock, so a wrong clock elsewhere has no effect.
/// </summary>
internal sealed class WatchedRows(TimeProvider clock)
{
    /// <summary>How long a row may stay unchanged before it expires. Its process is then assumed to have ended or lost the database.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);

    // A process that has regained the database renews its row within this time.
    private static readonly TimeSpan ReturnTime = 2 * WitnessKeeper.RenewPeriod;

    private Dictionary<NodeIdentity, History> _histories = [];

    /// <summary>What the reads have shown of each process; null while nothing is known.</summary>
    public Dictionary<NodeIdentity, WatchedRow>? Conclusions { get; private set; }

    /// <summary>Forgets all reads. The keeper calls this when reads stop or fail, because nothing is known of the time since the last read.</summary>
    public void Forget()
    {
        _histories = [];
        Conclusions = null;
    }

    /// <summary>Updates <see cref="Conclusions"/> from one read of the table.</summary>
    /// <param name="rows">The rows of the other processes.</param>
    /// <param name="beganAt">The timestamp at which the read began.</param>
    /// <param name="endedAt">The timestamp at which the read ended.</param>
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
        // A count of renewals that has fallen shows a failover of the database, after which the earlier reads prove nothing.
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
            // The expiry counts as a change, because removals after the last renewal were never written to the row.
            history.ChangedAt = history.HasExpired ? history.ChangedAt : endedAt;
            history.HasExpired = true;
            history.IsRenewed = false;
            history.QuietUntil = beganAt - (long)(ReturnTime.TotalSeconds * clock.TimestampFrequency);
        }

        history.ReadAt[row.Renewals] = beganAt;
        return history;
    }

    /// <summary>
    /// Updates the history of a row that has been renewed. A process may be paused between reading its count of removals and writing it, so a new
    /// renewal alone does not show when the count was right. But the process reads the count for a renewal only after the previous renewal has been
    /// stored. So if a read of the table has shown renewal n, the count in renewal n + 2 dates from after the start of that read.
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

        /// <summary>For each recent renewal number, when the last read that showed this number began.</summary>
        public Dictionary<long, long> ReadAt { get; } = [];
    }
}
