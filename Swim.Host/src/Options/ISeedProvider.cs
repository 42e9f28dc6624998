namespace Swim.Host;

/// <summary>Provides seeds, which are the addresses through which a node joins its cluster.</summary>
/// <remarks>
/// The node requests the seeds whenever it knows no active member, and once per
/// <see cref="SwimNodeOptions.SeedRefreshPeriod"/>.
/// </remarks>
public interface ISeedProvider
{
    /// <summary>
    /// Returns the current seeds, including the node's own address, without which the first instance cannot found a cluster. If the method throws, the node
    /// logs the exception and keeps the previous seeds.
    /// </summary>
    /// <param name="cancellationToken">Cancelled after a minute, and when the node stops.</param>
    ValueTask<IReadOnlyList<SeedAddress>> GetSeedsAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Raised, on any thread, when the seeds may have changed. The node then requests and contacts them
    /// immediately.
    /// </summary>
    event EventHandler? SeedsChanged;
}
