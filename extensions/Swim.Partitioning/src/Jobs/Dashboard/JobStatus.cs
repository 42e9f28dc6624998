using Swim.Host;

namespace Swim.Partitioning;

/// <summary>What one member reports of one of its jobs or leaders.</summary>
/// <param name="Name">The name of the job.</param>
/// <param name="KeyName">Its name in the keys of its states, which tells two jobs of one name apart.</param>
/// <param name="IsLeader">Whether it is a leader.</param>
/// <param name="IsHolder">Whether this member holds it.</param>
/// <param name="Schedule">Its schedule, if it has one.</param>
/// <param name="TimeZone">The time zone of the schedule.</param>
/// <param name="Waits">The hint that says why no member can run it.</param>
/// <param name="Overdue">The hint that says that its run takes too long.</param>
internal sealed record JobReport(
    string Name,
    string KeyName,
    bool IsLeader,
    bool IsHolder,
    string? Schedule,
    string? TimeZone,
    string? Waits,
    string? Overdue
);

/// <summary>How a job is doing in the whole cluster, judged from its shared runs and the reports of the members that have it.</summary>
/// <param name="name">The name of the job.</param>
/// <param name="state">The bytes of its <see cref="JobState"/>.</param>
/// <param name="reports">The reports. There are none if only its runs are left.</param>
/// <param name="runs">Its <see cref="DecisiveRuns"/>.</param>
internal sealed class JobStatus(
    string name,
    ReadOnlyMemory<byte> state,
    ReportedJob reports,
    IReadOnlyList<JobRunRecord> runs,
    DateTimeOffset now
)
{
    // A job without a schedule may run without end, so it has recovered when it has run for this long. The health check agrees.
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(10);

    // A nightly job that hangs is overdue only a day later. So a run is called slow when it takes several times as long as any recent
    // success, and long enough that a busy machine does not explain it.
    private const int SlowFactor = 5;
    private static readonly TimeSpan ShortestSlowRun = TimeSpan.FromMinutes(1);

    public static IReadOnlyDictionary<string, PageTone> Tones { get; } =
        new Dictionary<string, PageTone>
        {
            ["ok"] = PageTone.Good,
            ["running"] = PageTone.Good,
            ["leading"] = PageTone.Good,
            ["slow"] = PageTone.Warning,
            ["interrupted"] = PageTone.Warning,
            ["vacant"] = PageTone.Warning,
            ["blocked"] = PageTone.Bad,
            ["overdue"] = PageTone.Bad,
            ["failing"] = PageTone.Bad,
        };

    public string Name => name;

    public ReadOnlyMemory<byte> State => state;

    public int Members => reports.Members;

    /// <inheritdoc cref="ReportedJob.Report"/>
    public JobReport? Report => reports.Report;

    /// <summary>The member that reports holding the job. Without such a report, the member at which a run is under way.</summary>
    public PageMember? Holder => reports.Holder ?? (Running is { } run ? MemberOf(run) : null);

    public JobRunRecord? Running => runs is [.., { Outcome: JobOutcome.Running } last] ? last : null;

    /// <summary>Returns the latest run that has succeeded, failed or timed out.</summary>
    public static JobRunRecord? LastEndedOf(IEnumerable<JobRunRecord> runs) =>
        runs.LastOrDefault(run =>
            run.Outcome is JobOutcome.Succeeded or JobOutcome.Failed or JobOutcome.TimedOut
        );

    public static PageMember MemberOf(JobRunRecord run) => new(run.Member.EndPoint, run.MemberName);

    /// <summary>Returns one word for scripts and tables, and a sentence if the job needs attention.</summary>
    public (string Status, string? Trouble) Judge()
    {
        if (Report is not { } report)
        {
            return (Running is null ? "absent" : "running", null);
        }

        if (Running is null && reports.Blockage is { } waits)
        {
            return ("blocked", report.IsLeader ? AsLeader(waits) : waits);
        }

        if (report.IsLeader)
        {
            return (Holder is null ? "vacant" : "leading", null);
        }

        if (reports.Overdue is var (member, overdue))
        {
            return ("overdue", $"{overdue} It runs at {member}.");
        }

        var hasRecovered = report.Schedule is null && now - Running?.StartedAt > RecoveryTime;

        if (LastEndedOf(runs) is { Error: { } error } failed && !hasRecovered)
        {
            return ("failing", $"The job {name} has failed at {MemberOf(failed)}. {error}");
        }

        return Running is { } running ? JudgeRunning(running, report)
            : runs is [.., { Outcome: JobOutcome.Unknown or JobOutcome.Cancelled }] ? ("interrupted", null)
            : (runs.Count == 0 ? "new" : "ok", null);
    }

    private string AsLeader(string hint) =>
        hint.Replace(
            $"The job {name} waits",
            $"No member can become the leader {name}",
            StringComparison.Ordinal
        );

    private (string Status, string? Trouble) JudgeRunning(JobRunRecord running, JobReport report)
    {
        var taken = now - running.StartedAt;
        var longest = runs.Where(run => run.Outcome == JobOutcome.Succeeded).Max(run => run.Duration);
        var isSlow = report.Schedule is not null && taken >= ShortestSlowRun && taken / SlowFactor > longest;

        return isSlow
            ? (
                "slow",
                $"The job {name} has been running at {MemberOf(running)} for {(long)taken.TotalMinutes} min. Its recent runs took at most {Math.Ceiling(longest!.Value.TotalSeconds)} s."
            )
            : ("running", null);
    }
}
