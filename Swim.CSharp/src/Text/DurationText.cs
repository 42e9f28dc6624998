using System.Globalization;

namespace Swim;

/// <summary>Durations as people type them: <c>5</c> for seconds, <c>500ms</c>, <c>1m30s</c>, <c>00:01:30</c>.</summary>
internal static class DurationText
{
    private const int MaxLength = 64;
    private const int MaxDays = 1000;

    /// <summary>The duration, from zero to 1,000 days; null if the text is none, or could mean two.</summary>
    public static TimeSpan? Read(string text)
    {
        text = text.Trim();

        if (text.Length is 0 or > MaxLength)
        {
            return null;
        }

        var seconds = text.Contains(':') ? OfClock(text) : Number(text) ?? OfUnits(text);

        return seconds <= MaxDays * TimeSpan.SecondsPerDay
            ? TimeSpan.FromTicks((long)Math.Round(seconds.Value * TimeSpan.TicksPerSecond))
            : null;
    }

    /// <summary>What to write in place of a text that cannot be read.</summary>
    public static string Advice(string text) =>
        text.Trim().Split(':') is [var first, var second]
        && Number(first) is { } large
        && Number(second) is { } small
            ? large == 0
                ? FormattableString.Invariant($"{small}s for seconds, or {small}m for minutes")
                : FormattableString.Invariant($"{large}m{small}s for minutes, or {large}h{small}m for hours")
            : "a duration such as 5s, 500ms, 1m30s or 00:01:30";

    private static double? Number(ReadOnlySpan<char> text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value)
        && double.IsFinite(value)
            ? value
            : null;

    // To .NET, 00:30 is half an hour and 24:00:00 is 24 days.
    private static double? OfClock(string text) =>
        text.Split(':') switch
        {
            [_, _] => null,
            [var hours, var minutes, var seconds] when !hours.Contains('.') => (Number(hours) * 3600)
                + (Number(minutes) * 60)
                + Number(seconds),
            _ when TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var time)
                    && time >= TimeSpan.Zero => time.TotalSeconds,
            _ => null,
        };

    private static double? OfUnits(string text)
    {
        var number = string.Concat(text.TakeWhile(letter => char.IsAsciiDigit(letter) || letter == '.'));
        var unit = string.Concat(text.Skip(number.Length).TakeWhile(letter => !char.IsAsciiDigit(letter)));
        var rest = text[(number.Length + unit.Length)..];
        return (Number(number) * SecondsOf(unit.Trim())) + (rest.Length == 0 ? 0 : OfUnits(rest));
    }

    private static double? SecondsOf(string unit) =>
        unit.ToUpperInvariant() switch
        {
            "MS" => 0.001,
            "S" => 1,
            "M" => 60,
            "H" => 3600,
            "D" => 86_400,
            _ => null,
        };
}
