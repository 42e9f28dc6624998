using Microsoft.Extensions.Logging;

namespace Swim.Partitioning;

/// <summary>
/// Decides when a job with a schedule is due. The job's last run is a shared state, in which the later write wins. After a partition or a restart, that write
/// may carry an earlier run. So each member remembers the latest run that it has seen, and writes that run again.
/// </summary>
internal sealed class ScheduledRuns(
    string name,
    ClusterJobOptions options,
    RunMark? saved,
    AppliedSchedule? savedSchedule,
    RunHistory history,
    IJobEffects effects,
    ILogger logger
)
{
    private static readonly TimeSpan MaxRetryWait = TimeSpan.FromHours(1);

    private static readonly TimeSpan UsualSkew = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxSkew = TimeSpan.FromHours(1);

    // A run that begins more than this long after its scheduled time counts as a catch-up run.
    private static readonly TimeSpan UsualDelay = TimeSpan.FromSeconds(5);

    // The time allowed for the first member of a cluster to try its seeds, before SettleTime begins.
    private static readonly TimeSpan UsualJoinTime = TimeSpan.FromSeconds(30);

    private readonly SteadyTime _time = new(MaxSkew);

    // Where the last run is read from in this step.
    private (SwimSnapshot<NodeIdentity> Snapshot, string KeyName) _state;
    private RunMark? _known;
    private RunMark? _reported;

    // The run of this member that ended since the last step.
    private RunMark? _ended;
    private DateTimeOffset? _startedAt;
    private DateTimeOffset _loggedDue;
    private DateTimeOffset _retryAt;
    private DateTimeOffset? _skippedUntil;
    private DateTimeOffset? _skippedByHolder;

    /// <summary>The last run that is known to have succeeded.</summary>
    public RunMark? Known => _ended ?? _known;

    /// <summary>Whether the job has never run, and its cluster is so new that a late run has only waited for the first election.</summary>
    public bool IsNew =>
        Known is { HasRun: false } start && _time.Now - start.Time < options.SettleTime + UsualJoinTime;

    /// <summary>
    /// Updates the known last run from the shared state and the lease. Every member calls this in each step, whether it holds the job or not.
    /// </summary>
    /// <param name="view">What the member knows.</param>
    /// <param name="keyName">The name of the job in the key of its state.</param>
    /// <param name="reported">The last run as the lease has it, which arrives sooner than the state.</param>
    public void Remember(JobView view, string keyName, string? reported)
    {
        _time.Advance(view.Now, view.Elapsed);
        _state = (view.Snapshot, keyName);
        _startedAt ??= _time.Now;
        FollowHolder(RunMark.Parse(reported));
        Merge(_ended, _time.Now);
        _ended = null;
    }

    /// <summary>Returns the run that is due now, or else how long until one is.</summary>
    /// <param name="self">This member.</param>
    /// <param name="latest">The latest run at any member.</param>
    /// <param name="isInDoubt">Whether that run may have succeeded at a member that is silent.</param>
    public (LatestRun? Run, TimeSpan Wait) Plan(NodeIdentity self, LatestRun? latest, bool isInDoubt)
    {
        var doubtful = isInDoubt ? latest?.PlannedAt : null;
        Follow(doubtful);
        var now = _time.Now;
        var since = ScheduleSince(now);

        if (_known is null)
        {
            Merge(new RunMark(Min(_startedAt ?? now, now), HasRun: false), now);
        }

        DateTimeOffset?[] done = [_known!.Time, since, doubtful];
        var next = NextAfter(done.Where(time => time is { } at && IsPlausible(at, now)).Max() ?? _known.Time);

        // A retry may have been planned by a clock that was ahead.
        _retryAt = Min(_retryAt, NextAfter(now));
        var due = next > _retryAt ? next : _retryAt;

        if (due > now)
        {
            if (due != _loggedDue)
            {
                JobLog.Due(logger, name, _loggedDue = due);
            }

            return (null, _time.Until(due));
        }

        var scheduledAt = options.Schedule!.LatestFrom(next, now, options.TimeZone);
        var earlier = latest?.ScheduledAt == scheduledAt ? latest : null;
        var isCatchUp = IsCatchUp(scheduledAt, next, latest);
        return (
            new LatestRun(self, scheduledAt, now, (earlier?.Attempt ?? 0) + 1, isCatchUp, IsOpen: true),
            default
        );
    }

    /// <summary>Records a successful run, which also covers all scheduled times before the run was planned.</summary>
    public void Succeeded(LatestRun run)
    {
        _ended = new RunMark(run.PlannedAt, HasRun: true);
        ForgetFailures();
    }

    /// <summary>Plans the retry, and returns how long until it is due.</summary>
    /// <param name="fault">What the run has thrown.</param>
    /// <param name="failures">The runs in a row that have failed, also at other members.</param>
    /// <param name="elapsed">The time by a clock that never jumps.</param>
    /// <param name="clock">The time of day.</param>
    public TimeSpan Failed(Exception fault, int failures, TimeSpan elapsed, DateTimeOffset clock)
    {
        _time.Advance(clock, elapsed);
        var now = _time.Now;
        var doubled = options.SettleTime * Math.Pow(2, Math.Min(failures - 1, 20));
        var wait = failures == 1 ? options.SettleTime : Min(doubled, MaxRetryWait);
        _loggedDue = _retryAt = _skippedUntil >= now ? NextAfter(now) : Min(now + wait, NextAfter(now));
        JobLog.RunFailed(logger, fault, name, _retryAt);
        return _retryAt - now;
    }

    /// <summary>
    /// Skips all scheduled times until now, by letting the schedule apply anew from now. The skip reaches the last-run file and the other members, and
    /// does not count as a success.
    /// </summary>
    public void Skip(TimeSpan elapsed, DateTimeOffset clock)
    {
        _time.Advance(clock, elapsed);
        _skippedUntil = _time.Now;
        ScheduleSince(_time.Now);
    }

    public void ForgetFailures() => (_retryAt, _loggedDue) = (default, default);

    /// <summary>
    /// R22.6: advances the schedule's time to the times that the holder has run or skipped. This happens as soon as this member hears of them, so that a
    /// handover does not restart the wait for the next time. Each time is followed only once, because this member's clock may later be set back by more than an
    /// hour.
    /// </summary>
    private void FollowHolder(RunMark? reported)
    {
        var skippedUntil = reported is null ? null : history.Schedule?.Since;

        if (reported is { HasRun: true } && reported != _reported)
        {
            Follow(reported.Time);
        }

        if (skippedUntil != _skippedByHolder)
        {
            Follow(skippedUntil);
        }

        _reported = reported;
        _skippedByHolder = skippedUntil;
    }

    /// <summary>
    /// Continues the schedule from a time that the holder has reached, if that time is implausibly far ahead of this member's clock. Waiting for such a time
    /// would pause the job, and ignoring it would repeat scheduled times.
    /// </summary>
    private void Follow(DateTimeOffset? reached)
    {
        if (reached is { } time && !IsPlausible(time, _time.Clock))
        {
            _time.ContinueFrom(time);
        }
    }

    /// <summary>
    /// Whether a run makes up for missed times. A time whose run has failed was not missed, and all attempts for one time get the same answer.
    /// </summary>
    private bool IsCatchUp(DateTimeOffset scheduledAt, DateTimeOffset firstUndone, LatestRun? latest)
    {
        var isLate = _time.Now - scheduledAt > UsualDelay;

        // A run that was announced and then withdrawn has no attempt.
        if (latest?.ScheduledAt == scheduledAt)
        {
            return latest.IsCatchUp || (latest.Attempt == 0 && isLate);
        }

        var wasTried = latest is { Attempt: > 0 } && latest.ScheduledAt >= firstUndone;
        return isLate || (wasTried ? NextAfter(latest!.ScheduledAt) : firstUndone) < scheduledAt;
    }

    /// <summary>
    /// Publishes this member's schedule, and returns since when it applies. A schedule that has replaced another applies from the start of this process.
    /// </summary>
    private DateTimeOffset? ScheduleSince(DateTimeOffset now)
    {
        var text = $"{options.Schedule} {options.TimeZone.Id}";
        var known = history.Schedule ?? savedSchedule;
        var own =
            known?.Text == text
                ? known
                : new AppliedSchedule(text, known is null ? null : Min(_startedAt ?? now, now));

        // The write of another member may have replaced the one with the skipped times.
        own = _skippedUntil is null || own.Since >= _skippedUntil ? own : own with { Since = _skippedUntil };
        history.Set(own);
        return own.Since;
    }

    /// <summary>Brings the cluster and the file up to the latest run that either has, or to <paramref name="own"/>.</summary>
    private void Merge(RunMark? own, DateTimeOffset now)
    {
        var (snapshot, keyName) = _state;
        var shared = RunMark.In(snapshot, keyName);
        _known = new[] { shared, _known, _reported, saved, own }
            .Where(lastRun => lastRun is not null && IsPlausible(lastRun.Time, now))
            .MaxBy(lastRun => (lastRun!.HasRun, lastRun.Time));

        if (_known is null)
        {
            return;
        }

        effects.Save(saved = _known, history.Schedule ?? savedSchedule);

        // A last run that the lease has just reported is not written here, because the member that ran it writes it.
        var isOnItsWay =
            _known == _reported && now - _known.Time < UsualSkew && !(shared?.Time > _known.Time);

        // Only a real run replaces a last run that is too far ahead, because this member's clock may be the wrong one.
        if (
            _known != shared
            && (own is not null || !isOnItsWay)
            && (own is not null || shared is not { HasRun: true } || _known.Time > shared.Time)
        )
        {
            effects.Share(RunMark.KeyOf(keyName), _known, isOwn: own is not null);
        }
    }

    /// <summary>
    /// Whether the time of a last run is believable. A clock that is ahead may have made the next run early. A run beyond the next one was timed by a wrong
    /// clock, and would delay the job until that time.
    /// </summary>
    private bool IsPlausible(DateTimeOffset run, DateTimeOffset now) =>
        run <= now + UsualSkew || (run <= now + MaxSkew && run < NextAfter(NextAfter(now)));

    private DateTimeOffset NextAfter(DateTimeOffset time) =>
        options.Schedule!.NextAfter(time, options.TimeZone);

    private static T Min<T>(T left, T right)
        where T : IComparable<T> => left.CompareTo(right) < 0 ? left : right;
}
