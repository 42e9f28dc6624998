using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The run that is under way at this member. The class watches the run's time limit and schedule, and determines its outcome.</summary>
/// <param name="begun">The record of the run at its start.</param>
/// <param name="beganAt">When the run began, by the monotonic clock.</param>
/// <param name="options">The options of the job.</param>
internal sealed class ActiveRun(
    JobRunRecord begun,
    TimeSpan beganAt,
    ClusterJobOptions options,
    IJobEffects effects,
    ILogger logger
)
{
    /// <summary>How long a run may take to end after a request to cancel it, before it counts as ignoring its token.</summary>
    public static readonly TimeSpan CancelTime = TimeSpan.FromSeconds(5);

    private const int MaxErrorLength = 200;

    // The most callers that wait for a cancelled run to end. Further callers are answered at once.
    private const int MaxCancellers = 1024;

    private readonly List<Action<JobRunRecord>> _cancellers = [];
    private TimeSpan? _cancelRequestedAt;
    private bool _isTimedOut;

    public JobRunRecord Record => begun;

    /// <summary>The job's phase after this run, unless the run is cancelled or fails.</summary>
    public required JobPhase PhaseAfter { get; init; }

    /// <summary>Whether the previous run was overdue.</summary>
    public required bool FollowsOverdue { get; init; }

    /// <summary>For a scheduled run, the report that announced the run.</summary>
    public LatestRun? Planned { get; set; }

    /// <summary>For a requested run, the callers that wait for its end.</summary>
    public List<Action<RunNowReply>>? Requests { get; set; }

    /// <inheritdoc cref="RunEnd.LacksLock"/>
    public bool LacksLock { get; set; }

    public bool IsOverdue { get; private set; }

    /// <summary>Whether a caller has cancelled the run. Unlike with <see cref="JobPhase.Cancelled"/>, the member keeps the job.</summary>
    public bool IsCancelRequested => _cancelRequestedAt is not null;

    /// <summary>Cancels the run for a caller, which gets the run's record when the run ends or when <see cref="CancelTime"/> is over.</summary>
    public void CancelOnRequest(TimeSpan elapsed, Action<JobRunRecord> answered)
    {
        _cancelRequestedAt ??= elapsed;
        effects.Cancel();

        if (_cancellers.Count < MaxCancellers)
        {
            _cancellers.Add(answered);
        }
        else
        {
            answered(Record);
        }
    }

    /// <summary>Answers the waiting callers once the run has ignored its cancellation for too long. Until then, returns the remaining time.</summary>
    public TimeSpan? WatchCancellation(TimeSpan elapsed)
    {
        var wait = _cancellers.Count == 0 ? null : _cancelRequestedAt + CancelTime - elapsed;

        if (wait <= TimeSpan.Zero)
        {
            Warn(
                "its run was cancelled on request, but ignores its CancellationToken. Only a restart of its process can force it to end"
            );
            AnswerCancellers(Record);
            return null;
        }

        return wait;
    }

    public void AnswerCancellers(JobRunRecord record)
    {
        _cancellers.ForEach(answered => answered(record));
        _cancellers.Clear();
    }

    /// <summary>Returns the record of the run that has ended, and the exception if that counts as a failure.</summary>
    public (JobRunRecord Record, Exception? Failure) End(
        Exception? fault,
        bool wasCancelled,
        TimeSpan elapsed
    )
    {
        var isCancelled = wasCancelled || IsCancelRequested;
        var outcome = fault switch
        {
            null => JobOutcome.Succeeded,
            OperationCanceledException when _isTimedOut => JobOutcome.TimedOut,
            OperationCanceledException when isCancelled => JobOutcome.Cancelled,
            _ => JobOutcome.Failed,
        };
        var failure = outcome switch
        {
            JobOutcome.TimedOut => new TimeoutException(
                $"The run took longer than its TimeLimit, {options.TimeLimit}.",
                fault
            ),
            JobOutcome.Failed => fault,
            _ => null,
        };

        var error = effects.HidesErrors ? failure?.GetType().Name : TextOf(failure);
        var record = Record with { Duration = elapsed - beganAt, Outcome = outcome, Error = error };
        return (record, failure);
    }

    /// <summary>Cancels the run at its time limit, and says when it is overdue. Returns how long until either is the case.</summary>
    public TimeSpan? Watch(JobView view)
    {
        var untilLimit = _isTimedOut ? null : beganAt + options.TimeLimit - view.Elapsed;

        // A run may take as long as the gap to the next scheduled time, even if it has begun late. The time of day is not used, because it can jump.
        var untilNext =
            !IsOverdue && Planned is { ScheduledAt: var scheduledAt }
                ? beganAt
                    + (options.Schedule!.NextAfter(scheduledAt, options.TimeZone) - scheduledAt)
                    - view.Elapsed
                : (TimeSpan?)null;

        if (untilLimit <= TimeSpan.Zero)
        {
            _isTimedOut = true;
            effects.Cancel();
            Warn($"its run has reached its TimeLimit, {options.TimeLimit}, and has been cancelled");
        }
        else if (untilNext <= TimeSpan.Zero)
        {
            Warn(
                $"the run that began at {Record.StartedAt:u} has outlasted the next time of its schedule. If it hangs, set a TimeLimit"
            );
        }

        return new[] { untilLimit, untilNext }.Where(wait => wait > TimeSpan.Zero).Min();
    }

    private void Warn(string reason)
    {
        effects.Hint(SwimHintKind.JobOverdue, $"The job {Record.Run.Name} is overdue: {reason}.");

        // A job that is always slower than its schedule is logged once.
        if (!IsOverdue && !FollowsOverdue)
        {
            JobLog.Overdue(logger, Record.Run.Name, reason);
        }

        IsOverdue = true;
    }

    /// <summary>Returns the text of a failure with its innermost exception, because wrappers such as DbUpdateException do not name the cause.</summary>
    public static string? TextOf(Exception? failure)
    {
        var cause = failure?.GetBaseException();

        return failure is null ? null
            : cause == failure || cause is OperationCanceledException ? Describe(failure)
            : $"{Describe(failure)} Caused by {Describe(cause!)}";

        static string Describe(Exception one) =>
            $"{one.GetType().Name}: {PrintableText.Excerpt(one.Message, MaxErrorLength)}";
    }
}
