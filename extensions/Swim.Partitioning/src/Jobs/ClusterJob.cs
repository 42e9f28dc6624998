using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// Static methods that query and trigger cluster jobs, and that run a job without dependency injection. To
/// register a job in a hosted service, use <c>AddClusterJob</c>.
/// </summary>
public static class ClusterJob
{
    /// <summary>
    /// Runs a callback as a cluster job, on one member at a time. Call this method on every member. See
    /// <see cref="IClusterJob"/> for the guarantee.
    /// </summary>
    /// <param name="cluster">The local member, such as a <see cref="SwimNode"/>.</param>
    /// <param name="job">The job, as <see cref="IClusterJob.RunAsync"/> describes it.</param>
    /// <param name="options">The job's options; null for the defaults.</param>
    /// <param name="logger">The logger for where the job runs and for its failures; null for none.</param>
    /// <param name="cancellationToken">Stops the job on the local member.</param>
    /// <returns>
    /// A task that completes without an exception once the token is cancelled or the member stops, and the
    /// job has ended.
    /// </returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">The member already has 15,000 jobs and leaders.</exception>
    public static Task RunAsync(
        ISwimCluster cluster,
        Func<CancellationToken, Task> job,
        ClusterJobOptions? options = null,
        ILogger? logger = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(job);
        var member = cluster.GetContext();
        var own = (options ?? new ClusterJobOptions()).Checked();
        var identity = own.Name is { } name
            ? JobIdentity.Named(name)
            : JobIdentity.OfFunction(job.Method.Name, own.Filter);
        var setup = new JobSetup(
            JobFilters.Of(member).Add(identity, own.Filter, cancellationToken),
            stop => ApplicationCode.RunToEndAsync(job, stop),
            member.IsTestHost ? own.ForTestHost() : own,
            TimeProvider.System,
            logger ?? NullLogger.Instance
        );

        // R22.18: without an origin, this member would keep all classes of this name under one lease.
        LeaseChoice.Announce(member, application: null);

        return member.HostStart.Explain(
            JobLimit.Of(member).Run(() => JobRunner.RunAsync(member, setup, cancellationToken)),
            "ClusterJob.RunAsync"
        );
    }

    /// <summary>
    /// Returns when the last scheduled run that succeeded began, on any member, or null if none is known. Extra runs
    /// of <see cref="RunNowAsync"/> do not count.
    /// </summary>
    /// <param name="cluster">The local member.</param>
    /// <param name="name">The <see cref="ClusterJobOptions.Name"/> of the job.</param>
    public static DateTimeOffset? LastRunOf(ISwimCluster cluster, string name)
    {
        var keyName = KeyNameOf(cluster, name);
        var lastRun = RunMark.In(cluster.Snapshot, keyName);
        return lastRun is { HasRun: true } ? lastRun.Time : null;
    }

    /// <summary>
    /// Returns the last ten runs of a job, on any member, oldest first. A run appears on all members within a
    /// few seconds.
    /// </summary>
    /// <param name="cluster">The local member, which need not have the job.</param>
    /// <param name="name">The <see cref="ClusterJobOptions.Name"/> of the job.</param>
    public static IReadOnlyList<JobRunRecord> RecentRunsOf(ISwimCluster cluster, string name)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(name);
        return RunsIn(cluster.Snapshot, KeyNameOf(cluster, name));
    }

    /// <summary>The recent runs in the state of a job.</summary>
    internal static JobRunRecord[] RunsIn(SwimSnapshot<NodeIdentity> snapshot, string keyName) =>
        AsSeenIn(snapshot, JobState.Read(JobState.BytesIn(snapshot, keyName).Span)?.Runs ?? []);

    /// <summary>Returns the runs, with the outcome Unknown for each unfinished run whose member is no longer active.</summary>
    internal static JobRunRecord[] AsSeenIn(SwimSnapshot<NodeIdentity> snapshot, JobRunRecord[] runs) =>
        Array.ConvertAll(runs, run =>
            run.Outcome == JobOutcome.Running
            && snapshot.StandingOf(run.Member) != Standing.Active
            && run.Member != snapshot.Identity
                ? run with
                {
                    Outcome = JobOutcome.Unknown,
                }
                : run
        );

    /// <summary>
    /// Triggers one extra run of a job, on the member that is currently responsible for it, and waits for
    /// that run to end.
    /// </summary>
    /// <remarks>
    /// The run starts after any run that is in progress, is not retried if it fails, and does not change the
    /// schedule. In a new cluster it does not wait for <see cref="ClusterJobOptions.SettleTime"/>.
    /// </remarks>
    /// <param name="cluster">The local member, which need not have the job.</param>
    /// <param name="name">The <see cref="ClusterJobOptions.Name"/> of the job.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the run.</param>
    /// <returns>The record of the run, whose outcome says whether it succeeded.</returns>
    /// <exception cref="ArgumentException">No member has a job of that name.</exception>
    /// <exception cref="InvalidOperationException">No member could run it within 30 seconds. The message says why.</exception>
    /// <exception cref="SwimMessageException">The member that runs it was lost, so the outcome is not known.</exception>
    public static Task<JobRunRecord> RunNowAsync(
        ISwimCluster cluster,
        string name,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentException.ThrowIfNullOrEmpty(name);
        var running = RunNow.RunAsync(cluster, name, cancellationToken);
        cluster.FindContext()?.TestHost?.NoteWait(running, $"RunNowAsync of the job {name}", isBrief: false);
        return running;
    }

    /// <summary>
    /// Cancels the run of a job that is in progress on any member, and waits up to five seconds for that run to end.
    /// </summary>
    /// <remarks>
    /// A cancelled scheduled run is not repeated, and the job continues at its next scheduled time. A job without a
    /// schedule begins again after <see cref="ClusterJobOptions.SettleTime"/>.
    /// </remarks>
    /// <param name="cluster">The local member, which need not have the job.</param>
    /// <param name="name">The <see cref="ClusterJobOptions.Name"/> of the job.</param>
    /// <param name="cancellationToken">Cancels the wait, but does not undo the cancellation of the run.</param>
    /// <returns>
    /// The record of the run, or null if no run is in progress. Its outcome is <see cref="JobOutcome.Running"/> if the
    /// run has ignored its token so far.
    /// </returns>
    /// <exception cref="ArgumentException">No member has a job of that name.</exception>
    /// <exception cref="SwimMessageException">A member that may be running the job did not answer.</exception>
    public static Task<JobRunRecord?> CancelRunAsync(
        ISwimCluster cluster,
        string name,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return CancelRun.RunAsync(cluster, name, cancellationToken);
    }

    private static string KeyNameOf(ISwimCluster cluster, string name) =>
        Array.Find(MemberJobs.Of(cluster).Runners, runner => runner.Job.Name == name)?.KeyName
        ?? JobIdentity.KeyNameOf(name);
}
