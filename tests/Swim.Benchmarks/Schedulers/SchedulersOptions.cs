using System.Globalization;

namespace Swim.Benchmarks.Schedulers;

internal enum Scheduler
{
    Swim,
    Hangfire,
    Quartz,
}

internal enum Fault
{
    None,
    Stop,
    Kill,
    Pause,
    Rolling,
}

/// <summary>The command line of <see cref="SchedulersMode"/>.</summary>
internal sealed record SchedulersOptions
{
    public const string Usage = """
        jobs [--system swim|hangfire|quartz] [--fault none|stop|kill|pause|rolling] [--wait SECONDS] [--concurrent] [--json]
                                                          a job on three processes, beside Hangfire and Quartz on PostgreSQL;
                                                          it waits 120 s for a run after a fault; with --concurrent, their
                                                          jobs may overlap; ten minutes; not on Windows
        """;

    public Scheduler[] Systems { get; private init; } = Enum.GetValues<Scheduler>();
    public Fault[] Faults { get; private init; } = Enum.GetValues<Fault>();
    public TimeSpan Wait { get; private init; } = TimeSpan.FromSeconds(120);
    public bool IsConcurrent { get; private init; }
    public bool IsJson { get; private init; }

    public static string NameOf(Enum value) => value.ToString().ToLowerInvariant();

    /// <exception cref="FormatException">An option is unknown, or its value is wrong.</exception>
    public static SchedulersOptions Parse(string[] arguments) =>
        arguments switch
        {
            [] => new SchedulersOptions(),
            ["--json", .. var rest] => Parse(rest) with { IsJson = true },
            ["--concurrent", .. var rest] => Parse(rest) with { IsConcurrent = true },
            ["--system", var name, .. var rest] => Parse(rest) with
            {
                Systems = [Named<Scheduler>("--system", name)],
            },
            ["--fault", var name, .. var rest] => Parse(rest) with
            {
                Faults = [Named<Fault>("--fault", name)],
            },
            ["--wait", var word, .. var rest]
                when int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
                    && seconds is >= 60 and <= 3600 => Parse(rest) with
            {
                Wait = TimeSpan.FromSeconds(seconds),
            },
            ["--wait", ..] => throw new FormatException("--wait needs a number from 60 to 3600."),
            ["--system" or "--fault"] => Parse([.. arguments, ""]),
            _ => throw new FormatException($"{arguments[0]} is not an option of jobs."),
        };

    private static T Named<T>(string option, string name)
        where T : struct, Enum =>
        Enum.GetValues<T>().Where(value => NameOf(value) == name).ToArray() is [var named]
            ? named
            : throw new FormatException(
                $"{option} needs one of {string.Join(", ", Enum.GetValues<T>().Select(value => NameOf(value)))}."
            );
}
