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

    private static readonly TableLayout<JobRunRecord> Runs = new TableLayout<JobRunRecord>()
        .Text("job", "Job", run => run.Run.Name)
        .Column(new("outcome", "Outcome", PageColumnKind.Status) { Tones = OutcomeTones }, run =>
            WordOf(run.Outcome)
        )
        .Member("member", "Member", JobStatus.MemberOf)
        .Time("startedAt", "Started", run => run.StartedAt)
        .Seconds("seconds", "Took", run => run.Duration?.TotalSeconds)
        .Hidden("scheduledAt", run => run.Run.ScheduledAt)
        .Text("trigger", "Trigger", run => TriggerOf(run))
        .Number("attempt", "Attempt", run => run.Run.Attempt)
        .Hidden("error", run => run.Error);

    private static readonly PageColumn OtherError = new("otherError", "Error", PageColumnKind.Detail);

    private static readonly TableLayout<JobRow> Jobs = new TableLayout<JobRow>()
        .Text("name", "Job", row => row.Job.Name)
        .Status(JobStatus.Tones, row => row.Status)
        .Member("holder", "Holder", row => row.Job.Holder)
        .Hidden("members", row => row.Job.Members)
        .Time("lastRunAt", "Last run", row => row.LastRun?.StartedAt)
        .Hidden("lastOutcome", row => row.LastRun is { } last ? WordOf(last.Outcome) : null)
        .Time("nextRunAt", "Next run", row => row.NextRunAt)
        .Hidden("schedule", row => row.Job.Report?.Schedule)
        .Hidden("timeZone", row => row.Job.Report?.TimeZone)
        .Text("scheduleText", "Schedule", row => ScheduleTextOf(row.Job.Report))
        .Column(new("recentRuns", "Recent runs", PageColumnKind.Timeline) { Tones = OutcomeTones }, row =>
            ArrayOf(row.Runs.Select(RunRow))
        )
        .Column(new(JobsPage.RunAction, "Run now", PageColumnKind.Action), row =>
            row.Job.Report is null ? null : row.Job.Name
        )
        .Column(new(JobsPage.CancelAction, "Cancel run", PageColumnKind.Action), row =>
            row.Job.Running is not null || row.Status == "overdue" ? row.Job.Name : null
        )
        .Column(new(JobsPage.TraceAction, "Stack trace", PageColumnKind.Action) { OnlyReads = true }, row =>
            row.LastFailure is null || row.Job.Report is null ? null : row.Job.Name
        )
        .Detail("lastError", "Last error", row => row.LastFailure?.Error)
        .Hidden("lastErrorAt", row => row.LastFailure?.StartedAt);

    private static readonly TableLayout<JudgedJob> Leaders = new TableLayout<JudgedJob>()
        .Text("name", "Leader", one => one.Job.Name)
        .Status(JobStatus.Tones, one => one.Status)
        .Member("holder", "Holder", one => one.Job.Holder)
        .Time("since", "Since", one => one.Job.Running?.StartedAt)
        .Number("members", "Candidates", one => one.Job.Members);

    /// <summary>The tables of the jobs and of their runs.</summary>
    public static (PageTable Jobs, PageTable Runs) Of(List<JudgedJob> jobs, PageRequest request)
    {
        var rows = jobs.ConvertAll(one => RowOf(one, request));
        var latest = rows.SelectMany(row => RunRows(row.Runs)).OrderByDescending(one => one.StartedAt);

        return (
            Jobs.ToTable("jobs", "Jobs", rows),
            new("runs", "Recent runs", [.. Runs.Columns, OtherError], [.. latest.Select(one => one.Row)])
            {
                EmptyText = jobs.Count > 0 ? "No job has run yet." : null,
            }
        );
    }

    public static PageTable OfLeaders(List<JudgedJob> leaders) =>
        Leaders.ToTable("leaders", "Leaders", leaders);

    /// <summary>How many of the jobs have each status, in the order of the jobs, and how many each member holds.</summary>
    public static PageTable[] CountsOf(List<JudgedJob> jobs)
    {
        var holders = jobs.Select(one => one.Job.Holder).OfType<PageMember>().CountBy(holder => holder);

        return
        [
            new TableLayout<KeyValuePair<string, int>>()
                .Status(JobStatus.Tones, same => same.Key)
                .Number("count", "Jobs", same => same.Value)
                .ToTable("statuses", "Jobs by status", jobs.CountBy(one => one.Status)),
            new TableLayout<KeyValuePair<PageMember, int>>()
                .Member("holder", "Holder", same => same.Key)
                .Number("count", "Jobs", same => same.Value)
                .ToTable("holders", "Jobs by holder", holders.OrderByDescending(same => same.Value)),
        ];
    }

    public static JsonObject RunRow(JobRunRecord run) => Runs.ToJson(run);

    private static string TriggerOf(JobRunRecord run) =>
        run.Run switch
        {
            { IsRequested: true } => "request",
            { Attempt: > 1 } => "retry",
            { IsCatchUp: true } => "catch-up",
            { ScheduledAt: null } => "turn",
            _ => "schedule",
        };

    /// <summary>
    /// Returns the rows of the runs, the latest first. Each error appears only at its latest run, except the last error, which the job's own row shows.
    /// </summary>
    private static IEnumerable<(DateTimeOffset StartedAt, JsonObject Row)> RunRows(JobRunRecord[] runs)
    {
        HashSet<string?> shown = [null, runs.LastOrDefault(run => run.Error is not null)?.Error];

        for (var index = runs.Length - 1; index >= 0; index--)
        {
            var row = RunRow(runs[index]);
            row[OtherError.Field] = shown.Add(runs[index].Error) ? runs[index].Error : null;
            yield return (runs[index].StartedAt, row);
        }
    }

    private static JobRow RowOf(JudgedJob judged, PageRequest request)
    {
        // No scheduled run begins while no member may take the job, or while its last run still lasts.
        var next = judged.Status is "blocked" or "overdue" ? null : NextRunOf(judged.Job.Report, request.Now);
        var runs = ClusterJob.AsSeenIn(request.Snapshot, JobState.Read(judged.Job.State.Span)?.Runs ?? []);
        return new(judged.Job, judged.Status, runs, next?.ToUniversalTime());
    }

    private static string? ScheduleTextOf(JobReport? report) =>
        report?.TimeZone is null or "UTC" ? report?.Schedule : $"{report.Schedule} {report.TimeZone}";

    /// <summary>Computes a job's next time from its schedule. A report has no times, because they would change its list with every run.</summary>
    private static DateTimeOffset? NextRunOf(JobReport? report, DateTimeOffset now)
    {
        try
        {
            return
                report is { Schedule: { } text, TimeZone: { } id }
                && TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone)
                ? JobSchedule
                    .Parse(text.Replace("every ", "", StringComparison.Ordinal))
                    .FindNextAfter(now, zone)
                : null;
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException)
        {
            return null;
        }
    }

    private sealed record JobRow(JobStatus Job, string Status, JobRunRecord[] Runs, DateTimeOffset? NextRunAt)
    {
        public JobRunRecord? LastRun => Runs.LastOrDefault();

        /// <summary>The latest run with an error, even if a success has followed.</summary>
        public JobRunRecord? LastFailure => Runs.LastOrDefault(run => run.Error is not null);
    }
}
