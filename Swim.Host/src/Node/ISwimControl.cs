namespace Swim.Host;

/// <summary>
/// Administrative operations on a running member: changing its tags, joining a cluster, and removing a failed
/// member.
/// </summary>
/// <remarks>
/// These are the operations behind <c>swim tags</c>, <c>swim join</c> and <c>swim remove</c>.
/// <see cref="SwimNode"/> implements the interface, and <c>AddSwim</c> registers it. It is thread-safe.
/// </remarks>
public interface ISwimControl
{
    /// <summary>
    /// Sets and deletes tags of this member in one step, and keeps its other tags. The change lasts until the member restarts, or
    /// <see cref="ISwimCluster.UpdateTagsAsync"/> replaces its tags.
    /// </summary>
    /// <param name="added">The tags to add or to change.</param>
    /// <param name="deleted">The keys of the tags to delete. The tags need not exist.</param>
    /// <param name="cancellationToken">Cancels the operation if it has not started yet.</param>
    /// <returns>All tags after the change.</returns>
    /// <exception cref="ArgumentException">The tags are out of bounds, or a key is both set and deleted. Nothing has changed.</exception>
    /// <exception cref="InvalidOperationException">
    /// A tag belongs to a feature of the service, such as a cache, a job or an announced service. Nothing has changed.
    /// </exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster.
    /// </exception>
    Task<IReadOnlyDictionary<string, string>> ChangeTagsAsync(
        IReadOnlyDictionary<string, string> added,
        IReadOnlyCollection<string> deleted,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Makes this member join the clusters of the given seeds. If this member is in a cluster already, the clusters merge. The seeds are not kept for later.
    /// </summary>
    /// <param name="seeds">From 1 to 64 seeds. For a host name, up to 16 addresses are asked.</param>
    /// <param name="timeout">How long to wait for seeds that do not answer, at most one day; null for 5 seconds.</param>
    /// <param name="cancellationToken">Cancels the wait. The seeds are still asked until the timeout.</param>
    /// <returns>One result for each seed, in their order. A seed that does not answer causes no exception.</returns>
    /// <exception cref="ArgumentException">An argument is out of bounds; the message names it.</exception>
    /// <exception cref="InvalidOperationException">This member has left.</exception>
    Task<IReadOnlyList<JoinResult>> JoinAsync(
        IReadOnlyList<SeedAddress> seeds,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Announces to all members that a Down member has stopped permanently, so that they stop contacting it,
    /// and no key rotation, cache or job waits for it.
    /// </summary>
    /// <remarks>
    /// If the member is in fact running, it rejoins under its identity as soon as it reaches the others, but
    /// until then a job may run on both sides.
    /// </remarks>
    /// <param name="member">
    /// The name of the member, its address such as <c>10.0.0.3:7946</c>, or its identity. With
    /// <see cref="SwimNodeOptions.StrictGuarantees"/>, the identity may also be that of a process that is no longer a member.
    /// </param>
    /// <param name="cancellationToken">
    /// Cancels the removal only until the member has accepted it. If the removal already waits for the cluster's
    /// state, a cancellation applies it at once, together with the waiting writes of all other callers.
    /// </param>
    /// <returns>The identity of the removed member. It is no error if that member has left, or was removed before.</returns>
    /// <exception cref="ArgumentException">No member has that name or address, or several that are Down have the name.</exception>
    /// <exception cref="InvalidOperationException">The named member is the local member, or is not Down.</exception>
    /// <exception cref="NotSupportedException">The cluster speaks the protocol of foca, which has no shared state.</exception>
    /// <exception cref="SwimException">This member has left, or its table of states is full.</exception>
    Task<NodeIdentity> RemoveMemberAsync(string member, CancellationToken cancellationToken = default);
}
