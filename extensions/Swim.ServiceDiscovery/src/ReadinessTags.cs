using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>
/// The tags with which a member says that it is not ready.
/// <para>
/// Callers of this release read <c>not-ready</c>, and call such a member only if no member is ready. Callers of earlier releases call every member that has
/// <c>service.NAME</c>. So while another member is ready for a service, this member moves its addresses to <c>standby.NAME</c>, which earlier releases
/// ignore. The addresses move back when no other member is ready, because those callers would otherwise lose the service.
/// </para>
/// </summary>
/// <param name="Failing">The value of <c>not-ready</c>, which names the failing checks; null if the member is ready.</param>
/// <param name="Standby">The services whose addresses are moved.</param>
internal sealed record ReadinessTags(string? Failing, IReadOnlyList<string> Standby)
{
    public const string NotReadyTag = "not-ready";

    /// <summary>Stands for <see cref="NotReadyTag"/> at a member whose application has a tag of that name.</summary>
    public const string ReservedNotReadyTag = SharedItem.ReservedPrefix + NotReadyTag;

    // Limits the length of the tag's value. A longer list of checks is replaced by their number.
    private const int MaxFailingLength = 200;

    // The values of not-ready that mean "ready", because applications had such a tag before it meant anything to Swim.
    private static readonly string[] Denials = ["false", "no", "off", "0", "none", "never"];

    public static ReadinessTags Ready { get; } = new(null, []);

    public static bool IsReady(MemberMetadata metadata) => FailingOf(metadata) is null;

    /// <summary>The names of the checks that fail at a member; null if it is ready.</summary>
    public static string? FailingOf(MemberMetadata metadata)
    {
        if (metadata.Tags.TryGetValue(ReservedNotReadyTag, out var failing))
        {
            return failing;
        }

        failing = metadata.Tags.GetValueOrDefault(NotReadyTag);
        return IsDenial(failing) ? null : failing;
    }

    /// <summary>Whether callers take this value of <see cref="NotReadyTag"/> to mean that the member is ready.</summary>
    public static bool IsDenial(string? value) => Denials.Contains(value, StringComparer.OrdinalIgnoreCase);

    /// <summary>The service whose addresses are in a tag of a member; null if the tag is about something else.</summary>
    public static string? ServiceIn(string key, MemberMetadata metadata)
    {
        if (ServiceName.FromStandbyTag(key) is not { } name)
        {
            return ServiceName.FromTag(key);
        }

        // An application can have a tag such as standby.region of its own.
        var isMoved =
            !IsReady(metadata)
            && !metadata.Tags.ContainsKey(ServiceName.ToTag(name))
            && metadata.Tags[key].Contains("://", StringComparison.Ordinal);
        return isMoved ? name : null;
    }

    /// <summary>Decides the tags of this member.</summary>
    /// <param name="failing">The names of the member's failing checks.</param>
    /// <param name="services">The services that the member announces.</param>
    /// <param name="snapshot">The member's snapshot; null before its first sync, when the member must assume that others are ready.</param>
    public static ReadinessTags Of(
        IReadOnlyList<string> failing,
        IEnumerable<string> services,
        SwimSnapshot<NodeIdentity>? snapshot
    )
    {
        if (failing.Count == 0)
        {
            return Ready;
        }

        var names = string.Join(", ", failing);
        return new(
            names.Length <= MaxFailingLength ? names : $"{failing.Count} checks",
            [.. services.Where(service => snapshot is null || IsServedByOthers(service, snapshot))]
        );
    }

    public bool IsSameAs(ReadinessTags other) =>
        Failing == other.Failing && Standby.SequenceEqual(other.Standby);

    private static bool IsServedByOthers(string service, SwimSnapshot<NodeIdentity> snapshot)
    {
        var tag = ServiceName.ToTag(service);
        return snapshot
            .Members.Select(member => snapshot.GetMetadata(member.Identity))
            .Any(other => other.Tags.ContainsKey(tag) && IsReady(other) && !other.IsDraining);
    }
}
