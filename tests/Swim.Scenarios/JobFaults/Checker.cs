namespace Swim.Scenarios.JobFaults;

/// <summary>Judges the part of a history between two times.</summary>
internal sealed class Checker(History history, double since, double until)
{
    // R22.7: how long a paused run may continue after its process resumes.
    private const double MaxSecondsAfterResume = 2;

    // R22.7: the time in which a quorum learns of a run's success. The run is repeated if its process ends before that.
    private const double SecondsToTellSuccess = 0.5;

    private readonly Entry[] _entries = history.Entries;

    /// <summary>The breaches of the rules that hold in every fault. Where two holders are allowed, no run is compared with another.</summary>
    public IEnumerable<string> SafetyViolations(bool mayOverlap) =>
        new[] { JobMember.Endless, JobMember.Scheduled }
            .Select(history.RunsOf)
            .SelectMany(runs => runs.SelectMany((run, index) => Judge(run, mayOverlap ? [] : runs[..index])));

    /// <summary>The longest time in which the job did not run, in seconds.</summary>
    public double LongestGap(string job) => LongestGap(job, since);

    /// <summary>The longest time in which the job did not run after its first new run had begun, in seconds.</summary>
    public double LongestLaterGap(string job) =>
        LongestGap(job, Array.Find(history.RunsOf(job), run => IsInside(run.Begin))?.Begin.Time ?? since);

    /// <summary>The time in which the job ran at two or more processes, in seconds.</summary>
    public double Overlap(string job)
    {
        var coveredUntil = since;
        var countedUntil = since;
        var total = 0.0;

        foreach (var run in history.RunsOf(job))
        {
            var from = Math.Max(run.Begin.Time, countedUntil);
            var to = Math.Min(Math.Min(run.Until, coveredUntil), until);
            total += Math.Max(0, to - from);
            countedUntil = Math.Max(countedUntil, to);
            coveredUntil = Math.Max(coveredUntil, run.Until);
        }

        return total;
    }

    public int Cancellations(string job) =>
        _entries.Count(entry =>
            entry.What == EntryKind.CancellationSeen && entry.Job == job && IsInside(entry)
        );

    /// <summary>Whether the runs that were under way at the beginning have ended within the given seconds.</summary>
    public bool EndsWithin(string job, double seconds) =>
        history.RunsOf(job).All(run => run.Begin.Time >= since || run.Until <= since + seconds);

    private static string Describe(Run run) =>
        $"{run.Begin.Job} at {run.Begin.Member} (began {run.Begin.Time:F3}, number {run.Begin.Number})";

    private bool IsInside(Entry entry) => entry.Time >= since && entry.Time < until;

    private double LongestGap(string job, double from)
    {
        var coveredUntil = from;
        var longest = 0.0;

        foreach (var run in history.RunsOf(job).Where(run => run.Begin.Time < until))
        {
            longest = Math.Max(longest, run.Begin.Time - coveredUntil);
            coveredUntil = Math.Max(coveredUntil, run.Until);
        }

        return Math.Max(longest, until - coveredUntil);
    }

    private IEnumerable<string> Judge(Run run, Run[] earlier)
    {
        if (run.Pause is { } pause && IsInside(pause) && !EndsAtResume(run, pause))
        {
            yield return $"{Describe(run)} continued for over {MaxSecondsAfterResume} s after its pause.";
        }

        if (!IsInside(run.Begin))
        {
            yield break;
        }

        if (Array.Find(earlier, other => other.Until > run.Begin.Time) is { } rival)
        {
            yield return $"{Describe(run)} overlaps {Describe(rival)}.";
        }

        if (earlier is [.., var last] && !HasNumberInOrder(last.Begin, run.Begin))
        {
            yield return $"{Describe(run)} has no higher number than {Describe(last)}.";
        }

        if (Array.Find(earlier, other => IsRepeatedBy(other, run.Begin)) is { } done)
        {
            yield return $"{Describe(run)} repeats the time {run.Begin.ScheduledAt} after the success of {Describe(done)}.";
        }
    }

    private static bool HasNumberInOrder(Entry last, Entry next) =>
        last.Member == next.Member ? next.Number >= last.Number : next.Number > last.Number;

    private bool EndsAtResume(Run run, Entry pause) =>
        Next(EntryKind.Resumed, pause) is not { } resume
        || run.End?.Time <= resume.Time + MaxSecondsAfterResume;

    private bool IsRepeatedBy(Run run, Entry begin) =>
        run.End is { What: EntryKind.Succeeded } success
        && success.ScheduledAt == begin.ScheduledAt
        && success.Time < begin.Time
        && !(Next(EntryKind.Killed, success)?.Time < success.Time + SecondsToTellSuccess);

    private Entry? Next(EntryKind what, Entry after) =>
        Array.Find(_entries, entry =>
            entry.What == what && entry.Member == after.Member && entry.Time >= after.Time
        );
}
