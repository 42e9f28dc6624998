using System.Text;

namespace Swim.Host;

/// <summary>A query that a member sent to the cluster, as a <see cref="QueryHandler"/> receives it.</summary>
/// <param name="Name">The name of the query.</param>
/// <param name="Payload">The content of the query.</param>
/// <param name="Asker">The member that sent the query.</param>
public sealed record ClusterQuery(string Name, ReadOnlyMemory<byte> Payload, NodeIdentity Asker)
{
    /// <summary>The payload, decoded as UTF-8 text.</summary>
    public string Text => Encoding.UTF8.GetString(Payload.Span);
}

/// <summary>A callback that answers the cluster queries with one name.</summary>
/// <param name="query">The query.</param>
/// <param name="cancellationToken">Cancelled when the sender stops waiting, or when the node stops.</param>
/// <returns>The answer, of at most 65,536 bytes.</returns>
/// <remarks>
/// Up to 16 queries are handled concurrently. If the handler throws, the exception is logged and no answer is
/// sent.
/// </remarks>
public delegate ValueTask<ReadOnlyMemory<byte>> QueryHandler(
    ClusterQuery query,
    CancellationToken cancellationToken
);

/// <summary>One member's answer to a query.</summary>
/// <param name="Member">The member that answered.</param>
/// <param name="Payload">The content of the answer.</param>
/// <param name="Elapsed">The time from sending the query to receiving the answer.</param>
public sealed record QueryAnswer(NodeIdentity Member, ReadOnlyMemory<byte> Payload, TimeSpan Elapsed)
{
    /// <summary>The payload, decoded as UTF-8 text.</summary>
    public string Text => Encoding.UTF8.GetString(Payload.Span);
}

/// <summary>The outcome of a query that has ended.</summary>
/// <param name="Answers">The answers, in the order of their arrival.</param>
/// <param name="Unanswered">
/// The members that were asked, and whose answer has not arrived. Such a member may be down or slow, or have thrown an exception.
/// </param>
public sealed record QueryResult(IReadOnlyList<QueryAnswer> Answers, IReadOnlyList<NodeIdentity> Unanswered);
