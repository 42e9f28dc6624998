using Swim.Host;

namespace Swim.Partitioning;

/// <content>Begins runs, watches them, and deals with their ends.</content>
internal sealed partial class JobTurns
{
    private const int MaxErrorLength = 200;

    // Further requests are refused, because one run answers all that wait.
    private const int MaxRequests = 1024;

    private static readonly SwimHintKind[] OwnHints =
    [
        SwimHintKind.JobWaits,
        SwimHintKind.JobFails,
        SwimHintKind.JobOverdue,
    ];

    private readonly List<Action<RunNowReply>> _requests = [];
    private ActiveRun? _run;

    // The scheduled run that begins as soon as a quorum knows of it (R22.6), and the number under which it was reported.
    private (LatestRun Run, long Number)? _announced;

    // Without a lease, no other member reports the latest run.
    private LatestRun? _ownLatest;
    private int _ownFailures;
    private bool _wasOverdue;

    /// <summary>The runs in a row that have failed, at any member that this one knows of.</summary>
    private int Failures => Math.Max(_ownFailures, _lease?.Progress?.Failures ?? 0);

    /// <summary>Returns why this member cannot run the job now, or null if it can. If no member has its turn yet, that is hurried.</summary>
    public string? WhyNotRunNow()
    {
        _lease?.Hurry();

        return !HasTurn ? _reason ?? "this member has not started"
            : _schedule is null && _run is { Requests: null } ? "it has no schedule, and is running"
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

    /// <summary>The run returned, or threw this.</summary>
    public void Ended(Exception? fault, TimeSpan elapsed, DateTimeOffset now)
    {
        var run = _run!;
        var wasCancelled = _phase == Phase.Cancelled;
        var outcome = fault switch
        {
            null when run.IsTimedOut && _schedule is null => JobOutcome.TimedOut,
            null when wasCancelled && _schedule is null => JobOutcome.Cancelled,
            null => JobOutcome.Succeeded,
            OperationCanceledException when run.IsTimedOut => JobOutcome.TimedOut,
            OperationCanceledException when wasCancelled => JobOutcome.Cancelled,
            _ => JobOutcome.Failed,
        };
        var failure = outcome switch
        {
            JobOutcome.TimedOut => new TimeoutException(
                $"The run took longer than its TimeLimit, {_options.TimeLimit}.",
                fault
            ),
            JobOutcome.Failed => fault,
            _ => null,
        };

        var record = run.Record with
        {
            Duration = elapsed - run.BeganAt,
            Outcome = outcome,
            Error = TextOf(failure),
        };
        _run = null;
        _wasOverdue = run.IsOverdue;
        _history.Add(record);
        _effects.Count(record);
        _effects.Hint(SwimHintKind.JobOverdue, null);
        Conclude(run, record, failure, wasCancelled, elapsed, now);
        run.Requests?.ForEach(ended => ended(new RunNowReply(null, record)));
        _lease?.EndRun();
    }

    /// <summary>The innermost exception is added, because wrappers such as DbUpdateException do not name the cause.</summary>
    private static string? TextOf(Exception? failure)
    {
        var cause = failure?.GetBaseException();

        return failure is null ? null
            : cause == failure || cause is OperationCanceledException ? Describe(failure)
            : $"{Describe(failure)} Caused by {Describe(cause!)}";

        static string Describe(Exception one) =>
            $"{one.GetType().Name}: {one.Message[..Math.Min(one.Message.Length, MaxErrorLength)]}";
    }

    /// <summary>Logs the end of a run, and decides what follows it.</summary>
    private void Conclude(
        ActiveRun run,
        JobRunRecord record,
        Exception? failure,
        bool wasCancelled,
        TimeSpan elapsed,
        DateTimeOffset now
    )
    {
        var failures =
            failure is not null ? Failures + 1
            : record.Outcome == JobOutcome.Succeeded ? 0
            : Failures;
        _phase = wasCancelled ? Phase.Waiting : run.PhaseAfter;

        if (record.Outcome == JobOutcome.Cancelled)
        {
            LogCancellation(run.Planned is null ? _reason! : "the member that takes it over runs it again");
        }
        else if (failure is null)
        {
            JobLog.Done(_logger, _job.Name, record.Duration!.Value.TotalSeconds);
            _ownFailures = 0;
            _effects.Hint(SwimHintKind.JobFails, null);
        }
        else if (run.Requests is not null)
        {
            JobLog.RequestedRunFailed(_logger, failure, _job.Name);
        }
        else
        {
            Fail(record, failure, failures, wasCancelled, elapsed, now);
        }

        if (run.Planned is { } planned)
        {
            if (record.Outcome == JobOutcome.Succeeded)
            {
                _schedule!.Succeeded(planned);
            }

            Report(planned with { IsOpen = false }, record.Run.HolderNumber, failures);
        }
    }

    private void Fail(
        JobRunRecord record,
        Exception failure,
        int failures,
        bool wasCancelled,
        TimeSpan elapsed,
        DateTimeOffset now
    )
    {
        if (_schedule is null || wasCancelled)
        {
            JobLog.Failed(_logger, failure, _job.Name);
            (_phase, _settledAt) = (Phase.Waiting, null);
        }
        else
        {
            _schedule.Failed(failure, failures, elapsed, now);
        }

        if (wasCancelled)
        {
            return;
        }

        _ownFailures++;
        _effects.Hint(
            SwimHintKind.JobFails,
            $"The last run of the job {_job.Name} has failed here. {record.Error}"
        );

        if (_ownFailures >= _options.HandOverAfterFailures && _lease?.TryHandOver() == true)
        {
            JobLog.HandsOver(_logger, _job.Name, _ownFailures);
        }
    }

    private void Report(LatestRun run, long number, int failures)
    {
        _ownLatest = run;
        _lease?.Report(number, _schedule!.Known?.ToString(), run, failures);
    }

    private void WithdrawAnnouncement()
    {
        if (_announced is var (run, number))
        {
            _announced = null;
            Report(run with { IsOpen = false, Attempt = run.Attempt - 1 }, number, Failures);
        }
    }

    private TimeSpan? BeginIfDue(JobView view)
    {
        if (_schedule is null)
        {
            if (
                TryBegin(view, new JobRun { Name = _job.Name, Attempt = _ownFailures + 1 }, Phase.Done)
                is not null
            )
            {
                LogBegin(_run!.Record.Run);
                _effects.Begin(_run.Record.Run);
            }

            return null;
        }

        _phase = Phase.InTurn;

        if (_announced is null)
        {
            var self = view.Snapshot.Identity;
            var latest = _progress?.Run ?? _ownLatest;
            var isInDoubt =
                latest is { IsOpen: true } && latest.Member != self && !_lease!.IsWrittenOff(latest.Member);
            LogDoubt(isInDoubt ? latest : null, view);
            var (due, wait) = _schedule.Plan(self, latest, isInDoubt);

            if (due is null)
            {
                return wait;
            }

            _announced = (due, _number!.Value);
            Report(due, _number.Value, Failures);
        }

        BeginIfReported(view, _announced.Value.Run);
        return null;
    }

    private void BeginIfReported(JobView view, LatestRun planned)
    {
        var occasion = new JobRun
        {
            Name = _job.Name,
            ScheduledAt = planned.ScheduledAt,
            Attempt = planned.Attempt,
            IsCatchUp = planned.IsCatchUp,
        };

        if (_lease?.IsReported != false && TryBegin(view, occasion, Phase.InTurn) is { } run)
        {
            _announced = null;
            run.Planned = planned;
            LogBegin(run.Record.Run);
            _effects.Begin(run.Record.Run);
        }
    }

    /// <summary>For a job without a schedule it is the run of this turn. Otherwise the schedule continues as if it had not been.</summary>
    private void BeginRequestedRun(JobView view)
    {
        var after = _schedule is null ? Phase.Done : _phase;

        if (TryBegin(view, new JobRun { Name = _job.Name, IsRequested = true }, after) is { } run)
        {
            run.Requests = [.. _requests];
            _requests.Clear();
            LogBegin(run.Record.Run);
            _effects.Begin(run.Record.Run);
        }
    }

    /// <summary>Returns null if the lease has just ended.</summary>
    private ActiveRun? TryBegin(JobView view, JobRun occasion, Phase after)
    {
        if (_lease?.TryBeginRun(_number!.Value) == false)
        {
            return null;
        }

        var self = view.Snapshot.Identity;
        var record = new JobRunRecord(
            occasion with
            {
                HolderNumber = _number!.Value,
            },
            self,
            view.Snapshot.GetMetadata(self).Name,
            view.Now,
            Duration: null,
            JobOutcome.Running,
            Error: null
        );
        _phase = Phase.Running;
        _history.Add(record);
        _run = new ActiveRun(record, view.Elapsed, after);
        return _run;
    }

    private void RefuseRequestsIfIdle()
    {
        if (!HasTurn && _requests.Count > 0)
        {
            _requests.ForEach(ended => ended(new RunNowReply(_reason, null)));
            _requests.Clear();
        }
    }

    /// <summary>Cancels a run at its time limit, and says when it is overdue. Returns how long until either is the case.</summary>
    private TimeSpan? WatchRun(JobView view)
    {
        if (_run is not { } run || _phase != Phase.Running)
        {
            return null;
        }

        var untilLimit = run.IsTimedOut ? null : run.BeganAt + _options.TimeLimit - view.Elapsed;
        var next =
            run.IsOverdue || run.Planned is null
                ? null
                : _options.Schedule?.NextAfter(view.Now - (view.Elapsed - run.BeganAt), _options.TimeZone);

        // A run that has begun just before the next time may take as long as any other.
        var untilNext =
            next is { } time && run.Planned is { } planned
                ? Max(time - view.Now, run.BeganAt + (time - planned.ScheduledAt) - view.Elapsed)
                : (TimeSpan?)null;

        if (untilLimit <= TimeSpan.Zero)
        {
            run.IsTimedOut = true;
            _effects.Cancel();
            Warn(run, $"its run has reached its TimeLimit, {_options.TimeLimit}, and has been cancelled");
        }
        else if (untilNext <= TimeSpan.Zero)
        {
            Warn(
                run,
                $"the run that began at {run.Record.StartedAt:u} has outlasted the next time of its schedule. If it hangs, set a TimeLimit"
            );
        }

        return new[] { untilLimit, untilNext }.Where(wait => wait > TimeSpan.Zero).Min();

        static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;
    }

    private void Warn(ActiveRun run, string reason)
    {
        _effects.Hint(SwimHintKind.JobOverdue, $"The job {_job.Name} is overdue: {reason}.");

        // A job that is always slower than its schedule is logged once.
        if (!run.IsOverdue && !_wasOverdue)
        {
            JobLog.Overdue(_logger, _job.Name, reason);
        }

        run.IsOverdue = true;
    }

    /// <summary>The run that is under way at this member.</summary>
    /// <param name="Record">What all members know of it.</param>
    /// <param name="BeganAt">When it began, by the clock that never jumps.</param>
    /// <param name="PhaseAfter">The phase that follows it, unless it is cancelled or fails.</param>
    private sealed record ActiveRun(JobRunRecord Record, TimeSpan BeganAt, Phase PhaseAfter)
    {
        /// <summary>For a scheduled run, what was reported of it.</summary>
        public LatestRun? Planned { get; set; }

        /// <summary>For a run that was asked for, those who wait for its end.</summary>
        public List<Action<RunNowReply>>? Requests { get; set; }

        public bool IsTimedOut { get; set; }
        public bool IsOverdue { get; set; }
    }
}
