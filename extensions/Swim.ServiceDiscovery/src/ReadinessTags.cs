using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>The tags with which a member says that it is not ready. Callers call such a member only if no member is ready.</summary>
internal static class ReadinessTags
{
    public const string NotReadyTag = "not-ready";

    /// <summary>Stands for <see cref="NotReadyTag"/> at a member whose application has a tag of that name.</summary>
    public const string ReservedNotReadyTag = SharedItem.ReservedPrefix + NotReadyTag;

    // Limits the length of the tag's value. A longer list of checks is replaced by their number.
    private const int MaxFailingLength = 200;

    // The values of not-ready that mean "ready", for a tag that an application or an operator sets.
    private static readonly string[] Denials = ["false", "no", "off", "0", "none", "never"];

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

    /// <summary>Returns the value of <see cref="NotReadyTag"/> for the failing checks; null if no check fails.</summary>
    public static string? ValueFor(IReadOnlyList<ReadinessFailure> failing)
    {
        var names = string.Join(", ", failing.Select(failure => failure.Check));
        return failing.Count == 0 ? null
            : names.Length <= MaxFailingLength ? names
            : $"{failing.Count} checks";
    }
}
