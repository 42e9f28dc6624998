namespace Swim.Benchmarks.Schedulers;

/// <summary>A run of the job, which has no end while it is in progress or paused.</summary>
internal sealed record Run(DateTimeOffset Began, DateTimeOffset? Ended);

/// <summary>What the runs show between two times. No figure relies on what a scheduler says about itself.</summary>
/// <param name="runs">All runs, in the order in which they began.</param>
/// <param name="since">The beginning of a run.</param>
/// <param name="until">The end of the observation.</param>
internal sealed class Figures(Run[] runs, DateTimeOffset since, DateTimeOffset until)
{
    // How long before its scheduled time a run may begin. A timer may fire early, and that run must not count as a whole period late.
    private static readonly TimeSpan Earliness = TimeSpan.FromMilliseconds(100);

    private readonly DateTimeOffset[] _beginnings =
    [
        .. runs.Select(run => run.Began).Where(began => began >= since && began < until),
        until,
    ];

    /// <summary>The longest time from the beginning of a run to that of the next, or to the end of the observation.</summary>
    public double LongestGapSeconds =>
        Math.Round(_beginnings.Zip(_beginnings.Skip(1), (one, next) => next - one).Max().TotalSeconds, 1);

    /// <summary>The runs that were still unfinished when the next began. A paused run counts, because it continues later.</summary>
    public int Overlaps =>
        runs.Zip(runs.Skip(1))
            .Count(pair => pair.Second.Began >= since && !(pair.First.Ended <= pair.Second.Began));

    /// <summary>The median time from a scheduled time to the next beginning of a run, so a skipped time counts as late.</summary>
    public double LateMs => Math.Round(Report.Quantile([.. DueTimes().Select(LatenessMs)], 0.5) ?? 0, 1);

    private double LatenessMs(DateTimeOffset due) =>
        Math.Max(0, (_beginnings.First(began => began >= due - Earliness) - due).TotalMilliseconds);

    private IEnumerable<DateTimeOffset> DueTimes()
    {
        const int Period = SchedulerProgram.PeriodSeconds;
        var first = DateTimeOffset.FromUnixTimeSeconds(((since.ToUnixTimeSeconds() / Period) + 1) * Period);

        for (var due = first; due < until; due = due.AddSeconds(Period))
        {
            yield return due;
        }
    }
}
