namespace Swim.Partitioning;

/// <summary>
/// A background job that runs on one member of the cluster at a time. Register it with <c>AddClusterJob</c>.
/// </summary>
/// <remarks>
/// The job runs on the member that holds its lease. Two runs can still overlap, for example in a partition that
/// outlasts <see cref="ClusterJobOptions.MaxPartitionTime"/>, so use <see cref="ClusterJobOptions.AcquireLock"/> if
/// they never may. An interrupted run is repeated, so inject <see cref="JobRun"/> to make the work idempotent.
/// </remarks>
public interface IClusterJob
{
    /// <summary>Performs one run of the job.</summary>
    /// <param name="cancellationToken">
    /// Cancelled when the member stops, loses the lease, or reaches
    /// <see cref="ClusterJobOptions.TimeLimit"/>. Return within a few seconds then, because a member that
    /// cannot reach this one does not wait longer. A run that ends after its cancellation has not succeeded, even if
    /// it returns normally.
    /// </param>
    /// <returns>
    /// A task that completes when the run ends. After a success, the job runs again at its next scheduled
    /// time or, without a schedule, when the member takes the job over again. After an exception, it is
    /// retried after <see cref="ClusterJobOptions.SettleTime"/>.
    /// </returns>
    Task RunAsync(CancellationToken cancellationToken);
}
