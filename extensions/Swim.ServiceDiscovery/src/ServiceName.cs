using System.Text.RegularExpressions;

namespace Swim.ServiceDiscovery;

/// <summary>
/// The name by which a service is called: the host of a URI, such as <c>catalog</c> in <c>http://catalog</c>, or
/// <c>_admin.catalog</c> for an endpoint of it that has a name.
/// </summary>
internal static partial class ServiceName
{
    /// <summary>What is said of a name that is none.</summary>
    public const string Rule =
        "must have up to 63 lower case letters, digits and hyphens, such as catalog, or an endpoint before it, such as _admin.catalog";

    private const string TagPrefix = "service.";

    /// <summary>
    /// Whether it is a name. One with dots is not: no member can answer in the place of a host of the internet.
    /// </summary>
    public static bool IsValid(string? name) => name != "localhost" && Form().IsMatch(name ?? "");

    /// <summary>The key of the tag with which members say that they have the service.</summary>
    public static string ToTag(string name) => TagPrefix + name;

    /// <summary>The name in the key of a tag; null if the tag is about something else.</summary>
    public static string? FromTag(string key)
    {
        var name = key.StartsWith(TagPrefix, StringComparison.Ordinal) ? key[TagPrefix.Length..] : null;
        return IsValid(name) ? name : null;
    }

    // A tag has up to 80 characters.
    [GeneratedRegex(@"^(?=.{1,72}\z)(_[a-z0-9-]{1,63}\.)?[a-z0-9][a-z0-9-]{0,62}\z")]
    private static partial Regex Form();
}
