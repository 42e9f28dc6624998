using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>
/// The tags with which a member says that it is not ready.
/// <para>
/// Callers of this release read <c>not-ready</c>, and call such a member only if none is ready. Callers of earlier releases call every
/// member that has <c>service.NAME</c>. So while another member is ready for a service, this one moves its addresses to
/// <c>standby.NAME</c>, which they ignore. It moves them back when no other is, because those callers would otherwise lose the service.
/// </para>
/// </summary>
/// <param name="Failing">The value of <c>not-ready</c>, which names the failing checks; null if the member is ready.</param>
/// <param name="Standby">The services whose addresses are moved.</param>
internal sealed record ReadinessTags(string? Failing, IReadOnlyList<string> Standby)
{
    public const string NotReadyTag = "not-ready";

    /// <summary>Stands for <see cref="NotReadyTag"/> at a member whose application has a tag of that name.</summary>
    public const string ReservedNotReadyTag = SharedItem.ReservedPrefix + NotReadyTag;

    private const int MaxFailingLength = 200;

    // Applications had a tag not-ready before it meant anything to Swim. With one of these values it must not withdraw calls.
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
    /// <param name="failing">The names of its checks that fail.</param>
    /// <param name="services">The services that it announces.</param>
    /// <param name="snapshot">What it knows; null before its first sync, when it must assume that others are ready.</param>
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
