using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// R24.3: what the latest read of the witness shows about rivals, which are processes that this member cannot reach and that may have a lease.
/// </summary>
/// <remarks>The diagram at R24.1 in <c>spec/witness.md</c> shows the normal course of the exchange.</remarks>
internal sealed class RivalRows(MemberWitness witness, MemberView view)
{
    // The longest gap between two rows whose processes may still have run at the same time. A process runs for up to one period after its last
    // renewal, and the row of a new process appears only with the next read.
    private static readonly TimeSpan OverlapMargin = 2 * ProcessEnds.UnchangedTime;

    // The cached result of FindHeirs, with the rows from which it was computed.
    private (object? Rows, HashSet<NodeIdentity> Processes) _heirs = (null, []);

    /// <summary>Whether the witness has not failed, and has no read yet or has not shown whether the row of some possible rival is being renewed.</summary>
    public bool IsUndecided =>
        witness is { IsPresent: true, Votes.HasFailed: false }
        && witness.LastRead?.Rows.Any(row => IsOpen(row.Value) && MayBeRival(row.Key)) != false;

    private SwimSnapshot<NodeIdentity> Snapshot => view.Snapshot!;

    /// <summary>Returns the current rows of possible rivals that are being renewed, or may be.</summary>
    public RivalRead Read() =>
        witness.LastRead is { } read ? new([.. FindRivals(read.Rows)], read.AfterVersion) : new([], 0);

    /// <summary>
    /// Whether a process renews its row and may be an heir. An heir may have taken over a lease from a process that is older than this member or
    /// is known to this member.
    /// </summary>
    public bool MayBeHeir(NodeIdentity process)
    {
        var rows = witness.Rows;

        if (rows.GetValueOrDefault(process) is not { IsRenewed: true } || !MayBeRival(process))
        {
            return false;
        }

        if (!ReferenceEquals(_heirs.Rows, rows))
        {
            _heirs = (rows, FindHeirs(rows));
        }

        return _heirs.Processes.Contains(process);
    }

    /// <summary>
    /// Returns the processes that may have taken over a lease. A lease passes only between processes that run at the same time, and can pass several
    /// times. A process that has restarted at the same address has not met its predecessor.
    /// </summary>
    private HashSet<NodeIdentity> FindHeirs(IReadOnlyDictionary<NodeIdentity, WatchedRow> rows)
    {
        var rivals = rows
            .Keys.Where(MayBeRival)
            .OrderByDescending(process => rows[process].KnownFor)
            .ToList();
        var line = rivals.FindAll(process =>
            IsOlder(process) || Snapshot.StandingOf(process) != Standing.Unknown
        );
        HashSet<NodeIdentity> heirs = [];

        foreach (var process in rivals)
        {
            var longestGap = rows[process].KnownFor + OverlapMargin;

            if (line.Exists(other => rows[other].UnchangedFor < longestGap && !other.HasSameAddress(process)))
            {
                heirs.Add(process);
                line.Add(process);
            }
        }

        return heirs;
    }

    private IEnumerable<RivalRow> FindRivals(IReadOnlyDictionary<NodeIdentity, WatchedRow> rows) =>
        from row in rows
        where (row.Value.IsRenewed || IsOpen(row.Value)) && MayBeRival(row.Key)
        orderby row.Key.Generation
        select new RivalRow(row.Key, row.Value.Reservations, row.Value.IsRenewed, IsOlder(row.Key));

    private static bool IsOpen(WatchedRow row) =>
        !row.IsRenewed && row.UnchangedFor < ProcessEnds.UnchangedTime;

    private bool IsOlder(NodeIdentity process) => process.Generation < Snapshot.Identity.Generation;

    private bool MayBeRival(NodeIdentity process) =>
        Snapshot.StandingOf(process) switch
        {
            Standing.Left => false,
            Standing.Replaced when view.RecentLeaves.Contains(process) => false,
            Standing.Active => !Snapshot.HasMetadataOf(process),
            _ => !Snapshot.HasMetadataOf(process) || Snapshot.IsOfOwnService(process),
        };
}
