using System.Globalization;

namespace Swim.Scenarios.Kubernetes;

/// <summary>The moment at which the process of a frozen pod continued.</summary>
internal sealed record Thaw(string Pod, double At);

/// <summary>What the runs of <see cref="ObservedJob"/> have written so far.</summary>
internal sealed class JobJournal
{
    // R22.7: how long a paused run may continue after its process resumes.
    private const double MaxSecondsAfterThaw = 2;

    private readonly Run[] _runs =
    [
        .. Directory
            .EnumerateFiles(ObservedJob.Folder, "*.run")
            .Select(Read)
            .Where(run => run.Pulses.Length > 0)
            .OrderBy(run => run.Pulses[0]),
    ];

    /// <summary>The pod whose run began last, if that is still at work.</summary>
    public string? Holder => _runs is [.., var last] && last.Pulses[^1] > Clock.Now - 1 ? last.Pod : null;

    /// <summary>The longest time in which no run worked, which is at least the interval at which a run writes the time.</summary>
    public double LongestGap(double since, double until)
    {
        double[] times =
        [
            since,
            .. _runs.SelectMany(run => run.Pulses).Where(time => time > since && time < until).Order(),
            until,
        ];
        return times.Zip(times.Skip(1), (one, next) => next - one).Max();
    }

    /// <summary>The overlaps since this time, and the takeovers without a higher number.</summary>
    public IEnumerable<string> Violations(double since, Thaw? thaw)
    {
        foreach (var (run, next) in _runs.Zip(_runs.Skip(1)))
        {
            var late = run.Pulses.Where(time => time > since && time > next.Pulses[0]);

            if (late.Any(time => !IsJustAfterThaw(run, time, thaw)))
            {
                yield return $"The job ran at {run.Pod} for {run.Pulses[^1] - next.Pulses[0]:F1} s after it had begun at {next.Pod}.";
            }

            if (next.Pulses[0] > since && next.Pod != run.Pod && next.Number <= run.Number)
            {
                yield return $"The job has no higher number at {next.Pod} than it had at {run.Pod}.";
            }
        }
    }

    private static bool IsJustAfterThaw(Run run, double time, Thaw? thaw) =>
        run.Pod == thaw?.Pod && time >= thaw.At && time <= thaw.At + MaxSecondsAfterThaw;

    private static Run Read(string path)
    {
        var name = Path.GetFileName(path).Split('_');
        using var file = new StreamReader(
            File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite)
        );

        // The last line is empty, or not yet complete.
        var lines = file.ReadToEnd().Split('\n')[..^1];
        var culture = CultureInfo.InvariantCulture;
        return new Run(
            name[0],
            long.Parse(name[1], culture),
            [.. lines.Select(line => double.Parse(line, culture))]
        );
    }

    private sealed record Run(string Pod, long Number, double[] Pulses);
}
