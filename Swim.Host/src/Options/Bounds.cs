using System.Text;
using static Swim.SharedItem;

namespace Swim.Host;

/// <summary>Checks of options. A check that fails throws an exception that names the field and its bound.</summary>
internal static class Bounds
{
    /// <summary>How many keys a member reads: changes at the same time at several members add up.</summary>
    public const int MaxKeysRead = 64;

    private const int MaxMemberNameLength = 255;

    public static void Require(bool condition, string field, string bound)
    {
        if (!condition)
        {
            throw new ArgumentException($"{field} {bound}.", field);
        }
    }

    /// <summary>Checks a value, and names it in the message. The message is built only if the check fails.</summary>
    public static void Require<T>(bool condition, string field, string bound, T value)
    {
        if (!condition)
        {
            Require(false, field, FormattableString.Invariant($"{bound}, but is {value}"));
        }
    }

    public static void RequireDuration(TimeSpan value, string field) =>
        Require(IsDuration(value), field, "must be more than zero and at most one day", value);

    /// <summary>Whether a duration is more than zero and at most one day.</summary>
    public static bool IsDuration(TimeSpan value) => value > TimeSpan.Zero && value <= TimeSpan.FromDays(1);

    public static void RequireDurationOrZero(TimeSpan value, string field) =>
        Require(value == TimeSpan.Zero || IsDuration(value), field, "must be from zero to one day", value);

    public static void RequirePath(string? path, string field, string orElse) =>
        Require(path?.Trim() is not "", field, $"must be the path of a file, or null {orElse}");

    public static void RequireNoNull(IEnumerable<object?>? items, string field) =>
        Require(items?.Contains(null) == false, field, "must not be or contain null");

    /// <summary>Reads an option from its text. The message of a fault begins with <paramref name="problem"/>.</summary>
    public static T Parsed<T>(Func<string, T> parse, string text, string problem, string? field = null)
    {
        try
        {
            return parse(text);
        }
        catch (FormatException exception)
        {
            throw new ArgumentException($"{problem} {exception.Message}", field, exception);
        }
    }

    public static void RequireCapacity(int value, string field) =>
        Require(value is >= 1 and <= 1 << 20, field, "must be from 1 to 1048576", value);

    /// <summary>Checks the key of a state, or the name of an event or a query (R17.2).</summary>
    public static void RequireName(string name, string field) => RequireLength(name, MaxKeyLength, field);

    /// <summary>Checks that a text has from one to so many characters. The message quotes it and says how many it has.</summary>
    public static void RequireLength(string? text, int most, string field)
    {
        if (text is null || text.Length < 1 || text.Length > most)
        {
            Require(false, field, $"must have from 1 to {most} characters, but {LengthOf(text)}");
        }
    }

    /// <summary>Checks a name that a user chose, which must not be one of the library itself.</summary>
    public static void RequireOwnName(string name, string field)
    {
        RequireName(name, field);

        if (name.StartsWith(ReservedPrefix, StringComparison.Ordinal))
        {
            var quoted = PrintableText.Quoted(name);
            Require(
                false,
                field,
                $"must not begin with {ReservedPrefix}, which is for the library itself, but is {quoted}"
            );
        }
    }

    public static void RequireContent(ReadOnlyMemory<byte> content, string field) =>
        Require(
            content.Length <= MaxLength,
            field,
            $"must have at most {MaxLength} bytes, and not {content.Length}"
        );

    /// <summary>Checks what a member says of itself, which must leave room for its traits and for so many bytes about its keys.</summary>
    public static void RequireMetadata(
        string? name,
        IReadOnlyDictionary<string, string> tags,
        int keyBytes,
        string field
    )
    {
        if (name is not null)
        {
            RequireLength(name, MaxMemberNameLength, "Name");
        }

        Require(tags is not null, field, "must be set");

        foreach (var (key, value) in tags!)
        {
            RequireTag(key, value, field);
        }

        // The version, the instance id and the count of the tags; then each text after its length.
        var length = 19 + SizeOf(name ?? "") + tags.Sum(tag => SizeOf(tag.Key) + SizeOf(tag.Value));
        var most = MaxLength - keyBytes - MemberTraits.MaxSize;

        if (length > most)
        {
            var own = tags.Where(tag =>
                !tag.Key.StartsWith(SharedItem.ReservedPrefix, StringComparison.Ordinal)
            );
            var advice = own.OrderByDescending(tag => SizeOf(tag.Value)).FirstOrDefault().Key is { } largest
                ? $"The largest tag is {PrintableText.Quoted(largest)}: shorten or remove it"
                : "Use fewer or shorter names for topics and jobs";
            Require(
                false,
                field,
                $"must take at most {most} bytes with the name and the subscriptions, and not {length}. {advice}"
            );
        }

        static long SizeOf(string text) => sizeof(ushort) + Encoding.UTF8.GetByteCount(text);
    }

    public static bool IsName(string name) => name is { Length: >= 1 and <= MaxKeyLength };

    private static void RequireTag(string key, string? value, string field)
    {
        if (!IsName(key))
        {
            var fault = key.Length == 0 ? "one key is empty" : $"the key {LengthOf(key)}";
            Require(false, field, $"must have keys of 1 to {MaxKeyLength} characters, but {fault}");
        }

        if (value is null)
        {
            Require(
                false,
                field,
                $"must not contain null, but the tag {PrintableText.Quoted(key)} has no value"
            );
        }
    }

    private static string LengthOf(string? text) =>
        text switch
        {
            null => "is not set",
            "" => "is empty",
            _ => $"{PrintableText.Quoted(text)} has {text.Length}",
        };
}
