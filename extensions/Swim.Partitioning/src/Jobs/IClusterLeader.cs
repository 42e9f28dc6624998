using System.Text.Json.Serialization;

namespace Swim.Partitioning;

/// <summary>
/// A leader election among the instances of a service. Register it with <c>AddClusterLeader</c>.
/// </summary>
/// <remarks>
/// The leader holds the same kind of lease as a cluster job, so usually only one instance leads. Two can
/// lead at once, for example after a pause of the process, in a partition that outlasts
/// <see cref="ClusterJobOptions.MaxPartitionTime"/>, or if new instances start behind a partition. If that
/// would do harm, set <see cref="ClusterJobOptions.AcquireLock"/>, and let your store check a fencing token.
/// </remarks>
public interface IClusterLeader
{
    /// <summary>
    /// Whether this instance is the leader at this moment. For work that takes time, use
    /// <see cref="Leadership.Ended"/> instead, because the value can change at any time.
    /// </summary>
    bool IsLeader { get; }

    /// <summary>Waits until this instance is the leader. Completes immediately if it already is.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The leadership. Dispose it when your work has ended.</returns>
    /// <remarks>
    /// An orderly handover waits for the disposal, but only for half of
    /// <see cref="ClusterJobOptions.SettleTime"/>. After that, a warning is logged, and the next leader may
    /// begin while your work still runs.
    /// </remarks>
    Task<Leadership> WaitForLeadershipAsync(CancellationToken cancellationToken = default);
}

/// <summary>
/// One term of this instance as the leader. Dispose it when the work for the term has stopped; disposing does
/// not give up the lead.
/// </summary>
public sealed class Leadership : IDisposable
{
    private Action? _disposed;

    internal Leadership(long number, Action disposed, CancellationToken ended)
    {
        Number = number;
        Ended = ended;
        _disposed = disposed;
    }

    /// <summary>
    /// The fencing token of the term: a number that increases with each new leader, so that a store can
    /// reject the writes of an earlier one.
    /// </summary>
    /// <remarks>
    /// If the new leader reaches no instance that knew the last number, the number comes from its clock, and
    /// can be lower than before. Only a token that your store issues never falls.
    /// </remarks>
    public long Number { get; }

    /// <summary>A token that is cancelled when this instance stops being the leader.</summary>
    [JsonIgnore]
    public CancellationToken Ended { get; }

    /// <summary>
    /// Reports that the work for this term has stopped, so that a handover need not wait for it. This does
    /// not give up the lead.
    /// </summary>
    public void Dispose() => Interlocked.Exchange(ref _disposed, null)?.Invoke();
}
