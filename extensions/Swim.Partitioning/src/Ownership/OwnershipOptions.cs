using Swim.Host;
using static Swim.Host.Bounds;

namespace Swim.Partitioning;

/// <summary>
/// Options for key ownership: which members own keys, and in what shares. They must be the same on all
/// members, or the members disagree about owners.
/// </summary>
public sealed class OwnershipOptions
{
    /// <summary>
    /// Selects the members that own keys, by their names and tags. The default is all members
    /// that have an ownership.
    /// </summary>
    /// <remarks>A member that matches the names or tags owns keys once its tags are known, even if it has no ownership.</remarks>
    public MemberFilter Filter { get; set; } = MemberFilter.All;

    /// <summary>
    /// The name of the tag that holds a member's weight, an integer from 0 to 100. With null, the default,
    /// all members have equal shares.
    /// </summary>
    /// <remarks>
    /// A member with weight 2 owns twice as many keys as one with weight 1, and one with weight 0 owns none.
    /// A member whose tag is missing or invalid has weight 1.
    /// </remarks>
    public string? WeightTag { get; set; }

    /// <summary>
    /// The name of the tag that holds a member's zone, such as its rack or data centre.
    /// <see cref="IOwnership.OwnersOf"/> spreads the owners of a key across zones. Null, the default, puts
    /// all members in one zone.
    /// </summary>
    public string? ZoneTag { get; set; }

    /// <summary>
    /// The hashing algorithm that assigns keys to members. The default is
    /// <see cref="OwnershipStrategy.Rendezvous"/>.
    /// </summary>
    public OwnershipStrategy Strategy { get; set; }

    /// <summary>
    /// Whether a member's name or its endpoint determines which keys it owns. The default is
    /// <see cref="PlacementKey.Name"/>.
    /// </summary>
    public PlacementKey PlaceBy { get; set; }

    /// <summary>
    /// The maximum share of keys that a member owns with <see cref="OwnershipStrategy.BoundedRing"/>, as a
    /// multiple of its fair share, from 1 to 10 in steps of 0.01. The default is 1.25.
    /// </summary>
    /// <remarks>With a lower value, more keys move when the membership changes.</remarks>
    public decimal LoadBound { get; set; } = 1.25m;

    /// <summary>Checks the options, and returns a copy that the caller cannot change.</summary>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    internal OwnershipOptions Checked()
    {
        Require(Filter is not null, nameof(Filter), "must be set");
        Require(WeightTag is not "", nameof(WeightTag), "must be null or have a character");
        Require(ZoneTag is not "", nameof(ZoneTag), "must be null or have a character");
        Require(Enum.IsDefined(PlaceBy), nameof(PlaceBy), "must be Name or EndPoint");
        Require(Enum.IsDefined(Strategy), nameof(Strategy), "must be Rendezvous or BoundedRing");
        Require(
            LoadBound is >= 1 and <= 10 && decimal.Round(LoadBound, 2) == LoadBound,
            nameof(LoadBound),
            "must be from 1 to 10, in steps of 0.01",
            LoadBound
        );
        return (OwnershipOptions)MemberwiseClone();
    }
}
