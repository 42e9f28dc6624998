using System.Text;

namespace Swim.Host;

/// <summary>What any member of a cluster can do beside what <see cref="ISwimCluster"/> has.</summary>
public static class SwimClusterExtensions
{
    /// <summary>
    /// Asks other members what they believe, by a query (R17.3). It ends when all of them have answered, and at the latest after
    /// the timeout.
    /// </summary>
    /// <param name="cluster">The member that asks.</param>
    /// <param name="members">The members to ask. All members hear the question, and these answer.</param>
    /// <param name="timeout">How long to wait for answers, more than zero and at most one day.</param>
    /// <param name="cancellationToken">Ends the query.</param>
    /// <returns>What the members answer, in the order in which the answers arrive.</returns>
    /// <exception cref="ArgumentException">An argument is out of bounds; the message names it.</exception>
    /// <exception cref="SwimException"><see cref="SwimError.NotConnected"/>: the member that asks has left.</exception>
    /// <exception cref="ObjectDisposedException">The member that asks was disposed.</exception>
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

    /// <summary>Publishes an event with a text, in UTF-8; <see cref="ClusterEvent.Text"/> reads it.</summary>
    /// <inheritdoc cref="SwimNode.PublishAsync"/>
    public static Task PublishAsync(
        this ISwimCluster cluster,
        string name,
        string payload,
        CancellationToken cancellationToken = default
    ) => cluster.PublishAsync(name, Encoding.UTF8.GetBytes(payload), cancellationToken);

    /// <summary>Sets a key to a text, in UTF-8, at all members; <see cref="GetStateText"/> reads it.</summary>
    /// <inheritdoc cref="SwimNode.SetStateAsync(string, ReadOnlyMemory{byte}, CancellationToken)"/>
    public static Task SetStateAsync(
        this ISwimCluster cluster,
        string key,
        string value,
        CancellationToken cancellationToken = default
    ) => cluster.SetStateAsync(key, Encoding.UTF8.GetBytes(value), cancellationToken);

    /// <summary>Sets a key to a text, in UTF-8, at all members, and removes it after a time.</summary>
    /// <inheritdoc cref="SwimNode.SetStateAsync(string, ReadOnlyMemory{byte}, TimeSpan, CancellationToken)"/>
    public static Task SetStateAsync(
        this ISwimCluster cluster,
        string key,
        string value,
        TimeSpan lifetime,
        CancellationToken cancellationToken = default
    ) => cluster.SetStateAsync(key, Encoding.UTF8.GetBytes(value), lifetime, cancellationToken);

    /// <summary>The value of a key as text, in UTF-8; null if no member has set it.</summary>
    /// <param name="cluster">The member that runs here.</param>
    /// <param name="key">The key.</param>
    public static string? GetStateText(this ISwimCluster cluster, string key) =>
        cluster.TryGetState(key, out var value) ? Encoding.UTF8.GetString(value.Span) : null;

    /// <summary>Asks members with a text, in UTF-8; <see cref="ClusterQuery.Text"/> reads it.</summary>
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
