namespace Swim.Partitioning;

/// <summary>
/// Makes one instance of a service the leader, with the lease that a job has. So no two instances lead at once, in any fault that is shorter
/// than <see cref="ClusterJobOptions.MaxPartitionTime"/>. Add it with <c>AddClusterLeader</c>.
/// </summary>
public interface IClusterLeader
{
    /// <summary>Whether this instance is the leader now. For work that takes time, use the token of a <see cref="Leadership"/>.</summary>
    bool IsLeader { get; }

    /// <summary>Waits until this instance is the leader, which it may be already.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The leadership. Dispose it when your work has ended, because an orderly handover waits for that, up to half of the settle time.</returns>
    Task<Leadership> WaitForLeadershipAsync(CancellationToken cancellationToken = default);
}

/// <summary>The time in which this instance is the leader. Disposing it says that the work for it has ended, and does not give up the lead.</summary>
public sealed class Leadership : IDisposable
{
    private Action? _disposed;

    internal Leadership(long number, Action disposed, CancellationToken ended)
    {
        Number = number;
        Ended = ended;
        _disposed = disposed;
    }

    /// <summary>A number that grows with each leader, so that a store can refuse the writes of an earlier one.</summary>
    public long Number { get; }

    /// <summary>Is cancelled when this instance is no longer the leader.</summary>
    public CancellationToken Ended { get; }

    /// <summary>Says that the work for this leadership has ended.</summary>
    public void Dispose() => Interlocked.Exchange(ref _disposed, null)?.Invoke();
}
