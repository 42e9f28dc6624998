using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The stack trace of an error of a job.</summary>
/// <param name="Job">The name of the job.</param>
/// <param name="Error">The <see cref="JobRunRecord.Error"/> of its runs.</param>
/// <param name="Trace">The text of the exception of the latest such run.</param>
internal sealed record FailureTrace(string Job, string Error, string Trace);

/// <summary>
/// The stack traces of the latest errors of jobs at one member. They show paths and whole messages, so they are in no state and in no report.
/// Any thread may use it.
/// </summary>
internal sealed class FailureTraces
{
    public const int MaxTraces = 500;
    public const int MaxLength = 8000;

    private readonly Lock _lock = new();
    private readonly List<FailureTrace> _traces = [];

    public static FailureTraces Of(IMemberContext member) => member.GetOrAdd(_ => new FailureTraces());

    public void Add(string job, string error, Exception failure)
    {
        var trace = new FailureTrace(job, error, Shorten(failure.ToString()));

        lock (_lock)
        {
            _traces.RemoveAll(one => one.Job == job && one.Error == error);
            _traces.Add(trace);

            // A job whose message differs each time must not displace the traces of the others.
            if (_traces.Count(one => one.Job == job) > RunHistory.MaxRuns)
            {
                _traces.RemoveAt(_traces.FindIndex(one => one.Job == job));
            }
            else if (_traces.Count > MaxTraces)
            {
                _traces.RemoveAt(0);
            }
        }
    }

    public FailureTrace[] Find(string job)
    {
        lock (_lock)
        {
            return [.. _traces.Where(one => one.Job == job)];
        }
    }

    /// <summary>Shortens a trace by cutting out its middle. The end is kept, because the frames come after a message of any length.</summary>
    private static string Shorten(string text) =>
        text.Length <= MaxLength ? text : $"{text[..(MaxLength / 2)]}\n...\n{text[^((MaxLength / 2) - 5)..]}";
}
