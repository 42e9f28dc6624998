using Microsoft.Extensions.Logging;

namespace Swim.Partitioning;

/// <summary>All that the turns of a job need of the world.</summary>
internal interface IJobEffects
{
    /// <summary>Begins a run, whose end comes back in <see cref="JobTurns.Ended"/>.</summary>
    void Begin();

    void Cancel();

    /// <summary>Says why the job runs nowhere; null if that is over.</summary>
    void Hint(string? text);

    /// <summary>Tells all members of a run, of this member or of another.</summary>
    void Share(RunMark mark, bool isOwn);

    /// <summary>Keeps a run for the next process.</summary>
    void Save(RunMark mark);
}

/// <summary>Decides when a job runs at this member. The members and the time are arguments: it has no task, file or clock.</summary>
internal sealed class JobTurns(
    string name,
    ClusterJobOptions options,
    RunMark? saved,
    IJobEffects effects,
    ILogger logger
)
{
    private readonly MemberChoice _choice = new(options.Filter);
    private readonly ScheduledRuns? _schedule = options.Schedule is null
        ? null
        : new(name, options, saved, effects, logger);
    private NodeIdentity[] _candidates = [];

    // Null while the wait for the candidates to settle has not begun.
    private TimeSpan? _settledAt;
    private DateTimeOffset? _expectedBy;
    private Phase _phase;

    // Why the job does not run here, as it was said last.
    private string? _reason;
    private bool _lacksMembers;
    private bool _isStopping;

    private enum Phase
    {
        Waiting,
        InTurn,
        Running,
        Cancelled,
        Done,
    }

    // Waits are this short, as the clock may be set, the process paused, or a later run become known.
    private TimeSpan Glance => TimeSpan.FromSeconds(Math.Clamp(options.SettleTime.TotalSeconds / 2, 0.5, 30));

    /// <summary>To be called after each event of the member, after the end of a run, and when the wait that it returns is over.</summary>
    /// <param name="snapshot">What the member knows.</param>
    /// <param name="elapsed">The time by a clock that never jumps.</param>
    /// <param name="now">The time of day.</param>
    public TimeSpan? Step(SwimSnapshot<NodeIdentity> snapshot, TimeSpan elapsed, DateTimeOffset now)
    {
        var isOurTurn = !_isStopping && Follow(snapshot);

        if (!isOurTurn)
        {
            LoseTurn();
        }
        else if (now > _expectedBy && _phase is Phase.Waiting or Phase.InTurn)
        {
            // While this process was paused another member may have taken over, and it takes a sync to learn that.
            (_phase, _settledAt) = (Phase.Waiting, null);
        }

        // After a run was cancelled, as the disk may be slow.
        _schedule?.Remember(snapshot, now);
        var wait = isOurTurn ? TakeTurn(elapsed, now) : null;
        wait = _schedule is null || wait < Glance ? wait : Glance;
        _expectedBy = now + wait + Glance;
        return wait;
    }

    /// <summary>The run returned, or threw this.</summary>
    public void Ended(Exception? fault, DateTimeOffset now)
    {
        var wasCancelled = _phase == Phase.Cancelled;
        (_phase, _settledAt) = (Phase.Waiting, null);

        if (wasCancelled && (fault is OperationCanceledException || (fault is null && _schedule is null)))
        {
            JobLog.Cancelled(
                logger,
                name,
                _schedule is null ? _reason! : "the member that takes it over runs it again"
            );
        }
        else if (_schedule is not null && (fault is null || !wasCancelled))
        {
            _schedule.Ended(fault, now);
            _phase = wasCancelled ? Phase.Waiting : Phase.InTurn;
        }
        else if (fault is not null)
        {
            JobLog.Failed(logger, fault, name);
        }
        else
        {
            JobLog.Done(logger, name);
            _phase = Phase.Done;
        }
    }

    /// <summary>No run begins any more. One more step, after the last run has ended, tells the others of it.</summary>
    public void Stop()
    {
        (_isStopping, _reason) = (true, "this member stops");
        effects.Hint(null);
        LoseTurn();
    }

    private void LoseTurn()
    {
        if (_phase == Phase.Running)
        {
            effects.Cancel();
        }

        _phase = _phase is Phase.Running or Phase.Cancelled ? Phase.Cancelled : Phase.Waiting;
        _schedule?.ForgetFailures();
    }

    /// <summary>Begins a run if it is time. Otherwise returns how long until it may be.</summary>
    private TimeSpan? TakeTurn(TimeSpan elapsed, DateTimeOffset now)
    {
        if (_phase is not (Phase.Waiting or Phase.InTurn))
        {
            return null;
        }

        _settledAt ??= elapsed + options.SettleTime;

        if (_phase == Phase.Waiting && elapsed < _settledAt)
        {
            return _settledAt - elapsed;
        }

        if (_schedule is null)
        {
            JobLog.Begins(logger, name, _candidates.Length);
        }
        else if (_schedule.WaitOrBegin(now) is { } wait)
        {
            _phase = Phase.InTurn;
            return wait;
        }

        _phase = Phase.Running;
        effects.Begin();
        return null;
    }

    /// <summary>Whether it is the turn of this member. Says why the job does not run here, once for each reason.</summary>
    private bool Follow(SwimSnapshot<NodeIdentity> snapshot)
    {
        var candidates = Array.ConvertAll(_choice.From(snapshot), member => member.Identity);
        _settledAt = candidates.SequenceEqual(_candidates) ? _settledAt : null;
        _candidates = candidates;

        // Generations are the times at which processes started, and all members know the same ones, so their clocks need not agree.
        // Of two equal ones the lower endpoint is first.
        var oldest = candidates.DefaultIfEmpty().MinBy(member => member.Generation);
        var isMember = snapshot.ConnectionState != ConnectionState.Defunct;
        var lacksMembers = isMember && candidates.Length < options.MinimumMembers;
        var reason = candidates.Length switch
        {
            _ when !isMember => "this member has left the cluster, or was declared down",
            0 => "its Filter chooses no member. Give a member the name or the tags that it asks for",
            var count when lacksMembers =>
                $"it needs {options.MinimumMembers} members, and this one sees {count}. Start more, or lower its MinimumMembers",
            _ when oldest == snapshot.Identity =>
                $"it begins here once no member came or went for {options.SettleTime.TotalSeconds} s (SettleTime)",
            _ => $"it is the turn of the oldest member, {oldest.EndPoint}",
        };

        if (reason != _reason)
        {
            effects.Hint(lacksMembers ? $"The job {name} waits: {reason}." : null);

            if (!lacksMembers)
            {
                JobLog.Waits(logger, name, reason);
            }
            else if (!_lacksMembers)
            {
                JobLog.LacksMembers(logger, name, reason);
            }
        }

        (_reason, _lacksMembers) = (reason, lacksMembers);
        return oldest == snapshot.Identity && !lacksMembers;
    }
}
