namespace Swim.Host;

/// <summary>A filter that selects members by their names and tags. A member must match both.</summary>
public sealed class MemberFilter
{
    /// <summary>The filter that matches every member.</summary>
    public static MemberFilter All { get; } = new();

    /// <summary>
    /// The names that the filter accepts. If the collection is empty, which is the default, any name matches.
    /// </summary>
    public IReadOnlyCollection<string> Names { get; init; } = [];

    /// <summary>
    /// The tags that a member must have, each with exactly the given value. By default no tags are required.
    /// </summary>
    public IReadOnlyDictionary<string, string> Tags { get; init; } = MemberMetadata.None.Tags;

    internal bool MatchesAll => Names.Count == 0 && Tags.Count == 0;

    /// <summary>Returns whether a member with the given name and tags passes the filter.</summary>
    /// <param name="metadata">The member's name and tags.</param>
    public bool Matches(MemberMetadata metadata)
    {
        ArgumentNullException.ThrowIfNull(metadata);

        return (Names.Count == 0 || (metadata.Name is { } name && Names.Contains(name)))
            && Tags.All(tag => metadata.Tags.TryGetValue(tag.Key, out var value) && value == tag.Value);
    }

    /// <summary>
    /// R17.3: the members whose answers a query awaits, with the local member. A member is left out only if its metadata shows that it does not match, or
    /// has no handler for the query.
    /// </summary>
    internal IEnumerable<NodeIdentity> AskedIn(SwimSnapshot<NodeIdentity> snapshot, string query)
    {
        var all = snapshot.Members.Select(other => other.Identity).Append(snapshot.Identity);
        var needsHandler =
            query != SwimNodeOptions.PingQuery
            && !query.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal);
        return MatchesAll && !needsHandler
            ? all
            : all.Where(member => MayAnswer(snapshot.GetMetadata(member)));

        bool MayAnswer(MemberMetadata metadata) =>
            metadata == MemberMetadata.None || (Matches(metadata) && (!needsHandler || MayHandle(metadata)));

        bool MayHandle(MemberMetadata metadata) =>
            metadata.Offer.Queries is { Count: > 0 } queries
                ? queries.Contains(query)
                : metadata.Traits is not { HasNoQueryHandler: true };
    }
}
