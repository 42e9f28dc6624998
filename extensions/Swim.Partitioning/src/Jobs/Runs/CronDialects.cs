using System.Text.RegularExpressions;

namespace Swim.Partitioning;

/// <summary>
/// Reads the fields of a cron expression that may come from another scheduler. An expression whose meaning depends on its scheduler is refused, with the
/// expression to write instead.
/// </summary>
internal static partial class CronDialects
{
    private static readonly string[] DayNames = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

    /// <summary>Returns the fields in the syntax of Cronos, which has no year.</summary>
    /// <exception cref="FormatException">The expression has a year, or another scheduler would run it at other times.</exception>
    public static string[] Read(string text, string[] fields)
    {
        var problem = fields switch
        {
            [_, _, "?", _, _, _] or [_, _, not "0", _, "?", _] => OfEventBridge(fields),
            { Length: 7 } => OfYear(fields[6]) ?? OfNumberedWeekday(fields[..6]),
            [.., "?", _, _] and { Length: 5 or 6 } => OfNumberedWeekday(fields),
            [_, _, not "*", _, not ("*" or "?")] => OfBothDays(fields),
            _ => null,
        };

        return problem is not null ? throw new FormatException($"Schedule is '{text}'. {problem}")
            : fields.Length == 7 ? fields[..6]
            : fields;
    }

    private static string? OfYear(string year) =>
        year == "*"
            ? null
            : $"Its last field is the year '{year}', but a schedule repeats every year. Leave that field out, or write 'never' for a job that runs only on request.";

    /// <summary>Amazon EventBridge has six fields too, but begins with the minute and ends with the year. The place of its question mark shows that.</summary>
    private static string OfEventBridge(string[] fields) =>
        OfYear(fields[5])
        ?? $"Its question mark is not in a field of days. Write '{WithDayNames(fields[..5], sunday: 1)}' if the expression is for Amazon EventBridge, which ends with the year, "
            + $"or '{string.Join(' ', fields).Replace('?', '*')}' if it begins with the second.";

    /// <summary>Quartz calls Sunday 1, and cron calls it 0 or 7. Quartz requires a question mark, but Spring and Hangfire allow one too.</summary>
    private static string? OfNumberedWeekday(string[] fields)
    {
        var days = DayNumber().Matches(fields[^1]);

        return days.Count == 0 || days.Any(day => day.Value[^1] == '0')
            ? null
            : $"Schedulers number the weekdays differently, so name them. Write '{WithDayNames(fields, sunday: 1)}' if the expression is for Quartz, where 1 is Sunday, "
                + $"or '{WithDayNames(fields, sunday: 0)}' if 1 is Monday, as in cron, Hangfire and Spring.";
    }

    /// <summary>Classic cron runs when either day matches, and Cronos when both do. An expression with seconds cannot come from classic cron.</summary>
    private static string OfBothDays(string[] fields) =>
        $"It has a day of the month and a weekday. If both must match, as in Hangfire, write '0 {string.Join(' ', fields)}'. If one is enough, as in a crontab, "
        + $"add two jobs, with '{string.Join(' ', fields[..4])} *' and '{fields[0]} {fields[1]} * {fields[3]} {fields[4]}'.";

    private static string WithDayNames(string[] fields, int sunday)
    {
        var weekday = DayNumber()
            .Replace(fields[^1], day => DayNames[(day.Value[^1] - '0' + 7 - sunday) % 7]);

        // A step without an end runs until the last day of the week, which is Saturday if Sunday is 1, and Sunday for Cronos.
        weekday = sunday == 1 ? OpenStep().Replace(weekday, "$1-SAT/") : weekday;
        return string.Join(' ', [.. fields[..^1], weekday]);
    }

    // A number after # is the week of the month, and a number after / is a step.
    [GeneratedRegex("(?<![#/0-9])0?[0-7](?![0-9])")]
    private static partial Regex DayNumber();

    [GeneratedRegex("(?<=^|,)([A-Z]{3})/")]
    private static partial Regex OpenStep();
}
