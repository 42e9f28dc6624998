using System.Globalization;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Chooses members by their tags, and reads their weights and zones.</summary>
/// <param name="Filter">Which members are chosen.</param>
/// <param name="WeightTag">The tag with the weight; null if all weigh the same.</param>
/// <param name="ZoneTag">The tag with the zone; null if all are in one.</param>
internal sealed record MemberChoice(MemberFilter Filter, string? WeightTag = null, string? ZoneTag = null)
{
    /// <summary>Whether another member is chosen only while it says that it has an ownership.</summary>
    public bool NeedsOwnership { get; init; }

    /// <summary>Whether a member is left out if it is known to be another program than this member.</summary>
    public bool NeedsSameProgram { get; init; }

    // Tags come shortly after the member itself. Without this rule it would first own keys by the weight 1, and then others.
    private bool IsByTags =>
        Filter.Names.Count > 0 || Filter.Tags.Count > 0 || WeightTag is not null || ZoneTag is not null;

    /// <summary>The chosen members, this one included, in their order.</summary>
    public ChosenMember[] From(SwimSnapshot<NodeIdentity> snapshot)
    {
        var own = snapshot.GetMetadata(snapshot.Identity);
        var identities = snapshot
            .Members.Select(member => member.Identity)
            .Where(member => !NeedsOwnership || snapshot.GetMetadata(member).Traits is { HasOwnership: true })
            .Where(member =>
                !NeedsSameProgram || !Origin.AreDifferentPrograms(own, snapshot.GetMetadata(member))
            );

        // One that left, or was declared Down, is no member to the others.
        if (snapshot.ConnectionState != ConnectionState.Defunct)
        {
            identities = identities.Append(snapshot.Identity);
        }

        return
        [
            .. identities
                .Select(identity => Read(identity, snapshot.GetMetadata(identity)))
                .OfType<ChosenMember>()
                .Order(),
        ];
    }

    private ChosenMember? Read(NodeIdentity identity, MemberMetadata metadata)
    {
        if ((IsByTags && metadata.InstanceId == Guid.Empty) || !Filter.Matches(metadata))
        {
            return null;
        }

        var weight = WeightOf(metadata);
        var zone = ZoneTag is null ? "" : metadata.Tags.GetValueOrDefault(ZoneTag, "");
        return weight == 0 ? null : new ChosenMember(identity, weight, zone);
    }

    private int WeightOf(MemberMetadata metadata) =>
        WeightTag is not null
        && int.TryParse(
            metadata.Tags.GetValueOrDefault(WeightTag),
            NumberStyles.None,
            CultureInfo.InvariantCulture,
            out var weight
        )
        && weight <= PlacedMember.MaxWeight
            ? weight
            : 1;
}
