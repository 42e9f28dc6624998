using System.Collections.Frozen;
using System.Globalization;
using System.Net;

namespace Swim.Yarp;

/// <summary>The values that a text carries exactly from one instance to another: texts, Booleans, numbers, enums, times, GUIDs and addresses.</summary>
internal static class PlainValues
{
    private static readonly FrozenDictionary<Type, Func<string, object>> Parsers = new Dictionary<
        Type,
        Func<string, object>
    >
    {
        [typeof(DateTime)] = text => DateTime.Parse(text, Invariant, DateTimeStyles.RoundtripKind),
        [typeof(DateTimeOffset)] = text => DateTimeOffset.Parse(text, Invariant),
        [typeof(TimeSpan)] = text => TimeSpan.Parse(text, Invariant),
        [typeof(Guid)] = text => Guid.Parse(text),
        [typeof(IPAddress)] = IPAddress.Parse,
        [typeof(IPEndPoint)] = IPEndPoint.Parse,
    }.ToFrozenDictionary();

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    public static bool Includes(Type type) =>
        Parsers.ContainsKey(Unwrap(type)) || Type.GetTypeCode(Unwrap(type)) >= TypeCode.Boolean;

    public static string? TextOf(object? value) =>
        value is IFormattable formattable
            ? formattable.ToString(value is DateTime or DateTimeOffset ? "O" : null, Invariant)
            : value?.ToString();

    public static object? Parse(string? text, Type type) =>
        text is null ? null
        : Unwrap(type).IsEnum ? Enum.Parse(Unwrap(type), text)
        : Parsers.TryGetValue(Unwrap(type), out var parse) ? parse(text)
        : Convert.ChangeType(text, Unwrap(type), Invariant);

    private static Type Unwrap(Type type) => Nullable.GetUnderlyingType(type) ?? type;
}
