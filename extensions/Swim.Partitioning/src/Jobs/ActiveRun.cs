using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The run that is under way at this member. It watches its own time, and judges its own end.</summary>
/// <param name="begun">What all members know of it.</param>
/// <param name="beganAt">When it began, by the clock that never jumps.</param>
/// <param name="options">The options of the job.</param>
/// <param name="effects">The world.</param>
/// <param name="logger">The log.</param>
internal sealed class ActiveRun(
    JobRunRecord begun,
    TimeSpan beganAt,
    ClusterJobOptions options,
    IJobEffects effects,
    ILogger logger
)
{
    private const int MaxErrorLength = 200;

    private bool _isTimedOut;

    public JobRunRecord Record => begun;

    /// <summary>The phase that follows it, unless it is cancelled or fails.</summary>
    public required JobPhase PhaseAfter { get; init; }

    /// <summary>Whether the run before it was overdue too.</summary>
    public required bool FollowsOverdue { get; init; }

    /// <summary>For a scheduled run, what was reported of it.</summary>
    public LatestRun? Planned { get; set; }

    /// <summary>For a run that was asked for, those who wait for its end.</summary>
    public List<Action<RunNowReply>>? Requests { get; set; }

    public bool IsOverdue { get; private set; }

    /// <summary>Returns the record of the run that has returned or thrown, and the exception if that counts as a failure.</summary>
    public (JobRunRecord Record, Exception? Failure) End(
        Exception? fault,
        bool wasCancelled,
        TimeSpan elapsed
    )
    {
        var outcome = fault switch
        {
            null when _isTimedOut && options.Schedule is null => JobOutcome.TimedOut,
            null when wasCancelled && options.Schedule is null => JobOutcome.Cancelled,
            null => JobOutcome.Succeeded,
            OperationCanceledException when _isTimedOut => JobOutcome.TimedOut,
            OperationCanceledException when wasCancelled => JobOutcome.Cancelled,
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

        var record = Record with { Duration = elapsed - beganAt, Outcome = outcome, Error = TextOf(failure) };
        return (record, failure);
    }

    /// <summary>Cancels the run at its time limit, and says when it is overdue. Returns how long until either is the case.</summary>
    public TimeSpan? Watch(JobView view)
    {
        var untilLimit = _isTimedOut ? null : beganAt + options.TimeLimit - view.Elapsed;
        var next =
            IsOverdue || Planned is null
                ? null
                : options.Schedule?.NextAfter(view.Now - (view.Elapsed - beganAt), options.TimeZone);

        // A run that has begun just before the next time may take as long as any other.
        var untilNext =
            next is { } time && Planned is { } planned
                ? Max(time - view.Now, beganAt + (time - planned.ScheduledAt) - view.Elapsed)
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

        static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;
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
}
