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

    /// <summary>The members whose answers a query awaits, with the local member. A member whose metadata has not arrived yet may match.</summary>
    internal IEnumerable<NodeIdentity> AskedIn(SwimSnapshot<NodeIdentity> snapshot)
    {
        var all = snapshot.Members.Select(other => other.Identity).Append(snapshot.Identity);
        return MatchesAll ? all : all.Where(member => MayMatch(snapshot.GetMetadata(member)));

        bool MayMatch(MemberMetadata metadata) => metadata == MemberMetadata.None || Matches(metadata);
    }
}
