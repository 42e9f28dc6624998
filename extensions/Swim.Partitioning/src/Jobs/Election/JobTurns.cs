using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Decides when a job runs at this member. A turn is the time for which a member holds the job. <see cref="JobElection"/> says whether this member has the
/// turn, and within a turn this class says when <see cref="JobRuns"/> may begin a run. The class has no task, file or clock, because the members and the time
/// are arguments.
/// </summary>
internal sealed class JobTurns
{
    // The most requests for a run that may wait. One run answers all waiting requests, and further requests are refused.
    private const int MaxRequests = 1024;

    private static readonly TimeSpan MaxIdleWait = TimeSpan.FromMinutes(5);

    private static readonly SwimHintKind[] OwnHints =
    [
        SwimHintKind.JobWaits,
        SwimHintKind.JobFails,
        SwimHintKind.JobOverdue,
    ];

    private readonly JobIdentity _job;
    private readonly ClusterJobOptions _options;
    private readonly IJobEffects _effects;
    private readonly ILogger _logger;
    private readonly JobElection _election;
    private readonly JobRuns _runs;
    private readonly JobSpread? _spread;
    private readonly List<Action<RunNowReply>> _requests = [];
    private DateTimeOffset? _expectedBy;

    // The number of this member's turn; null while it has none.
    private long? _number;
    private bool _isStopping;

    /// <param name="job">The job.</param>
    /// <param name="options">The job's options.</param>
    /// <param name="saved">The content of the job's last-run file.</param>
    /// <param name="lease">The job's lease; null if the oldest member runs the job.</param>
    /// <param name="effects">Carries out the job's effects.</param>
    /// <param name="logger">The log.</param>
    public JobTurns(
        JobIdentity job,
        ClusterJobOptions options,
        SavedRun saved,
        Lease? lease,
        IJobEffects effects,
        ILogger logger
    )
    {
        _job = job;
        _options = options;
        _effects = effects;
        _logger = logger;
        _election = new JobElection(job, options, lease, effects);
        _runs = new JobRuns(job, options, saved, _election, effects, logger);
        _spread =
            options.SpreadOverMembers == true && lease is not null
                ? new JobSpread(job.LeaseId, options, lease, _runs)
                : null;
        _election.Start();
    }

    /// <summary>Whether it is the turn of this member.</summary>
    public bool IsHolder => _number is not null;

    /// <inheritdoc cref="JobElection.IsStuck"/>
    public bool IsStuck => _election.IsStuck;

    /// <summary>Whether the lease decides the turn.</summary>
    public bool UsesLease => _election.Lease is not null;

    /// <summary>Whether this member holds a job that another member could hold, and the option for spreading is not set.</summary>
    public bool CouldSpread =>
        IsHolder
        && !_job.IsLeader
        && _options.SpreadOverMembers is null
        && _election.Lease?.Candidates.Length > 1;

    /// <inheritdoc cref="JobElection.KeyName"/>
    public string KeyName => _election.KeyName;

    // The longest wait between two steps, because the clock may be set, the process may be paused, or a later run may become known.
    private TimeSpan MaxWait =>
        TimeSpan.FromSeconds(Math.Clamp(_options.SettleTime.TotalSeconds / 2, 0.5, 30));

    /// <summary>
    /// Advances the job, and returns the time until the next step. Must be called after each change of the member or the lease, after the end of a run, and
    /// when the returned time is over.
    /// </summary>
    public TimeSpan? Step(JobView view)
    {
        var canElect = !_isStopping && _election.TryChooseKind(view, TryLoseTurn);

        if (_election.Oldest.UpdateBlackout(view, UsesLease))
        {
            // After a blackout the members come back one by one, and the oldest may be the last.
            _runs.SettledAt = null;
        }

        var number = canElect ? _election.Update(view, _number, _runs.Phase) : null;

        if (number != _number)
        {
            LoseTurn();
            _number = number;
            LogIfNotOldest();
        }
        else if (!UsesLease && view.Now > _expectedBy && _runs.Phase is JobPhase.Waiting or JobPhase.InTurn)
        {
            // While this process was paused another member may have taken over, and it takes a sync to learn that.
            _runs.SettleAgain();
        }

        // A crash is counted before the job can move, because only this member knows its predecessor.
        if (UsesLease && number is not null && _options.Schedule is null)
        {
            _effects.Crashes?.OnHolding(number.Value);
        }

        // R22.18: until the metadata of all members has arrived, the shared runs may be those of another application's job.
        if (IsHolder || !view.Member.AwaitsMetadata)
        {
            _runs.Read(view);
        }

        _spread?.Update(view);
        var wait = _number is { } own
            ? (_election.Oldest.YieldsAt - view.Elapsed) ?? BeginRunIfDue(view, own)
            : null;
        RefuseRequestsIfIdle();
        var longest = LongestWait(view);
        wait = _options.Schedule is null || wait < longest ? wait : longest;
        _expectedBy = view.Now + wait + MaxWait;
        var untilOverdue = _runs.Phase == JobPhase.Running ? _runs.Active!.Watch(view) : null;
        var untilIgnored = _runs.Active?.WatchCancellation(view.Elapsed);
        var untilMove = IsHolder ? _spread?.UntilNextLook(view) : null;
        var untilWrite = _runs.Write(view.Elapsed, _isStopping);
        var untilReset = _effects.Crashes?.Step();
        var untilError = _election.ErrorAt > view.Elapsed ? _election.ErrorAt - view.Elapsed : null;
        return new[]
        {
            wait,
            untilOverdue,
            untilIgnored,
            untilMove,
            untilWrite,
            untilReset,
            untilError,
        }.Min();
    }

    /// <summary>Cancels the run and begins no further runs. One more step, after the last run has ended, tells the other members of that end.</summary>
    public void Stop()
    {
        if (!_isStopping)
        {
            _isStopping = true;
            Array.ForEach(OwnHints, kind => _effects.Hint(kind, null));
            LoseTurn();
            _election.Stop();
        }
    }

    /// <summary>Cancels the run, if there is one. The next step finds out whether it is this member's turn again.</summary>
    public void LoseTurn()
    {
        _runs.EndTurn();
        _number = null;
    }

    /// <inheritdoc cref="JobRuns.Ended"/>
    public void Ended(RunEnd end, JobView view) => _runs.Ended(end, view.Elapsed, view.Now);

    /// <summary>
    /// Returns why this member cannot run the job now, or null if it can. In a new cluster the call also makes the first lease begin without the settle time.
    /// </summary>
    public string? WhyNotRunNow()
    {
        _election.Lease?.Hurry();

        return !IsHolder ? _election.Reason ?? "this member has not started"
            : _options.Schedule is null && _runs.Active is { Requests: null }
                ? "it has no schedule, and is running"
            : _requests.Count >= MaxRequests ? "too many requests wait for a run"
            : null;
    }

    /// <summary>Asks for a run, which begins with the next step, or after the one under way.</summary>
    public void RunNow(Action<RunNowReply> ended)
    {
        if (WhyNotRunNow() is { } refusal)
        {
            ended(new RunNowReply(refusal, null));
        }
        else
        {
            _requests.Add(ended);
        }
    }

    /// <summary>
    /// Returns the longest wait until the next step. A lease reports clock changes and other members' runs, so a job with a lease polls only for states that
    /// arrive after an event. The interval grows with the idle time, so that thousands of idle jobs cost little.
    /// </summary>
    private TimeSpan LongestWait(JobView view) =>
        UsesLease
            ? TimeSpan.FromTicks(Math.Clamp(view.Calm.Ticks, MaxWait.Ticks, MaxIdleWait.Ticks))
            : MaxWait;

    /// <summary>Cancels the run, if there is one, and answers when the run has ended or has ignored the cancellation for a while.</summary>
    public void CancelRun(JobView view, Action<RunNowReply> answered)
    {
        var refusal = IsHolder ? null : _election.Reason ?? "this member has not started";
        _runs.CancelOnRequest(view, run => answered(new RunNowReply(refusal, run)));
    }

    private bool TryLoseTurn()
    {
        LoseTurn();
        return _runs.Active is null;
    }

    /// <summary>Begins a run if it is time. Otherwise returns how long until it may be.</summary>
    private TimeSpan? BeginRunIfDue(JobView view, long number)
    {
        var phase = _runs.Phase;
        var oldest = _election.Oldest;

        if (phase is JobPhase.Running or JobPhase.Cancelled)
        {
            return null;
        }

        // The lease does not move while its crash record is being opened, because the successor would count a crash.
        var mayMove = UsesLease && _effects.Crashes?.IsOpening != true;

        if (mayMove && _spread?.Move(view, number, isAskedFor: _requests.Count > 0) is { } untilMoved)
        {
            return untilMoved;
        }

        // A lease is proof enough that no other member runs the job, and a standalone member expects none. There, only a failed run is followed by a wait.
        var settles = !(UsesLease || view.Member.IsStandalone) || _runs.OwnFailures > 0;
        _runs.SettledAt ??= settles
            ? view.Elapsed + _options.SettleTime
            : new[] { oldest.OthersEndAt, _runs.RetryAt }.Max();

        if (
            _requests.Count > 0
            && !_runs.HasAnnounced
            && !oldest.IsBlocked
            && view.Elapsed >= oldest.OthersEndAt
        )
        {
            _runs.BeginRequested(view, number, _requests);
            return null;
        }

        return phase switch
        {
            JobPhase.Done => null,
            JobPhase.Waiting when view.Elapsed < _runs.SettledAt => _runs.SettledAt - view.Elapsed,
            JobPhase.Waiting when oldest.IsBlocked => MaxWait,
            _ when _options.Schedule is { IsNever: true } => null,

            // The last run may be in the state that is still arriving, and a run must not be made up for twice.
            _ when view.Member.AwaitsSync && _options.Schedule is not null => MaxWait,
            _ => _runs.BeginIfDue(view, number),
        };
    }

    private void RefuseRequestsIfIdle()
    {
        if (!IsHolder && _requests.Count > 0)
        {
            _requests.ForEach(ended => ended(new RunNowReply(_election.Reason, null)));
            _requests.Clear();
        }
    }

    /// <summary>Logs that a member other than the oldest holds the job, because the first holder is the oldest and an operator may look for the job there.</summary>
    private void LogIfNotOldest()
    {
        if (IsHolder && !_job.IsLeader && _spread is null && _election.Lease?.IsOldest == false)
        {
            JobLog.NotAtOldest(_logger, _job.Name);
        }
    }
}
