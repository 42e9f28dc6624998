namespace Swim.Partitioning;

/// <summary>Work that one member of a cluster does. <c>AddClusterJob</c> runs it at the member that holds its lease.</summary>
/// <remarks>
/// No two members run it at once, in any fault that is shorter than <see cref="ClusterJobOptions.MaxPartitionTime"/>, provided that it ends
/// soon when it is cancelled. A run that is cut short is repeated. Inject <see cref="JobRun"/> to make that harmless.
/// </remarks>
public interface IClusterJob
{
    /// <summary>Does the work.</summary>
    /// <param name="cancellationToken">
    /// Cancelled when this member stops, loses the lease, or reaches <see cref="ClusterJobOptions.TimeLimit"/>. End within a few seconds then,
    /// because a member that cannot reach this one does not wait longer.
    /// </param>
    /// <returns>
    /// A task that ends with the work. A job that returns has done it, and runs again when it is due, or without a schedule when
    /// this member loses its turn and gets another. One that throws runs again after <see cref="ClusterJobOptions.SettleTime"/>.
    /// </returns>
    Task RunAsync(CancellationToken cancellationToken);
}
