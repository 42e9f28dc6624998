using Microsoft.Extensions.Logging;

namespace Swim.Partitioning;

/// <summary>A job, with all that it needs to run.</summary>
/// <param name="Identity">Which job it is.</param>
/// <param name="Work">The code of the application, within <see cref="ApplicationCode.RunToEndAsync"/>.</param>
internal sealed record JobSetup(
    JobIdentity Identity,
    Func<CancellationToken, Task> Work,
    ClusterJobOptions Options,
    TimeProvider Clock,
    ILogger Logger
)
{
    /// <summary>How long a member that stops waits for the run; null for its <c>LeaveTimeout</c>.</summary>
    public TimeSpan? FinishTime { get; init; }

    /// <summary>Replaces the last-run file that the options name, in a simulated cluster.</summary>
    public ILastRunFile? File { get; init; }

    /// <summary>The threads on which the application's code begins; null in the virtual cluster, which has only one.</summary>
    public WorkThreads? Threads { get; init; } = WorkThreads.Shared;
}
