using System.Text.Json.Serialization.Metadata;

namespace Swim.Compatibility.Tests.Lists;

/// <summary>
/// The fields that a type has in JSON, in the form of <see cref="JsonShape"/>: also those that an answer shows only at times.
/// </summary>
internal static class JsonContract
{
    private static readonly Type[] Texts =
    [
        typeof(string),
        typeof(DateTime),
        typeof(DateTimeOffset),
        typeof(byte[]),
    ];

    /// <summary>The fields of a type.</summary>
    /// <param name="source">What sends it; begins each line.</param>
    /// <param name="type">How the type is written.</param>
    public static IEnumerable<string> Of(string source, JsonTypeInfo type) =>
        Fields("", type, null).Select(field => $"{source} {field}");

    private static IEnumerable<string> Fields(string path, JsonTypeInfo type, NullabilityInfo? nullability)
    {
        var own = path.Length == 0 ? "." : path;
        var orNull = nullability?.ReadState == NullabilityState.Nullable ? " or null" : "";
        yield return $"{own}: {KindOf(type)}{orNull}";

        var inner = type.Kind switch
        {
            JsonTypeInfoKind.Enumerable => Element($"{own}[]", type, nullability),
            JsonTypeInfoKind.Dictionary => Element($"{path}.*", type, nullability),
            JsonTypeInfoKind.Object => type.Properties.SelectMany(property =>
                Fields(
                    $"{path}.{property.Name}",
                    type.Options.GetTypeInfo(property.PropertyType),
                    new NullabilityInfoContext().Create((PropertyInfo)property.AttributeProvider!)
                )
            ),
            _ => [],
        };

        foreach (var field in inner)
        {
            yield return field;
        }
    }

    private static IEnumerable<string> Element(
        string path,
        JsonTypeInfo type,
        NullabilityInfo? nullability
    ) =>
        Fields(
            path,
            type.Options.GetTypeInfo(type.ElementType!),
            nullability?.GenericTypeArguments.LastOrDefault()
        );

    private static string KindOf(JsonTypeInfo type)
    {
        var plain = Nullable.GetUnderlyingType(type.Type) ?? type.Type;

        return type.Kind switch
        {
            JsonTypeInfoKind.Enumerable => "array",
            JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary => "object",
            _ when Texts.Contains(plain) => "string",
            _ when plain == typeof(bool) => "boolean",
            _ => "number",
        };
    }
}
