using System.Globalization;
using System.Numerics;
using Microsoft.Extensions.Configuration;

namespace Swim.Host;

/// <summary>
/// Reads the value of one setting; null if the value is empty. An unreadable value causes a <see cref="FormatException"/> that names the setting, the value,
/// and what to write. A value that the binder of .NET accepted in the first release keeps its meaning, and causes a warning.
/// </summary>
/// <param name="name">The documented spelling of the setting's name.</param>
/// <param name="section">The setting's place in the configuration.</param>
/// <param name="report">Gets the warnings.</param>
internal sealed class Setting(string name, IConfigurationSection section, SettingsReport report)
{
    public string Name => name;

    public string Path => section.Path;

    public string? Value => section.Value;

    public static bool HasValue(IConfigurationSection section) =>
        section.AsEnumerable().Any(entry => entry.Value is not null);

    public static string[] AtCommas(string text) =>
        text.Split([',', ';'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    public Setting ReportingTo(SettingsReport other) => new(name, section, other);

    public void Report(string message, SettingSeverity severity = SettingSeverity.Warning) =>
        report.Problems.Add(new SettingProblem(section.Key, message, severity));

    /// <summary>Notes that this value of the options came from the configuration, and returns it.</summary>
    public string? Noted(string? text)
    {
        report.NoteValue(name, text);
        return text;
    }

    /// <summary>The value as it is written, even if it is empty.</summary>
    public string? Raw()
    {
        if (IsNested(section))
        {
            var isForKeys = name is "KeysFile" or "Encryption" && UnknownSettings.AsksForAnything(section);
            Report(
                NestedMessage(section),
                isForKeys ? SettingSeverity.ErrorWithoutKeys : SettingSeverity.Warning
            );
        }

        return Value;
    }

    public string? Text() => string.IsNullOrWhiteSpace(Raw()) ? null : Value;

    public TimeSpan? Period() => Duration(doubtfulSeconds: 10_000);

    public TimeSpan? Timeout() => Duration(doubtfulSeconds: 1000);

    public T? Number<T>()
        where T : struct, IBinaryInteger<T>
    {
        if (Text()?.Trim() is not { } text)
        {
            return null;
        }

        var isHex = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase);
        var style = isHex ? NumberStyles.HexNumber : NumberStyles.Integer;
        return T.TryParse(isHex ? text[2..] : text, style, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Wrong("a whole number, without a unit");
    }

    public bool? Switch() =>
        Text()?.Trim().ToUpperInvariant() switch
        {
            null => null,
            "TRUE" or "ON" or "YES" or "1" => true,
            "FALSE" or "OFF" or "NO" or "0" => false,
            _ => throw Wrong("true or false"),
        };

    public T? Choice<T>()
        where T : struct, Enum
    {
        if (Text() is not { } text)
        {
            return null;
        }

        var names = Enum.GetNames<T>();

        if (!Enum.TryParse<T>(text, ignoreCase: true, out var choice) || !Enum.IsDefined(choice))
        {
            var nearest = Spelling.Nearest(text, names) is { } near ? $"; the nearest is {near}" : "";
            throw Wrong($"one of {string.Join(", ", names)}{nearest}");
        }

        // Enum.TryParse combines comma-separated names like flags, which can give the value of another name.
        if (text.Contains(','))
        {
            Report($"{Path} is '{text}', which counts as {choice}. Write one of {string.Join(", ", names)}.");
        }

        return choice;
    }

    /// <summary>
    /// Adds the entries of the setting's own text, and then those of its child list. Two sources of configuration may have given one form each.
    /// </summary>
    public void AddTo(IList<string> list, Func<string, string[]> split)
    {
        var children = section.GetChildren().ToList();

        foreach (
            var entry in split(Value ?? "").Concat(children.Select(child => child.Value).OfType<string>())
        )
        {
            list.Add(Noted(entry)!);
        }

        foreach (var nested in children.Where(IsNested))
        {
            if (name is "Seeds" or "Keys")
            {
                report.NestedEntries.Add((name, NestedMessage(nested)));
            }
            else
            {
                Report(NestedMessage(nested));
            }
        }
    }

    /// <summary>Adds the tags of a section, of a list of <c>KEY=VALUE</c>, or of one text with commas between these.</summary>
    public void AddTo(IDictionary<string, string> tags)
    {
        var isList = section["0"] is not null;

        foreach (var tag in section.GetChildren())
        {
            if (IsNested(tag))
            {
                Report(NestedMessage(tag));
            }

            if (tag.Value is not { } value)
            {
                continue;
            }

            if (!isList || !tag.Key.All(char.IsAsciiDigit))
            {
                tags[tag.Key] = value;
            }
            else if (!TryAddPair(tags, value))
            {
                tags[tag.Key] = value;
                Report(
                    $"{tag.Path} is '{value}', which gives a tag with the key {tag.Key}. Write KEY=VALUE, as in zone=eu-1."
                );
            }
        }

        foreach (var pair in AtCommas(Value ?? ""))
        {
            if (!TryAddPair(tags, pair))
            {
                Report(
                    $"{Path} has '{pair}', which is no tag and is left out. Write KEY=VALUE, as in zone=eu-1."
                );
            }
        }
    }

    private static bool TryAddPair(IDictionary<string, string> tags, string pair)
    {
        if (pair.Split('=', 2, StringSplitOptions.TrimEntries) is not [{ Length: > 0 } key, var value])
        {
            return false;
        }

        tags[key] = value;
        return true;
    }

    private static bool IsNested(IConfigurationSection section) => section.GetChildren().Any(HasValue);

    private static string NestedMessage(IConfigurationSection section) =>
        $"{section.Path} is a list or a section, which is not read. Write one value.";

    /// <summary>
    /// Reads a duration. A number without a unit is refused from <paramref name="doubtfulSeconds"/> on, because it was most likely meant in milliseconds.
    /// </summary>
    private TimeSpan? Duration(int doubtfulSeconds)
    {
        if (Text() is not { } text)
        {
            return null;
        }

        if (long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= doubtfulSeconds)
        {
            throw Wrong($"{number}ms for milliseconds, or {number}s for seconds");
        }

        if (DurationText.Read(text) is { } duration)
        {
            return duration;
        }

        // To .NET, 00:30 is hours and minutes.
        if (TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var time) && time >= TimeSpan.Zero)
        {
            Report(
                $"{Path} is '{text}', which counts as {time.TotalMinutes} minutes. Write {DurationText.Advice(text)}."
            );
            return time;
        }

        throw Wrong(DurationText.Advice(text));
    }

    private FormatException Wrong(string advice) => new($"{Path} is '{Value}'. Write {advice}.");
}
