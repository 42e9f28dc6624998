using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>All that the turns of a job need of the world.</summary>
internal interface IJobEffects
{
    /// <summary>Begins a run, whose end comes back in <see cref="JobTurns.Ended"/>.</summary>
    void Begin(JobRun run);

    void Cancel();

    /// <summary>A run has ended.</summary>
    void Count(JobRunRecord run);

    /// <summary>Gives a hint about the job, or withdraws it if the text is null.</summary>
    void Hint(SwimHintKind kind, string? text);

    /// <summary>Tells all members of a run, of this member or of another.</summary>
    void Share(string key, RunMark mark, bool isOwn);

    /// <summary>Sets the state of the job's history, or replaces that history.</summary>
    void Publish(string key, byte[] state);

    /// <summary>Keeps a run for the next process.</summary>
    void Save(RunMark mark, ScheduleMark? schedule);
}

/// <summary>What a job knows of its member at one moment.</summary>
/// <param name="IsJoining">Whether the member still waits for its seeds.</param>
/// <param name="Snapshot">What the member knows.</param>
/// <param name="Hints">The problems that the member notices.</param>
/// <param name="Misconfiguration">Why its address can reach none of its seeds; null if it may.</param>
/// <param name="Obstacle">Why it cannot tell the others all of its jobs, or this one; null if it can.</param>
/// <param name="Elapsed">The time by a clock that never jumps.</param>
/// <param name="Now">The time of day.</param>
internal readonly record struct JobView(
    bool IsJoining,
    SwimSnapshot<NodeIdentity> Snapshot,
    IReadOnlyList<SwimHint> Hints,
    string? Misconfiguration,
    string? Obstacle,
    TimeSpan Elapsed,
    DateTimeOffset Now
);

/// <summary>
/// Decides when a job runs at this member. The members and the time are arguments: it has no task, file or clock. This file decides whose
/// turn it is: that of the holder of the lease, or without a lease that of the oldest member.
/// </summary>
internal sealed partial class JobTurns
{
    private readonly JobIdentity _job;
    private readonly ClusterJobOptions _options;
    private readonly Lease? _ownLease;
    private readonly IJobEffects _effects;
    private readonly ILogger _logger;
    private readonly MemberChoice _choice;
    private readonly RunHistory _history;
    private readonly ScheduledRuns? _schedule;
    private readonly BlackoutGuard _blackout = new();
    private Election? _election;

    // The lease while it decides the turn; otherwise null.
    private Lease? _lease;
    private int _candidates;

    // Null while it is not the turn of this member. Younger members that come and go do not move it.
    private TimeSpan? _settledAt;
    private DateTimeOffset? _expectedBy;

    // It is read once in each step, because the last run and the latest run must come from one report.
    private JobProgress? _progress;

    // The number of this member's turn; null while it has none.
    private long? _number;
    private Phase _phase;

    // Why the job does not run here, as it was said last.
    private string? _reason;
    private bool _isStuck;
    private bool _isStopping;
    private bool _hasNamesake;

    /// <param name="job">The job.</param>
    /// <param name="options">Its options.</param>
    /// <param name="saved">What its last-run file has.</param>
    /// <param name="lease">Its lease; null if the oldest member runs it.</param>
    /// <param name="effects">The world.</param>
    /// <param name="logger">The log.</param>
    public JobTurns(
        JobIdentity job,
        ClusterJobOptions options,
        (RunMark? Run, ScheduleMark? Schedule) saved,
        Lease? lease,
        IJobEffects effects,
        ILogger logger
    )
    {
        _job = job;
        _options = options;
        _ownLease = lease;
        _lease = lease;
        _effects = effects;
        _logger = logger;
        _choice = new MemberChoice(options.Filter);
        _history = new RunHistory(effects);
        _schedule = options.Schedule is null
            ? null
            : new ScheduledRuns(job.Name, options, saved.Run, saved.Schedule, _history, effects, logger);
        lease?.AddJob();

        if (options.Schedule?.Doubt is { } doubt)
        {
            JobLog.Doubtful(logger, job.Name, doubt);
        }
    }

    private enum Phase
    {
        Waiting,
        InTurn,
        Running,
        Cancelled,
        Done,
    }

    /// <summary>Whether it is the turn of this member.</summary>
    public bool HasTurn => _number is not null;

    /// <summary>Whether the lease decides the turn.</summary>
    public bool UsesLease => _lease is not null;

    /// <summary>The name of the job in the keys of its states.</summary>
    public string KeyName => _hasNamesake ? _job.OwnKeyName : JobIdentity.KeyNameOf(_job.Name);

    // Waits are this short, as the clock may be set, the process paused, or a later run become known.
    private TimeSpan Glance =>
        TimeSpan.FromSeconds(Math.Clamp(_options.SettleTime.TotalSeconds / 2, 0.5, 30));

    /// <summary>
    /// To be called after each event of the member, each change of the lease, the end of a run, and when the wait that it returns is over.
    /// </summary>
    public TimeSpan? Step(JobView view)
    {
        var (_, snapshot, hints, _, _, elapsed, now) = view;
        var canElect = !_isStopping && TryFollowElection(view);
        var isAlone = _lease is null && HasLostOlderBySilence(snapshot);
        var areOthersGone = hints.Any(hint => hint.Kind == SwimHintKind.OthersGone);

        if (_blackout.Update(isAlone, areOthersGone, elapsed))
        {
            // After a blackout the members come back one by one, and the oldest may be the last.
            _settledAt = null;
        }

        var number = canElect ? Follow(view) : null;

        if (number != _number)
        {
            LoseTurn();
            _number = number;
            LogIfNotOldest();
        }
        else if (_lease is null && now > _expectedBy && _phase is Phase.Waiting or Phase.InTurn)
        {
            // While this process was paused another member may have taken over, and it takes a sync to learn that.
            (_phase, _settledAt) = (Phase.Waiting, null);
        }

        // After a run was cancelled, as the disk may be slow.
        _history.Read(snapshot, KeyName);
        _progress = _lease?.Progress;
        _schedule?.Remember(view, KeyName, _progress?.Mark);
        var wait = HasTurn ? (_yieldsAt - elapsed) ?? TakeTurn(view) : null;
        RefuseRequestsIfIdle();

        // No event tells that a member can reach its seeds after all.
        wait = (_schedule is null && view.Misconfiguration is null) || wait < Glance ? wait : Glance;
        _expectedBy = now + wait + Glance;
        return new[] { wait, WatchRun(view), _history.Write(KeyName, elapsed, _isStopping) }.Min();
    }

    /// <summary>No run begins any more. One more step, after the last run has ended, tells the others of it.</summary>
    public void Stop()
    {
        if (!_isStopping)
        {
            (_isStopping, _reason) = (true, "this member stops");
            Array.ForEach(OwnHints, kind => _effects.Hint(kind, null));
            LoseTurn();
            _lease?.RemoveJob();
        }
    }

    /// <summary>Cancels the run, if there is one. The next step finds out whether it is this member's turn again.</summary>
    public void LoseTurn()
    {
        if (_phase == Phase.Running)
        {
            _effects.Cancel();
        }

        WithdrawAnnouncement();
        _phase = _phase is Phase.Running or Phase.Cancelled ? Phase.Cancelled : Phase.Waiting;
        _settledAt = null;
        _number = null;
        _ownFailures = 0;
        _schedule?.ForgetFailures();
        _effects.Hint(SwimHintKind.JobFails, null);
    }

    /// <summary>R22.10: returns false if the job cannot run here, or a run under the former kind of election has yet to end.</summary>
    private bool TryFollowElection(JobView view)
    {
        var election = Election.Of(_job, _ownLease is not null, view);
        var lease = election is Election.ByLease ? _ownLease : null;

        if (lease != _lease)
        {
            _reason = "this member changes how it is elected";
            LoseTurn();

            if (_run is not null)
            {
                return false;
            }

            _lease?.RemoveJob();
            _lease = lease;
            _lease?.AddJob();
        }

        if (
            election is Election.ByAge { Obstacle: { } why }
            && _election is not Election.ByAge
            && !_options.RunOnEachSide
        )
        {
            JobLog.HasNoLease(_logger, _job.Name, why);
        }
        else if (election is Election.None { Obstacle: var obstacle })
        {
            var reason = $"this member cannot tell the others that it has the job. {obstacle.TrimEnd('.')}";
            Explain(reason, isStuck: true, isLogged: true);
        }

        _election = election;
        return election is not Election.None;
    }

    /// <summary>Begins a run if it is time. Otherwise returns how long until it may be.</summary>
    private TimeSpan? TakeTurn(JobView view)
    {
        if (_phase is Phase.Running or Phase.Cancelled)
        {
            return null;
        }

        // A lease is proof enough that no other member runs the job, so only a failed run is followed by a wait.
        var settles = _lease is null || _ownFailures > 0;
        _settledAt ??= settles ? view.Elapsed + _options.SettleTime : _othersEndAt;

        if (_requests.Count > 0 && _announced is null && !_blackout.Blocks && view.Elapsed >= _othersEndAt)
        {
            BeginRequestedRun(view);
            return null;
        }

        if (_phase == Phase.Done)
        {
            return null;
        }

        if (_phase == Phase.Waiting && view.Elapsed < _settledAt)
        {
            return _settledAt - view.Elapsed;
        }

        // No event tells that the hints have changed.
        if (_phase == Phase.Waiting && _blackout.Blocks)
        {
            return Glance;
        }

        return BeginIfDue(view);
    }

    /// <summary>The number of this member's turn, or null if it has none. Says why the job does not run here, once for each reason.</summary>
    private long? Follow(JobView view)
    {
        var snapshot = view.Snapshot;
        var candidates = Array.ConvertAll(_choice.From(snapshot), member => member.Identity);
        _candidates = candidates.Length;
        NoteNamesakes(candidates, snapshot);
        var oldest = OldestThatCounts(candidates, view);
        var lease = _lease?.Status;

        var isMember = snapshot.ConnectionState != ConnectionState.Defunct;
        var lacksMembers = isMember && !view.IsJoining && candidates.Length < _options.MinimumMembers;
        var isOurs = oldest == snapshot.Identity;
        var reason = candidates.Length switch
        {
            _ when !isMember => "this member has left the cluster, or was declared down",
            _ when view.Misconfiguration is { } why => $"it may be running at the seeds. {why.TrimEnd('.')}",
            _ when view.IsJoining => "this member has not joined the cluster yet",
            0 => "its Filter chooses no member. Give a member the name or the tags that it asks for",
            var count when lacksMembers =>
                $"it needs {_options.MinimumMembers} members, and this one sees {count}. Start more, or lower its MinimumMembers",
            _ when _blackout.Blocks && _phase == Phase.Waiting =>
                $"all other members fell silent at once, and an older one may still run it. It begins here within {BlackoutGuard.Wait.TotalSeconds} s, unless they come back",
            _ when !isOurs =>
                $"it is the turn of the oldest member, {new KnownNames(snapshot).Describe(oldest)}",
            _ => lease?.Reason
                ?? $"it begins here once this member has been the oldest for {_options.SettleTime.TotalSeconds} s (SettleTime)",
        };

        var mayRun = isOurs && isMember && !lacksMembers && !view.IsJoining && view.Misconfiguration is null;
        var isStuck = lacksMembers || view.Misconfiguration is not null || (mayRun && lease?.IsStuck == true);
        Explain(reason, isStuck, isLogged: !mayRun || lease?.Number is null);

        return !mayRun ? null
            : lease is null ? _number ?? view.Now.ToUnixTimeMilliseconds()
            : lease.Number;
    }

    private void Explain(string reason, bool isStuck, bool isLogged)
    {
        if (reason != _reason || isStuck != _isStuck)
        {
            _effects.Hint(SwimHintKind.JobWaits, isStuck ? $"The job {_job.Name} waits: {reason}." : null);

            if (!isStuck && isLogged)
            {
                JobLog.Waits(_logger, _job.Name, reason);
            }
            else if (isStuck && !_isStuck)
            {
                JobLog.LacksMembers(_logger, _job.Name, reason);
            }
        }

        (_reason, _isStuck) = (reason, isStuck);
    }

    /// <summary>Two services may each have a class of one name. Each job then keeps its own states, or it would take the other's runs for its own.</summary>
    private void NoteNamesakes(NodeIdentity[] candidates, SwimSnapshot<NodeIdentity> snapshot)
    {
        if (
            !_hasNamesake
            && _options.Name is not null
            && candidates.Any(one => _job.HasNamesakeAt(snapshot.GetMetadata(one)))
        )
        {
            _hasNamesake = true;
            JobLog.Doubtful(
                _logger,
                _job.Name,
                "Another member has a different class of this name, so both run. Give each job its own Name, or the same if they are one job"
            );
        }
    }
}
