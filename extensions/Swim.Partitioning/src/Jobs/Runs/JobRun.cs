using System.Text.Json.Serialization;

namespace Swim.Partitioning;

/// <summary>
/// Describes one run of a cluster job: its scheduled time, attempt number and fencing token. Inject it into
/// an <see cref="IClusterJob"/>, or read <see cref="Current"/>.
/// </summary>
public sealed record JobRun
{
    private static readonly AsyncLocal<JobRun?> Flow = new();

    /// <summary>The run of a job that the calling code is part of, or null outside a job.</summary>
    public static JobRun? Current
    {
        get => Flow.Value;
        internal set => Flow.Value = value;
    }

    /// <summary>The name of the job.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The scheduled time that the run is for, or null for a job without a schedule and for a run that
    /// <see cref="ClusterJob.RunNowAsync"/> triggered.
    /// </summary>
    /// <remarks>
    /// It has the offset of the job's <see cref="ClusterJobOptions.TimeZone"/>, so its date is the local one.
    /// All attempts of a run have the same value, so it can serve as an idempotency key. A run that makes up
    /// for several missed times has the latest one.
    /// </remarks>
    public DateTimeOffset? ScheduledAt { get; init; }

    /// <summary>
    /// The number of the attempt for this scheduled time, starting at 1 and counted across all members.
    /// </summary>
    public int Attempt { get; init; } = 1;

    /// <summary>
    /// The fencing token of the run: a number that increases each time a member takes the job over.
    /// </summary>
    /// <remarks>
    /// A store that rejects writes with a lower number than it has seen is safe from a member that was
    /// paused. For a job without a lease, the number is the time in milliseconds at which this member took
    /// the job over.
    /// </remarks>
    public long HolderNumber { get; init; }

    /// <summary>
    /// Whether the run makes up for scheduled times that passed without any attempt. That includes its own
    /// time, if its first attempt begins more than five seconds late. A retry has the value of the first attempt.
    /// </summary>
    public bool IsCatchUp { get; init; }

    /// <summary>Whether the run was triggered by <see cref="ClusterJob.RunNowAsync"/>.</summary>
    public bool IsRequested { get; init; }
}

/// <summary>The result of one run of a cluster job.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<JobOutcome>))]
public enum JobOutcome
{
    /// <summary>The run is still in progress.</summary>
    Running,

    /// <summary>The run completed without an exception.</summary>
    Succeeded,

    /// <summary>The run threw an exception, could not acquire its external lock, or lost that lock.</summary>
    Failed,

    /// <summary>The run was cancelled because it reached <see cref="ClusterJobOptions.TimeLimit"/>.</summary>
    TimedOut,

    /// <summary>The run was cancelled because its member stopped or lost the lease, or by <see cref="ClusterJob.CancelRunAsync"/>.</summary>
    Cancelled,

    /// <summary>
    /// The result is unknown, because the member that ran the job crashed or is unreachable.
    /// </summary>
    Unknown,
}

/// <summary>
/// An entry in the history of a cluster job: where and when a run took place, and how it ended.
/// </summary>
/// <param name="Run">The description of the run, with its scheduled time and attempt number.</param>
/// <param name="Member">The member that ran the job.</param>
/// <param name="MemberName">The name of the member that ran the job, if it has one.</param>
/// <param name="StartedAt">The start time of the run, by the clock of the member that ran it.</param>
/// <param name="Duration">The duration of the run, or null if its end is not known.</param>
/// <param name="Outcome">The result of the run.</param>
/// <param name="Error">For a run that has failed, the type of its exception and the message on one line, and the same of the innermost exception. A message is cut to 200 characters, and then ends with an ellipsis.</param>
public sealed record JobRunRecord(
    JobRun Run,
    [property: JsonConverter(typeof(NodeIdentityJsonConverter))] NodeIdentity Member,
    string? MemberName,
    DateTimeOffset StartedAt,
    TimeSpan? Duration,
    JobOutcome Outcome,
    string? Error
);
