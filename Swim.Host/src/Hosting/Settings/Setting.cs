using System.Globalization;
using System.Numerics;

namespace Swim.Host;

/// <summary>
/// Reads one setting from the last source that has it; null if its value is empty. A value that is unreadable or ambiguous causes a
/// <see cref="FormatException"/> that names the setting, the value, and what to write.
/// </summary>
/// <param name="values">The values of the setting in all sources and spellings; at least one.</param>
internal sealed class Setting(List<ConfiguredValue> values)
{
    // What a shell or a file of secrets can leave around a name: blanks, quotes and a byte order mark.
    private static readonly char[] Wrapping = [.. " \"'\u2018\u2019\u201C\u201D\u200B\uFEFF"];

    private readonly List<ConfiguredValue> _latest = Latest(values);

    /// <summary>The name as the last source spells it.</summary>
    public string Key => _latest[0].Setting.Key;

    public bool IsEmpty => _latest.TrueForAll(value => string.IsNullOrWhiteSpace(value.Value));

    private string Path => _latest[0].Setting.Path;

    public static string[] AtCommas(string text) =>
        text.Split([',', ';'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>Whether a later source than this setting's gives the other setting a value.</summary>
    public bool IsBefore(Setting other) =>
        other._latest.Exists(value => value.Value is not null && value.Layer > _latest[0].Layer);

    /// <summary>The value as it is written, even if it is empty.</summary>
    public string? Raw() =>
        InOneForm(_latest) is [{ Key: "" } only]
            ? only.Value
            : throw new FormatException($"{Path} is a list or a section. Write one value.");

    public string? Text() => Raw() is { } text && !string.IsNullOrWhiteSpace(text) ? text : null;

    public string? Name() => Raw() is { } text ? Unwrapped(text) : null;

    public List<string> Names() => Entries(AtCommas).ConvertAll(Unwrapped);

    public TimeSpan? Period() => Duration(doubtfulSeconds: 10_000);

    public TimeSpan? Timeout() => Duration(doubtfulSeconds: 1000);

    public T? Number<T>()
        where T : struct, IBinaryInteger<T> =>
        Text() is not { } text ? null
        : T.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number) ? number
        : throw Wrong("a whole number, without a unit");

    public bool? Switch() =>
        Text()?.Trim().ToUpperInvariant() switch
        {
            null => null,
            "TRUE" or "ON" or "YES" or "1" => true,
            "FALSE" or "OFF" or "NO" or "0" => false,
            _ => throw Wrong("true or false"),
        };

    /// <summary>One of the names of an enumeration. A number is refused, because <c>Encryption=1</c> looks like "on" and would mean Preferred.</summary>
    public T? Choice<T>()
        where T : struct, Enum
    {
        if (Text()?.Trim() is not { } text)
        {
            return null;
        }

        var names = Enum.GetNames<T>();
        var nearest = Spelling.Nearest(text, names) is { } near ? $"; the nearest is {near}" : "";
        return names.Contains(text, StringComparer.OrdinalIgnoreCase)
            ? Enum.Parse<T>(text, ignoreCase: true)
            : throw Wrong($"one of {string.Join(", ", names)}{nearest}");
    }

    /// <summary>The entries of a text or an array.</summary>
    public List<string> Entries(Func<string, string[]> split) => EntriesOf(_latest, split);

    /// <summary>
    /// Adds the tags of a section, and those of the last list of <c>KEY=VALUE</c>. Each tag of a section is a setting of its own, so a later
    /// source changes only the tags that it names.
    /// </summary>
    public void AddTo(IDictionary<string, string> tags)
    {
        var isArray = values.Exists(value => value.Key == "0");
        var isListed = values.ToLookup(value =>
            value.Key.Length == 0 || (isArray && value.Key.All(char.IsAsciiDigit))
        );
        var list = Latest([.. isListed[true]]);
        var listed = EntriesOf(list, AtCommas).Select(text => (list[0].Layer, Tag: Pair(text)));
        var named =
            from value in isListed[false]
            where value.Value is not null
            select (value.Layer, Tag: (value.Key, Value: Unnested(value)));

        foreach (var (_, (key, value)) in named.Concat(listed).OrderBy(one => one.Layer))
        {
            tags[key] = value;
        }
    }

    /// <summary>Checks a name that members compare. It is not corrected, because members that have the uncorrected name would form another cluster.</summary>
    private string Unwrapped(string name) =>
        name.Trim().Trim(Wrapping) is var bare && bare != name
            ? throw new FormatException(
                $"{Path} has quotes, a blank or a line end around it. Write {bare} alone."
            )
            : name;

    private static List<ConfiguredValue> Latest(List<ConfiguredValue> values)
    {
        var last = values.Max(value => (int?)value.Layer);
        return values.FindAll(value => value.Layer == last);
    }

    /// <summary>Refuses two spellings, or a text beside an array, in one source, because nothing tells which of them is meant.</summary>
    private static List<ConfiguredValue> InOneForm(List<ConfiguredValue> values) =>
        values.DistinctBy(value => (value.Setting.Key, value.Key.Length == 0)).ToList()
            is [var one, var other, ..]
            ? throw new FormatException(
                $"{one.Path} and {other.Path} are the same setting. Remove one of them."
            )
            : values;

    private static List<string> EntriesOf(List<ConfiguredValue> values, Func<string, string[]> split) =>
        [
            .. InOneForm(values)
                .Where(value => value.Value is not null)
                .SelectMany(value => value.Key.Length == 0 ? split(value.Value!) : [Unnested(value)]),
        ];

    private static string Unnested(ConfiguredValue value) =>
        value.Key.Split(':') is [var entry, _, ..]
            ? throw new FormatException(
                $"{value.Setting.Path}:{entry} is a list or a section. Write one value."
            )
            : value.Value!;

    private (string Key, string Value) Pair(string text) =>
        text.Split('=', 2, StringSplitOptions.TrimEntries) is [[not ('"' or '\''), ..] key, var value]
        && !value.Split(' ').Skip(1).Any(word => word.IndexOf('=') > 0)
            ? (key, value)
            : throw new FormatException(
                $"{Path} has '{text}', which is not one tag. Write KEY=VALUE with commas between the tags and without quotes, as in zone=eu-1,role=web."
            );

    /// <summary>
    /// Reads a duration. A number without a unit is refused from <paramref name="doubtfulSeconds"/> on, because it was most likely meant in milliseconds.
    /// </summary>
    private TimeSpan? Duration(int doubtfulSeconds) =>
        Text() is not { } text ? null
        : long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= doubtfulSeconds
            ? throw Wrong($"{number}ms for milliseconds, or {number}s for seconds")
        : DurationText.Read(text) ?? throw Wrong(DurationText.Advice(text));

    private FormatException Wrong(string advice) => new($"{Path} is '{Raw()}'. Write {advice}.");
}
