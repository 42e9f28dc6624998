using System.Text;

namespace Swim.Host;

/// <summary>
/// Extension methods for <see cref="ISwimCluster"/>: overloads that take text, and a query for the views of
/// other members.
/// </summary>
public static class SwimClusterExtensions
{
    /// <summary>
    /// Queries other members for their views of the cluster. The sequence ends when all of them have
    /// answered, or at the timeout.
    /// </summary>
    /// <param name="cluster">The local member.</param>
    /// <param name="members">
    /// The members that should answer. The query itself is gossiped to all members.
    /// </param>
    /// <param name="timeout">How long to wait for answers, more than zero and at most one day.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    /// <returns>The members' views, in the order in which they arrive.</returns>
    /// <exception cref="ArgumentException">An argument is out of bounds; the message names it.</exception>
    /// <exception cref="SwimException">
    /// <see cref="SwimError.NotConnected"/>: the local member has left the cluster.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The local member was disposed.</exception>
    public static IAsyncEnumerable<SwimBeliefs> AskBeliefsAsync(
        this ISwimCluster cluster,
        IReadOnlyCollection<NodeIdentity> members,
        TimeSpan timeout,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(members);

        // Without the limit, the query would wait for all members that hear it.
        return cluster
            .QueryAsync(
                BeliefsFormat.QueryName,
                BeliefsFormat.EncodeAsked(members),
                timeout,
                cancellationToken: cancellationToken
            )
            .Take(members.Count)
            .Select(answer => BeliefsFormat.Decode(answer.Member, answer.Payload.Span))
            .OfType<SwimBeliefs>();
    }

    /// <summary>Sends a query, waits until it has ended, and returns the answers together with the members that have not answered.</summary>
    /// <remarks>The members that count as asked are those that are active, match the filter and have the handler when the query begins, including the local member.</remarks>
    /// <inheritdoc cref="SwimNode.QueryAsync"/>
    public static async Task<QueryResult> CollectAnswersAsync(
        this ISwimCluster cluster,
        string name,
        ReadOnlyMemory<byte> payload = default,
        TimeSpan? timeout = null,
        MemberFilter? filter = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var query = cluster.QueryAsync(name, payload, timeout, filter, cancellationToken);

        // The property Snapshot would block while the member of a service has not started.
        var before = await cluster
            .WatchAsync(cancellationToken)
            .FirstAsync(cancellationToken)
            .ConfigureAwait(false);
        var snapshot = before.Snapshot;

        // A member that waits does not know yet whom its query will ask.
        if (RunningNodes.Find(snapshot.Identity)?.Context is { HoldsCalls: true } member)
        {
            await member.WaitUntilServingAsync(cancellationToken).ConfigureAwait(false);
            snapshot = cluster.Snapshot;
        }

        var answers = await query.ToListAsync(cancellationToken).ConfigureAwait(false);
        var asked = (filter ?? MemberFilter.All).AskedIn(snapshot, name);
        return new(answers, [.. asked.Except(answers.Select(answer => answer.Member))]);
    }

    /// <summary>
    /// Publishes an event with a UTF-8 text payload to all members, including the local one. Subscribers read
    /// it from <see cref="ClusterEvent.Text"/>.
    /// </summary>
    /// <inheritdoc cref="SwimNode.PublishAsync"/>
    public static Task PublishAsync(
        this ISwimCluster cluster,
        string name,
        string payload,
        CancellationToken cancellationToken = default
    ) => cluster.PublishAsync(name, Encoding.UTF8.GetBytes(payload), cancellationToken);

    /// <summary>
    /// Sets a key in the cluster's shared state to UTF-8 text. Members read it with
    /// <see cref="GetStateText"/>.
    /// </summary>
    /// <inheritdoc cref="SwimNode.SetStateAsync(string, ReadOnlyMemory{byte}, CancellationToken)"/>
    public static Task SetStateAsync(
        this ISwimCluster cluster,
        string key,
        string value,
        CancellationToken cancellationToken = default
    ) => cluster.SetStateAsync(key, Encoding.UTF8.GetBytes(value), cancellationToken);

    /// <summary>
    /// Sets a key in the cluster's shared state to UTF-8 text that expires after the given lifetime.
    /// </summary>
    /// <inheritdoc cref="SwimNode.SetStateAsync(string, ReadOnlyMemory{byte}, TimeSpan, CancellationToken)"/>
    public static Task SetStateAsync(
        this ISwimCluster cluster,
        string key,
        string value,
        TimeSpan lifetime,
        CancellationToken cancellationToken = default
    ) => cluster.SetStateAsync(key, Encoding.UTF8.GetBytes(value), lifetime, cancellationToken);

    /// <summary>
    /// Returns the value of a key in the cluster's shared state as UTF-8 text, or null if the key has no
    /// value.
    /// </summary>
    /// <param name="cluster">The local member.</param>
    /// <param name="key">The key.</param>
    public static string? GetStateText(this ISwimCluster cluster, string key) =>
        cluster.TryGetState(key, out var value) ? Encoding.UTF8.GetString(value.Span) : null;

    /// <summary>
    /// Sends a query with a UTF-8 text payload to the members, and yields their answers. Handlers read the
    /// text from <see cref="ClusterQuery.Text"/>.
    /// </summary>
    /// <inheritdoc cref="SwimNode.QueryAsync"/>
    public static IAsyncEnumerable<QueryAnswer> QueryAsync(
        this ISwimCluster cluster,
        string name,
        string payload,
        TimeSpan? timeout = null,
        MemberFilter? filter = null,
        CancellationToken cancellationToken = default
    ) => cluster.QueryAsync(name, Encoding.UTF8.GetBytes(payload), timeout, filter, cancellationToken);
}
