using Microsoft.Extensions.Logging;

namespace Swim.Partitioning;

/// <summary>
/// When a job with a schedule is due. Its last run is a state of the cluster. Of two states the later write stands, which after a
/// partition or a restart may be the earlier run. So each member keeps the latest that it saw, and says it again.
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

    // A run that begins later than this after its time makes up for it.
    private static readonly TimeSpan UsualDelay = TimeSpan.FromSeconds(5);

    // The first member of a cluster tries its seeds before SettleTime begins.
    private static readonly TimeSpan UsualJoinTime = TimeSpan.FromSeconds(30);

    private readonly SteadyTime _time = new(MaxSkew);
    private readonly SharedLastRun _shared = new(effects);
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

    /// <summary>What every member does in each step, whether it is its turn or not.</summary>
    /// <param name="view">What the member knows.</param>
    /// <param name="keyName">The name of the job in the key of its state.</param>
    /// <param name="reported">The last run as the lease has it, which arrives sooner than the state.</param>
    public void Remember(JobView view, string keyName, string? reported)
    {
        _time.Advance(view.Now, view.Elapsed);
        _shared.Read(view, keyName);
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

    /// <summary>All times that went by before this run are done with it.</summary>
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
    /// Gives up all times until now, by letting the schedule begin anew. That reaches the other members and the last-run file, also those of
    /// earlier releases, and does not count as a success.
    /// </summary>
    public void Skip(TimeSpan elapsed, DateTimeOffset clock)
    {
        _time.Advance(clock, elapsed);
        _skippedUntil = _time.Now;
        ScheduleSince(_time.Now);
    }

    public void ForgetFailures() => (_retryAt, _loggedDue) = (default, default);

    /// <summary>
    /// R22.6: follows the times that the holder has run or skipped. That happens when this member hears of them, so that a handover does not
    /// begin the wait for the next time anew. It happens only once, because this member's clock may be set back by more than an hour later.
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
    /// A successor waits for its own clock to reach a plausible time of the holder. It cannot wait for a later one without pausing the job,
    /// nor ignore it without repeating scheduled times, so the schedule continues from there.
    /// </summary>
    private void Follow(DateTimeOffset? reached)
    {
        if (reached is { } time && !IsPlausible(time, _time.Clock))
        {
            _time.ContinueFrom(time);
        }
    }

    /// <summary>A time whose run has failed is not done, but it was not missed either. All attempts for one time agree.</summary>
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

    /// <summary>If the schedule has replaced another, it applies from the start of this process.</summary>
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
        var shared = _shared.Current;
        _known = new[] { shared, _shared.Other, _known, _reported, saved, own }
            .Where(lastRun => lastRun is not null && IsPlausible(lastRun.Time, now))
            .MaxBy(lastRun => (lastRun!.HasRun, lastRun.Time));

        if (_known is null)
        {
            return;
        }

        effects.Save(saved = _known, history.Schedule ?? savedSchedule);

        // One that the lease has just brought is shared by its own member.
        var isOnItsWay =
            _known == _reported
            && now - _known.Time < UsualSkew
            && !(shared?.Time > _known.Time)
            && !_shared.IsMoving;

        // Only a real run replaces a last run that is too far ahead, because this member's clock may be the wrong one.
        if (
            _known != shared
            && (own is not null || !isOnItsWay)
            && (own is not null || shared is not { HasRun: true } || _known.Time > shared.Time)
        )
        {
            effects.Share(_shared.Key, _known, isOwn: own is not null);
        }
    }

    /// <summary>
    /// A clock that is ahead may have made the next run early. A run beyond that one was timed by a wrong clock, and would hold
    /// the job up until then.
    /// </summary>
    private bool IsPlausible(DateTimeOffset run, DateTimeOffset now) =>
        run <= now + UsualSkew || (run <= now + MaxSkew && run < NextAfter(NextAfter(now)));

    private DateTimeOffset NextAfter(DateTimeOffset time) =>
        options.Schedule!.NextAfter(time, options.TimeZone);

    private static T Min<T>(T left, T right)
        where T : IComparable<T> => left.CompareTo(right) < 0 ? left : right;
}
