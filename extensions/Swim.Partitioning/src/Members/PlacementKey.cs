namespace Swim.Partitioning;

/// <summary>
/// Specifies whether a member's name or its endpoint determines which keys it owns. It must be the same on
/// all members.
/// </summary>
public enum PlacementKey
{
    /// <summary>The member's name determines its keys, so it keeps them when its address changes.</summary>
    /// <remarks>The endpoint is used for a member without a unique name.</remarks>
    Name = 0,

    /// <summary>The member's endpoint determines its keys, so it keeps them when its name changes.</summary>
    EndPoint = 1,
}
