namespace Swim.Partitioning;

/// <summary>Describes a member of an <see cref="OwnershipMap"/>: all that determines which keys it owns.</summary>
/// <param name="Identity">The identity of the member, which does not have to be running.</param>
public sealed record OwnershipMember(NodeIdentity Identity)
{
    /// <summary>
    /// The name that determines the member's keys. With null, the default, its endpoint determines them.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>
    /// The member's share of the keys relative to the other members, from 0 to 100. The default is 1. A
    /// member with weight 0 is left out of the map.
    /// </summary>
    public int Weight { get; init; } = 1;

    /// <summary>The member's zone, such as its rack or data centre. The default is the empty string.</summary>
    public string Zone { get; init; } = "";
}
