using System.Text.Json.Serialization;

namespace Swim.Partitioning;

/// <summary>Says what a run of a job is for. Inject it into an <see cref="IClusterJob"/>, or read <see cref="Current"/>.</summary>
public sealed record JobRun
{
    private static readonly AsyncLocal<JobRun?> Flow = new();

    /// <summary>The run to which the calling code belongs; null outside of a job.</summary>
    public static JobRun? Current
    {
        get => Flow.Value;
        internal set => Flow.Value = value;
    }

    /// <summary>The name of the job.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The time of the schedule for which it runs, which is the latest if it makes up for several. All attempts have the same, so it can be the
    /// key that makes the work idempotent. It is null for a job without a schedule, and for a run that was asked for.
    /// </summary>
    public DateTimeOffset? ScheduledAt { get; init; }

    /// <summary>Counts the attempts for this time, from 1, at whichever member they ran.</summary>
    public int Attempt { get; init; } = 1;

    /// <summary>
    /// A number that grows with each member that takes the job over. A store that refuses writes with a lower number than it has seen is safe
    /// from a member that was paused. Without a lease it is the time of day, in milliseconds, at which this member's turn began.
    /// </summary>
    public long HolderNumber { get; init; }

    /// <summary>Whether it makes up for one or more times of the schedule that went by without a successful run.</summary>
    public bool IsCatchUp { get; init; }

    /// <summary>Whether <see cref="ClusterJob.RunNowAsync"/> has asked for it.</summary>
    public bool IsRequested { get; init; }
}

/// <summary>How a run of a job has ended.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<JobOutcome>))]
public enum JobOutcome
{
    /// <summary>It has not ended yet.</summary>
    Running,

    /// <summary>It has returned.</summary>
    Succeeded,

    /// <summary>It has thrown an exception, or has not got or has lost its lock.</summary>
    Failed,

    /// <summary>It was cancelled at <see cref="ClusterJobOptions.TimeLimit"/>.</summary>
    TimedOut,

    /// <summary>It was cancelled because its member stopped or lost the lease.</summary>
    Cancelled,

    /// <summary>Its member has crashed or is cut off, and has not said how it ended.</summary>
    Unknown,
}

/// <summary>A recent run of a job, at any member.</summary>
/// <param name="Run">What it was for.</param>
/// <param name="Member">The member at which it ran.</param>
/// <param name="MemberName">The name of that member, if it has one.</param>
/// <param name="StartedAt">When it began, by the clock of that member.</param>
/// <param name="Duration">How long it took; null if its end is not known.</param>
/// <param name="Outcome">How it has ended.</param>
/// <param name="Error">For a run that has failed, the type of its exception and the first 200 characters of the message.</param>
public sealed record JobRunRecord(
    JobRun Run,
    [property: JsonConverter(typeof(NodeIdentityJsonConverter))] NodeIdentity Member,
    string? MemberName,
    DateTimeOffset StartedAt,
    TimeSpan? Duration,
    JobOutcome Outcome,
    string? Error
);
