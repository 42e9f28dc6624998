namespace Swim.Caching;

/// <summary>Sends invalidations of an application's own cache to the other instances.</summary>
/// <typeparam name="THandler">The class that was given to <c>AddClusterInvalidation</c>.</typeparam>
public interface ISwimInvalidationPublisher<THandler>
    where THandler : ISwimInvalidationHandler
{
    /// <summary>
    /// Gives a text to the handler of each other instance. The handler of this instance is not called, so
    /// drop the entries here first.
    /// </summary>
    /// <remarks>
    /// The task completes at once, unless many texts wait to be sent, or
    /// <see cref="ClusterCacheOptions.WaitForAllInstances"/> is set. A fault of the network does not fail it,
    /// and synchronous code may discard it.
    /// </remarks>
    /// <param name="text">
    /// Any text, such as a key or a prefix. With more than 524,288 characters, it clears the whole caches.
    /// </param>
    /// <param name="cancellationToken">Ends the wait. The text is sent in any case.</param>
    /// <exception cref="ArgumentNullException">The text is null.</exception>
    Task PublishAsync(string text, CancellationToken cancellationToken = default);
}
