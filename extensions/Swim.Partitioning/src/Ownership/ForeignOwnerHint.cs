using Swim.Host;

namespace Swim.Partitioning;

/// <summary>
/// The hint that members of another service own keys. That happens when two services in one cluster each have an ownership without a filter.
/// </summary>
internal static class ForeignOwnerHint
{
    private const int MaxNamed = 3;

    /// <summary>Returns the text of the hint, or null if no owner seems to belong to another service.</summary>
    public static string? Of(IReadOnlyList<NodeIdentity> owners, SwimSnapshot<NodeIdentity> snapshot)
    {
        var own = snapshot.GetMetadata(snapshot.Identity);
        List<string> reasons =
        [
            .. from owner in owners
            let metadata = snapshot.GetMetadata(owner)
            where AreDifferentServices(metadata, own)
            select $"{metadata.Name ?? $"{owner.EndPoint}"} is another service",
        ];
        var more = reasons.Count > MaxNamed ? "; and there are more" : "";

        return reasons.Count == 0
            ? null
            : $"Keys belong to members that may never handle them: {string.Join("; ", reasons.Take(MaxNamed))}{more}. "
                + "Set Swim:InstanceOf to the name of this service at all its instances. Only they then own keys and count for MinimumMembers.";
    }

    public static bool AreDifferentServices(MemberMetadata other, MemberMetadata own) =>
        ServicesOf(own) is { Count: > 0 } ownServices
        && ServicesOf(other) is { Count: > 0 } services
        && !services.Overlaps(ownServices);

    private static HashSet<string> ServicesOf(MemberMetadata metadata) =>
        [
            .. metadata.Tags.Keys.Where(key => key.StartsWith("service.", StringComparison.Ordinal)),
            .. metadata.Tags.Where(tag => tag.Key == ServiceTag.Key).Select(tag => $"service.{tag.Value}"),
        ];
}
