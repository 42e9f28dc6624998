using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>The state of a member's witness, for the dashboard.</summary>
/// <param name="Table">The name of the table.</param>
/// <param name="RenewedAt">When the row was last renewed; null if it never was.</param>
/// <param name="StatementSeconds">How long the last renewal took.</param>
/// <param name="Trouble">Why the witness does not work; null if it works.</param>
internal sealed record WitnessReport(
    string Table,
    DateTimeOffset? RenewedAt,
    double? StatementSeconds,
    string? Trouble
);

/// <summary>
/// R24.1: renews this member's row in the table of the witness, claims votes that break ties, and reads the other rows on request. The keeper sends
/// one statement at a time, so that a slow database gets no additional load.
/// </summary>
internal sealed class WitnessKeeper(
    IExtensionEffects effects,
    IWitnessTable table,
    MemberWitness witness,
    ILogger logger
) : Extension(effects)
{
    public static readonly TimeSpan RenewPeriod = TimeSpan.FromSeconds(2);

    // The witness counts as failed when statements have led to no renewal for this long.
    private const long FailureTime = 5 * TimeSpan.TicksPerSecond;

    // The longest renewal that resets FailureTime. It is short, because a holder needs up to four statements to win a vote before its lease ends.
    private const long MaxRenewalTime = 1500 * TimeSpan.TicksPerMillisecond;
    private const long ReadPeriod = TimeSpan.TicksPerSecond;
    private const long RetryTime = TimeSpan.TicksPerSecond;
    private const long WatchTime = 5 * TimeSpan.TicksPerSecond;

    private readonly VoteRequests _requests = new();
    private readonly WatchedRows _rows = new(effects.Member.Clock);
    private readonly EndedRows _ended = new();

    // The identity under which this member may have a row, and the open vote of that row if it is known.
    private NodeIdentity? _registered;
    private long? _vote;

    // The vote that leases may use. It is kept while the row's vote is unknown, because each change makes all leases change their voters.
    private long? _offered;
    private long _renewals;

    // R24.7: the version of the reservations in the last acknowledged renewal, and the value of that version when the last read began.
    private long _storedVersion;
    private long _versionAtRead;
    private Moment? _renewedAt;
    private double? _statementSeconds;
    private long? _failsAt;

    // When the witness counts as failed because reads keep failing or showing an old state; null if the last read was current.
    private long? _staleAt;
    private long _renewAt;
    private long _readAt;
    private long _watchUntil;
    private long _retryAt;
    private string? _error;
    private string? _trouble;
    private bool _isBusy;
    private bool _isStopped;
    private bool _hasTakenPart;
    private bool _hasReportedUnrenewed;

    private string Cluster => Member.Options!.ClusterName;

    private bool HasFailed => Now.Ticks >= _failsAt || Now.Ticks >= _staleAt;

    /// <summary>Whether the member waits longer than in a normal start. The evidence of the rows ends the obstacle a moment before it ends the wait.</summary>
    private bool AwaitsSeeds =>
        View.Permit is { Admission: not Admission.Admitted } permit
        && (permit.Obstacle is not null || _hasReportedUnrenewed);

    private bool IsWatching => !NeedsNoRow && (Now.Ticks < _watchUntil || _staleAt is not null);

    /// <summary>
    /// R24.1: whether this process has left before it joined, and has no cache. Such a process cannot have a lease, but other members may never have
    /// heard of it, and would mistake it for a rival, an unreachable process that may hold a lease (R24.3). A process with a cache needs its row,
    /// because it can still remove entries.
    /// </summary>
    private bool NeedsNoRow => !_hasTakenPart && View.Phase == MemberPhase.Left && !witness.HasCache;

    private string Symptom =>
        Now.Ticks >= _staleAt && !(Now.Ticks >= _failsAt)
            ? "Reads do not show what this member has written, as happens with a replica. Connect to the primary server"
            : "The database does not answer in time";

    private NodeIdentity Self => View.Snapshot!.Identity;

    public WitnessReport Report() => new(table.Name, _renewedAt?.TimeOfDay, _statementSeconds, _trouble);

    public void Watch()
    {
        WatchFor(WatchTime);
        Proceed();
    }

    public void WatchForReturn(NodeIdentity process)
    {
        _ended.Add(process);
        WatchFor(EndedRows.CloseWatchTime);
        Proceed();
    }

    public void RenewEarly()
    {
        _renewAt = Math.Min(_renewAt, Now.Ticks);
        Proceed();
    }

    public void AskForVote(NodeIdentity owner, long vote)
    {
        _requests.Add(owner, vote, Now.Ticks);
        Proceed();
    }

    public override void Changed(IReadOnlyCollection<NodeIdentity> members) => Proceed();

    public override void Tick() => Proceed();

    /// <summary>
    /// Stops sending statements. The row is not deleted, because an instance that is cut off from this process learns of the end only by seeing the
    /// row expire.
    /// </summary>
    public override void Stop() => _isStopped = true;

    /// <summary>
    /// Returns the first vote of a new row, from a hash of the identity and the time. Votes of different rows must differ, and a row that is inserted
    /// again must not repeat a vote that was decided.
    /// </summary>
    private static long NewVote(NodeIdentity member, DateTimeOffset now)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{member} {now.UtcTicks}"));
        return 1 + (BinaryPrimitives.ReadInt64LittleEndian(hash) >>> 2);
    }

    private void WatchFor(long ticks) => _watchUntil = Math.Max(_watchUntil, Now.Ticks + ticks);

    private void Proceed()
    {
        if (_isStopped || View.Snapshot is null)
        {
            return;
        }

        _requests.DropOld(Now.Ticks);
        _hasTakenPart |= View.Phase is MemberPhase.Fetching or MemberPhase.Joined;

        // R17.12: the rows may show that the seeds for which the member waits are gone.
        if (AwaitsSeeds)
        {
            WatchFor(WatchTime);
        }

        // The last read is forgotten after a failure too, because a statement may hang forever, and the read would become ever more outdated.
        if ((!IsWatching || HasFailed) && _rows.Conclusions is not null)
        {
            _rows.Forget();
        }

        if (NeedsNoRow)
        {
            Withdraw();
        }
        else if (!_isBusy)
        {
            BeginNext();
        }

        Publish();
        ReportUnrenewed();
        WakeAfter(TimeSpan.FromTicks(ReadPeriod));
    }

    /// <summary>R17.12: an address counts only if it has a row, because a process without a row may be running without the witness.</summary>
    private void ReportUnrenewed()
    {
        NodeIdentity[] addresses =
        [
            .. from row in (AwaitsSeeds ? _rows.Conclusions : null) ?? []
            group row.Value by NodeIdentity.Unknown(row.Key.EndPoint) into rows
            where rows.All(row => row.UnchangedFor >= Verdicts.EvidenceTime)
            select rows.Key,
        ];

        if (addresses.Length > 0 || _hasReportedUnrenewed)
        {
            _hasReportedUnrenewed = addresses.Length > 0;
            Member.NoteUnrenewed(addresses);
        }
    }

    /// <summary>Deletes the row. Then clears the timeouts by which the witness fails, because no further statement follows.</summary>
    private void Withdraw()
    {
        if (_registered is not { } row)
        {
            _failsAt = null;
            _staleAt = null;
        }
        else if (!_isBusy && Now.Ticks >= _retryAt)
        {
            DeleteRow(row);
        }
    }

    private void DeleteRow(NodeIdentity row)
    {
        _vote = null;
        Run(table.DeleteAsync(row), _ => _registered = null);
    }

    private void BeginNext()
    {
        var request = _requests.Next;
        var askAt = request?.DueAt ?? MemberClock.Never;
        var readAt =
            IsWatching ? _readAt
            : _ended.IsEmpty ? MemberClock.Never
            : _readAt + EndedRows.ReadPeriod;
        var first = Math.Min(_renewAt, Math.Min(askAt, readAt));
        var dueAt = Math.Max(first, _retryAt);

        if (Now.Ticks < dueAt)
        {
            Effects.WakeAt(dueAt);
        }
        else if (first == _renewAt)
        {
            KeepRow();
        }
        else if (first == askAt)
        {
            Run(table.ClaimVoteAsync(request!.Owner, request.Vote, Self), isTaken =>
                _requests.Answered(request, isTaken, Now.Ticks)
            );
        }
        else
        {
            Read();
        }
    }

    private void KeepRow()
    {
        var self = Self;

        // The row of an earlier identity is deleted, because its expiry would wrongly show that this process changes no data. A row whose vote must
        // not be offered is replaced too, but not while this member still asks for a vote, which may be the vote of that row.
        var hasOldVote = _vote is not null && _vote != _offered && _requests.Next is null;

        if (_registered is { } earlier && (earlier != self || hasOldVote))
        {
            DeleteRow(earlier);
        }
        else if (_vote is { } vote)
        {
            var sentAt = Now;
            var (reservations, version) = witness.Reservations;
            var row = new WitnessRow(self, _renewals + 1, witness.Removals, reservations);
            Run(table.RenewAsync(row, vote, Now.TimeOfDay), isRenewed => Renewed(isRenewed, sentAt, version));
        }
        else
        {
            _registered = self;
            var row = new WitnessRow(self, _renewals, witness.Removals, witness.Reservations.Reservations);
            var first = NewVote(self, Now.TimeOfDay);
            Run(table.RegisterAsync(Cluster, row, first, Now.TimeOfDay), present =>
                Registered(present, first)
            );
        }
    }

    /// <summary>
    /// R24.2: stores the open vote of the row, and offers it to leases only if it is the first, is new, or follows the last offered vote. A restored
    /// database may have an earlier vote, which has been decided since, and whose winner would still count it.
    /// </summary>
    private void Registered(long present, long first)
    {
        _vote = present;

        if (_offered is null || present == first || present == _offered + 1)
        {
            _offered = present;
        }
    }

    private void Renewed(bool isRenewed, Moment sentAt, long version)
    {
        // The vote has been decided, or the row was deleted. Registering again handles both cases.
        if (!isRenewed)
        {
            _vote = null;
            _renewAt = Now.Ticks + (RetryTime / 10);
            return;
        }

        // New reservations make a read due at once, because a lease waits for the first read after its reservation was stored.
        _readAt = version == _storedVersion ? _readAt : Math.Min(_readAt, Now.Ticks);
        _storedVersion = version;
        _renewals++;
        _renewAt = version == witness.Reservations.Version ? sentAt.Ticks + RenewPeriod.Ticks : Now.Ticks;
        _renewedAt = Now;
        _statementSeconds = TimeSpan.FromTicks(Now.Ticks - sentAt.Ticks).TotalSeconds;
        _failsAt = Now.Ticks - sentAt.Ticks <= MaxRenewalTime ? null : _failsAt;
        _error = null;
    }

    private void Read()
    {
        var self = Self;
        var beganAt = Member.Clock.GetTimestamp();
        _readAt = Now.Ticks + ReadPeriod;
        _staleAt ??= Now.Ticks + FailureTime;
        Run(table.ReadAsync(Cluster), OnRead);

        // R24.1: a read counts only if it shows this member's last renewal, because a lagging replica would show running processes as gone.
        void OnRead(WitnessRow[] rows)
        {
            if (!Array.Exists(rows, row => row.Member == _registered && row.Renewals >= _renewals))
            {
                return;
            }

            _staleAt = null;
            _versionAtRead = _storedVersion;
            _rows.OnRead(rows.Where(row => row.Member != self), beganAt, Member.Clock.GetTimestamp());

            if (_ended.OnRead(rows, IsSettled))
            {
                WatchFor(EndedRows.CloseWatchTime);
            }
        }
    }

    private bool IsSettled(NodeIdentity process)
    {
        var state = Member.StateOf(process);
        return state.Standing == Standing.Left || ProcessEnds.Of(Member).ForgetIfHeard(process, state);
    }

    private void Run<T>(Task<T> statement, Action<T> take)
    {
        _isBusy = true;
        _failsAt ??= Now.Ticks + FailureTime;
        Effects.When(statement, Ended);

        void Ended(Exception? failure)
        {
            _isBusy = false;

            if (failure is null)
            {
                take(statement.Result);
            }
            else
            {
                // Registering again also creates a table that has been dropped.
                _vote = null;
                _renewAt = 0;
                _error = failure.Message;
                _rows.Forget();
                _retryAt = Now.Ticks + RetryTime;
            }

            Proceed();
        }
    }

    private void Publish()
    {
        var hasFailed = HasFailed;

        if (_requests.Won != witness.Votes.Won)
        {
            Log.SeatWon(logger);
        }

        var read = _rows.Conclusions is { } rows ? new WitnessRead(rows, _versionAtRead) : null;
        witness.Publish(new WitnessVotes(_offered, _requests.Won, hasFailed), read, _storedVersion);

        if (hasFailed == (_trouble is null))
        {
            _trouble = hasFailed ? $"{_error?.TrimEnd('.') ?? Symptom}." : null;
            var hint = hasFailed
                ? $"This member cannot use its witness, the table {table.Name}, and keeps trying. Until then, jobs and caches work as they do without a witness. {_trouble}"
                : null;
            Member.SetHint(SwimHintKind.WitnessFails, table.Name, hint);

            if (!hasFailed)
            {
                Log.WitnessIsBack(logger);

                // R24.6: a process that was given up during the failure may have been running all the time.
                WatchFor(_ended.IsEmpty ? 0 : EndedRows.CloseWatchTime);
            }
        }
    }
}
