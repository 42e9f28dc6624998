namespace Swim.Caching;

/// <summary>
/// Drops entries of an application's own cache when another instance has changed their source.
/// </summary>
/// <remarks>
/// The methods run on the thread pool and must be thread-safe. If a call throws, or has not ended shortly before
/// <see cref="ClusterCacheOptions.MaxStaleTime"/> is over, <see cref="ClearAsync"/> is called without waiting
/// for it. Neither method may publish, because the instances would answer each other without end.
/// </remarks>
public interface ISwimInvalidationHandler
{
    /// <summary>Drops the entries that a text of another instance names.</summary>
    /// <remarks>A text can arrive more than once, and <see cref="ClearAsync"/> can take its place.</remarks>
    /// <param name="text">The text that the other instance has published.</param>
    /// <param name="cancellationToken">Is cancelled if the call is late, or the member has stopped.</param>
    Task InvalidateAsync(string text, CancellationToken cancellationToken);

    /// <summary>Drops all entries, because this instance may have missed an invalidation.</summary>
    /// <remarks>It is also called once when the host starts, for the entries from before that.</remarks>
    /// <param name="cancellationToken">Is cancelled if the call is late, or the member has stopped.</param>
    Task ClearAsync(CancellationToken cancellationToken);
}
