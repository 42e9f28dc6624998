using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace Swim.Host;

/// <summary>
/// Reads the value of one setting; null if it is empty. One that cannot be read throws a <see cref="FormatException"/> that names
/// the setting, the value, and what to write.
/// </summary>
internal static class SettingValues
{
    /// <summary>The value as it is written, even if it is empty.</summary>
    public static string? Raw(this IConfigurationSection setting) =>
        setting.GetChildren().Any(HasValue)
            ? throw new FormatException($"{setting.Path} is a list or a section. Write one value.")
            : setting.Value;

    public static bool HasValue(this IConfigurationSection setting) =>
        setting.AsEnumerable().Any(entry => entry.Value is not null);

    public static string? Text(this IConfigurationSection setting) =>
        string.IsNullOrWhiteSpace(setting.Raw()) ? null : setting.Value;

    public static TimeSpan? Period(this IConfigurationSection setting) =>
        Duration(setting, doubtfulSeconds: 10_000);

    public static TimeSpan? Timeout(this IConfigurationSection setting) =>
        Duration(setting, doubtfulSeconds: 1000);

    public static T? Number<T>(this IConfigurationSection setting)
        where T : struct, IParsable<T> =>
        setting.Text() is not { } text ? null
        : T.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number
        : throw Wrong(setting, "a whole number, without a unit");

    public static bool? Switch(this IConfigurationSection setting) =>
        setting.Text()?.Trim().ToUpperInvariant() switch
        {
            null => null,
            "TRUE" or "ON" or "YES" or "1" => true,
            "FALSE" or "OFF" or "NO" or "0" => false,
            _ => throw Wrong(setting, "true or false"),
        };

    public static T? Choice<T>(this IConfigurationSection setting)
        where T : struct, Enum
    {
        if (setting.Text() is not { } text)
        {
            return null;
        }

        // .NET combines names with commas between them into another one.
        if (
            !text.Contains(',')
            && Enum.TryParse<T>(text, ignoreCase: true, out var choice)
            && Enum.IsDefined(choice)
        )
        {
            return choice;
        }

        var names = Enum.GetNames<T>();
        var nearest = Spelling.Nearest(text, names) is { } name ? $"; the nearest is {name}" : "";
        throw Wrong(setting, $"one of {string.Join(", ", names)}{nearest}");
    }

    /// <summary>Adds the entries of one text, and then those of a list: two sources may have given one each.</summary>
    public static void AddTo(
        this IConfigurationSection setting,
        IList<string> list,
        Func<string, string[]> split
    )
    {
        foreach (
            var entry in split(setting.Value ?? "").Concat(setting.GetChildren().Select(Raw).OfType<string>())
        )
        {
            list.Add(entry);
        }
    }

    public static string[] AtCommas(string text) =>
        text.Split([',', ';'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>Adds the tags of a section, of a list of <c>KEY=VALUE</c>, or of one text with commas between these.</summary>
    public static void AddTo(this IConfigurationSection setting, IDictionary<string, string> tags)
    {
        var isList = setting["0"] is not null;

        foreach (var tag in setting.GetChildren().Where(HasValue))
        {
            if (isList && tag.Key.All(char.IsAsciiDigit))
            {
                AddPair(tag, tag.Raw()!);
            }
            else
            {
                tags[tag.Key] = tag.Raw()!;
            }
        }

        foreach (var pair in AtCommas(setting.Value ?? ""))
        {
            AddPair(setting, pair);
        }

        void AddPair(IConfigurationSection source, string pair)
        {
            if (pair.Split('=', 2, StringSplitOptions.TrimEntries) is not [{ Length: > 0 } key, var value])
            {
                throw Wrong(source, "KEY=VALUE, as in zone=eu-1");
            }

            tags[key] = value;
        }
    }

    /// <summary>A bare number from the doubtful one on was most likely meant in milliseconds.</summary>
    private static TimeSpan? Duration(IConfigurationSection setting, int doubtfulSeconds) =>
        setting.Text() is not { } text ? null
        : long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= doubtfulSeconds
            ? throw Wrong(setting, $"{number}ms for milliseconds, or {number}s for seconds")
        : DurationText.Read(text) ?? throw Wrong(setting, DurationText.Advice(text));

    private static FormatException Wrong(IConfigurationSection setting, string advice) =>
        new($"{setting.Path} is '{setting.Value}'. Write {advice}.");
}
