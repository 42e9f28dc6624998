using System.Text.Json;

namespace Swim.AspNetCore;

/// <summary>The names that values of enums have in the JSON, and in the output of the tool.</summary>
internal static class EnumNames
{
    /// <summary>As in <c>probe-failed</c>; the number of a value that has no name.</summary>
    public static string Hyphenated<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    /// <summary>The value with that name; null if this version lacks it.</summary>
    public static T? Parse<T>(string name)
        where T : struct, Enum =>
        Enum.TryParse<T>(name.Replace("-", ""), ignoreCase: true, out var value) ? value : null;
}
