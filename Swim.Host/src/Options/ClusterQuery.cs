using System.Text;

namespace Swim.Host;

/// <summary>A question that a member asked all members, or some of them (R17.3).</summary>
/// <param name="Name">The name of the question.</param>
/// <param name="Payload">What belongs to it.</param>
/// <param name="Asker">The member that asks.</param>
public sealed record ClusterQuery(string Name, ReadOnlyMemory<byte> Payload, NodeIdentity Asker)
{
    /// <summary>The payload as text, in UTF-8.</summary>
    public string Text => Encoding.UTF8.GetString(Payload.Span);
}

/// <summary>Answers the queries of one name.</summary>
/// <param name="query">The query.</param>
/// <param name="cancellationToken">Cancelled when the asker no longer waits, or the node stops.</param>
/// <returns>The answer, of at most 65,536 bytes.</returns>
/// <remarks>Up to 16 queries are answered at a time. If the handler throws, that is logged and there is no answer.</remarks>
public delegate ValueTask<ReadOnlyMemory<byte>> QueryHandler(
    ClusterQuery query,
    CancellationToken cancellationToken
);

/// <summary>The answer of one member to a query.</summary>
/// <param name="Member">The member that answered.</param>
/// <param name="Payload">The answer.</param>
/// <param name="Elapsed">The time from the question to the answer.</param>
public sealed record QueryAnswer(NodeIdentity Member, ReadOnlyMemory<byte> Payload, TimeSpan Elapsed)
{
    /// <summary>The payload as text, in UTF-8.</summary>
    public string Text => Encoding.UTF8.GetString(Payload.Span);
}
