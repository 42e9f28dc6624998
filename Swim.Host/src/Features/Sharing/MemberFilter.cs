namespace Swim.Host;

/// <summary>Chooses members by their names and tags.</summary>
public sealed class MemberFilter
{
    /// <summary>All members.</summary>
    public static MemberFilter All { get; } = new();

    /// <summary>The names of the members; empty for any.</summary>
    public IReadOnlyCollection<string> Names { get; init; } = [];

    /// <summary>The tags that a member must have, each with exactly that value; empty for any.</summary>
    public IReadOnlyDictionary<string, string> Tags { get; init; } = MemberMetadata.None.Tags;

    /// <summary>Whether a member with this metadata is chosen.</summary>
    /// <param name="metadata">What the member says of itself.</param>
    public bool Matches(MemberMetadata metadata)
    {
        ArgumentNullException.ThrowIfNull(metadata);

        return (Names.Count == 0 || (metadata.Name is { } name && Names.Contains(name)))
            && Tags.All(tag => metadata.Tags.TryGetValue(tag.Key, out var value) && value == tag.Value);
    }
}
