using System.Text.Json.Nodes;
using Swim.Host;
using static Swim.Host.PageDocument;

namespace Swim.Partitioning;

/// <summary>A job with the result of <see cref="JobStatus.Judge"/>.</summary>
internal sealed record JudgedJob(JobStatus Job, string Status, string? Trouble)
{
    public PageTone Tone => Trouble is null ? default : JobStatus.Tones[Status];
}

/// <summary>The columns and rows of the jobs page.</summary>
internal static class JobTables
{
    private static readonly Dictionary<string, PageTone> OutcomeTones = new()
    {
        ["succeeded"] = PageTone.Good,
        ["failed"] = PageTone.Bad,
        ["timed-out"] = PageTone.Bad,
        ["cancelled"] = PageTone.Warning,
        ["unknown"] = PageTone.Warning,
    };

    private static readonly PageColumn Status = new("status", "Status", PageColumnKind.Status)
    {
        Tones = JobStatus.Tones,
    };

    private static readonly PageColumn[] JobColumns =
    [
        new("name", "Job"),
        Status,
        new("holder", "Holder", PageColumnKind.Member),
        new("lastRunAt", "Last run", PageColumnKind.Time),
        new("nextRunAt", "Next run", PageColumnKind.Time),
        new("scheduleText", "Schedule"),
        new("recentRuns", "Recent runs", PageColumnKind.Timeline) { Tones = OutcomeTones },
        new(JobsPage.RunAction, "Run now", PageColumnKind.Action),
        new(JobsPage.CancelAction, "Cancel run", PageColumnKind.Action),
        new(JobsPage.TraceAction, "Stack trace", PageColumnKind.Action) { OnlyReads = true },
        new("lastError", "Last error", PageColumnKind.Detail),
    ];

    private static readonly PageColumn[] LeaderColumns =
    [
        new("name", "Leader"),
        Status,
        new("holder", "Holder", PageColumnKind.Member),
        new("since", "Since", PageColumnKind.Time),
        new("members", "Candidates", PageColumnKind.Number),
    ];

    private static readonly PageColumn[] RunColumns =
    [
        new("job", "Job"),
        new("outcome", "Outcome", PageColumnKind.Status) { Tones = OutcomeTones },
        new("member", "Member", PageColumnKind.Member),
        new("startedAt", "Started", PageColumnKind.Time),
        new("seconds", "Took", PageColumnKind.Seconds),
        new("trigger", "Trigger"),
        new("attempt", "Attempt", PageColumnKind.Number),
        new("otherError", "Error", PageColumnKind.Detail),
    ];

    private static readonly PageColumn Count = new("count", "Jobs", PageColumnKind.Number);

    /// <summary>The tables of the jobs and of their runs.</summary>
    public static (PageTable Jobs, PageTable Runs) Of(List<JudgedJob> jobs, PageRequest request)
    {
        var runs = jobs.ConvertAll(one => ClusterJob.RunsIn(request.Snapshot, one.Job.KeyName));
        var latest = runs.SelectMany(RunRows).OrderByDescending(one => one.StartedAt);

        return (
            new("jobs", "Jobs", JobColumns, [.. jobs.Zip(runs, (one, own) => JobRow(one, own, request.Now))]),
            new("runs", "Recent runs", RunColumns, [.. latest.Select(one => one.Row)])
            {
                EmptyText = jobs.Count > 0 ? "No job has run yet." : null,
            }
        );
    }

    public static PageTable OfLeaders(List<JudgedJob> leaders) =>
        new("leaders", "Leaders", LeaderColumns, leaders.ConvertAll(one => LeaderRow(one.Job, one.Status)));

    /// <summary>How many of the jobs have each status, in the order of the jobs, and how many each member holds.</summary>
    public static PageTable[] CountsOf(List<JudgedJob> jobs)
    {
        var statuses =
            from same in jobs.CountBy(one => one.Status)
            select new JsonObject { ["status"] = same.Key, ["count"] = same.Value };
        var holders =
            from same in jobs.Select(one => one.Job.Holder).OfType<PageMember>().CountBy(holder => holder)
            orderby same.Value descending
            select new JsonObject { ["holder"] = same.Key.ToJson(), ["count"] = same.Value };

        return
        [
            new("statuses", "Jobs by status", [Status, Count], [.. statuses]),
            new(
                "holders",
                "Jobs by holder",
                [new("holder", "Holder", PageColumnKind.Member), Count],
                [.. holders]
            ),
        ];
    }

    public static JsonObject RunRow(JobRunRecord run) =>
        new()
        {
            ["job"] = run.Run.Name,
            ["outcome"] = WordOf(run.Outcome),
            ["member"] = JobStatus.MemberOf(run).ToJson(),
            ["startedAt"] = run.StartedAt,
            ["seconds"] = run.Duration?.TotalSeconds,
            ["scheduledAt"] = run.Run.ScheduledAt,
            ["trigger"] = run.Run switch
            {
                { IsRequested: true } => "request",
                { Attempt: > 1 } => "retry",
                { IsCatchUp: true } => "catch-up",
                { ScheduledAt: null } => "turn",
                _ => "schedule",
            },
            ["attempt"] = run.Run.Attempt,
            ["error"] = run.Error,
        };

    /// <summary>The row of the job shows its last error. Each other error is shown at the latest run that had it.</summary>
    private static IEnumerable<(DateTimeOffset StartedAt, JsonObject Row)> RunRows(JobRunRecord[] runs)
    {
        HashSet<string?> shown = [null, runs.LastOrDefault(run => run.Error is not null)?.Error];

        for (var index = runs.Length - 1; index >= 0; index--)
        {
            var row = RunRow(runs[index]);
            row["otherError"] = shown.Add(runs[index].Error) ? runs[index].Error : null;
            yield return (runs[index].StartedAt, row);
        }
    }

    private static JsonObject JobRow(JudgedJob judged, JobRunRecord[] runs, DateTimeOffset now)
    {
        var job = judged.Job;
        var report = job.Report;
        var last = runs.LastOrDefault();

        // It is shown even if a success has followed.
        var failure = runs.LastOrDefault(run => run.Error is not null);

        return new()
        {
            ["name"] = job.Name,
            ["status"] = judged.Status,
            ["holder"] = job.Holder?.ToJson(),
            ["members"] = job.Members,
            ["schedule"] = report?.Schedule,
            ["timeZone"] = report?.TimeZone,
            ["scheduleText"] = report?.TimeZone is null or "UTC"
                ? report?.Schedule
                : $"{report.Schedule} {report.TimeZone}",
            ["nextRunAt"] = (report?.NextRunAt ?? NextRunOf(report, now))?.ToUniversalTime(),
            ["lastRunAt"] = last?.StartedAt,
            ["lastOutcome"] = last is null ? null : WordOf(last.Outcome),
            ["lastError"] = failure?.Error,
            ["lastErrorAt"] = failure?.StartedAt,
            ["recentRuns"] = ArrayOf(runs.Select(RunRow)),
            [JobsPage.RunAction] = report is null ? null : job.Name,
            [JobsPage.TraceAction] = failure is null ? null : job.Name,
            [JobsPage.CancelAction] = job.Running is not null || judged.Status == "overdue" ? job.Name : null,
        };
    }

    /// <summary>A packed report has no times, because they would change its list with every run.</summary>
    private static DateTimeOffset? NextRunOf(JobReport? report, DateTimeOffset now)
    {
        try
        {
            return
                report is { Schedule: { } text, TimeZone: { } id }
                && TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone)
                ? JobSchedule.Parse(text.Replace("every ", "", StringComparison.Ordinal)).NextAfter(now, zone)
                : null;
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException)
        {
            return null;
        }
    }

    private static JsonObject LeaderRow(JobStatus leader, string status) =>
        new()
        {
            ["name"] = leader.Name,
            ["status"] = status,
            ["holder"] = leader.Holder?.ToJson(),
            ["since"] = leader.Running?.StartedAt,
            ["members"] = leader.Members,
        };
}
