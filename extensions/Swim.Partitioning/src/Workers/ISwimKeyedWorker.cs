namespace Swim.Partitioning;

/// <summary>
/// The work for one key of a changing set, such as a tenant, a device or a partition. Register it with
/// <c>AddKeyedWorkers</c>, and one worker for each key runs on some member of the cluster.
/// </summary>
/// <remarks>
/// A key has at most one worker at a time, with the same exceptions as for an <see cref="IClusterJob"/>. Each run
/// gets a new instance, in its own service scope.
/// </remarks>
public interface ISwimKeyedWorker
{
    /// <summary>Does the work for one key, usually until the token is cancelled.</summary>
    /// <remarks>
    /// A worker that throws is started again after a delay that grows. A worker that returns is not started again
    /// until its key moves to another member, or is removed and added again.
    /// </remarks>
    /// <param name="run">The key, and the number of the lease under which this member has it.</param>
    /// <param name="cancellationToken">Is cancelled when the key is removed or moves, and when this member stops.</param>
    /// <returns>A task that completes when all work for the key has ended.</returns>
    Task RunAsync(SwimKeyedWorkerRun run, CancellationToken cancellationToken);
}

/// <summary>
/// Describes one run of an <see cref="ISwimKeyedWorker"/>: its key and its fencing token. Other services of the
/// run's scope can inject it.
/// </summary>
public sealed record SwimKeyedWorkerRun
{
    /// <summary>The key that the worker is for.</summary>
    public required string Key { get; init; }

    /// <summary>The fencing token of the run: a number that increases each time the key moves to another member.</summary>
    /// <remarks>
    /// A store that rejects writes for this key with a lower number than it has seen is safe from a member that was
    /// paused. Do not compare the numbers of different keys.
    /// </remarks>
    public long HolderNumber { get; init; }

    /// <summary>The number of the attempt at this member. It is 1, unless the worker has failed just before.</summary>
    public int Attempt { get; init; } = 1;
}
