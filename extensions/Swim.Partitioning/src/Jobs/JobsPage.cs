using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Host;
using static Swim.Host.PageDocument;

namespace Swim.Partitioning;

/// <summary>The dashboard page of jobs and leaders. Runs come from the shared state, and holders and schedules from the members' reports.</summary>
internal sealed class JobsPage(ISwimCluster cluster, MemberJobs jobs) : IDashboardPage
{
    public const string PageName = "jobs";

    private const string RunAction = "run";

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
        Tones = JobStanding.Tones,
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
        new(RunAction, "Run now", PageColumnKind.Action),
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
        new("error", "Error", PageColumnKind.Detail),
    ];

    public string Name => PageName;

    public JsonNode? Report() =>
        JsonSerializer.SerializeToNode(
            Array.ConvertAll(jobs.Runners, runner => runner.Report()),
            JobJson.Default.JobReportArray
        );

    public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var all = StandingsOf(request)
            .Select(job => (Job: job, Verdict: job.Judge()))
            .OrderByDescending(one =>
                one.Verdict.Trouble is null ? default : JobStanding.Tones[one.Verdict.Status]
            )
            .ThenBy(one => one.Job.Members == 0)
            .ThenBy(one => one.Job.Name, StringComparer.Ordinal)
            .ToList();

        if (all.Count == 0)
        {
            return default;
        }

        var chosen = all.FindAll(one =>
            one.Job.Name.Contains(request.LookUp ?? "", StringComparison.OrdinalIgnoreCase)
        );
        var leaders = chosen.FindAll(one => one.Job.Report?.IsLeader == true);
        var plain = chosen.FindAll(one => one.Job.Report?.IsLeader != true);
        var runs = plain.SelectMany(one => one.Job.Runs).OrderByDescending(run => run.StartedAt);
        var noJob = request.LookUp is null ? null : "No job has this text in its name.";

        return new(
            new PageContent(
                "Jobs",
                [
                    new(
                        "jobs",
                        "Jobs",
                        JobColumns,
                        plain.ConvertAll(one => JobRow(one.Job, one.Verdict.Status))
                    )
                    {
                        EmptyText = leaders.Count == 0 ? noJob : null,
                    },
                    new(
                        "leaders",
                        "Leaders",
                        LeaderColumns,
                        leaders.ConvertAll(one => LeaderRow(one.Job, one.Verdict.Status))
                    ),
                    new("runs", "Recent runs", RunColumns, [.. runs.Select(RunRow)])
                    {
                        EmptyText = plain.Count > 0 ? "No job has run yet." : null,
                    },
                ]
            )
            {
                LookUpLabel = "Part of a name",
                Troubles =
                [
                    .. from one in all
                    where one.Verdict.Trouble is not null
                    select new PageTrouble(JobStanding.Tones[one.Verdict.Status], one.Verdict.Trouble!),
                ],
            }
        );
    }

    public async Task<PageActionResult> ActAsync(
        string action,
        string argument,
        CancellationToken cancellationToken
    )
    {
        if (action != RunAction || argument.Length == 0)
        {
            throw new ArgumentException("The only action of the page jobs is run, with the name of a job.");
        }

        try
        {
            var run = await ClusterJob
                .RunNowAsync(cluster, argument, cancellationToken)
                .ConfigureAwait(false);
            var member = JobStanding.MemberOf(run);
            var text = run.Outcome switch
            {
                JobOutcome.Succeeded => $"The job {argument} has succeeded at {member}.",
                JobOutcome.Cancelled => $"The job {argument} was cancelled at {member}.",
                _ => $"The job {argument} has failed at {member}. {run.Error}",
            };
            return new PageActionResult(run.Outcome == JobOutcome.Succeeded, text, RunRow(run));
        }
        catch (SwimMessageException exception)
        {
            throw new InvalidOperationException(
                $"It is not known whether the job {argument} has run. {exception.Message}",
                exception
            );
        }
    }

    /// <summary>The jobs that members report, and those of which only runs are left, because their service may be down.</summary>
    private static IEnumerable<JobStanding> StandingsOf(PageRequest request)
    {
        var reports = (
            from report in request.Reports
            from job in report.Read(JobJson.Default.JobReportArray) ?? []
            select (report.Member, Job: job)
        ).ToLookup(one => one.Job.KeyName);
        var prefix = JobState.KeyOf("");
        var recorded =
            from state in request.Snapshot.States
            where state.Key.StartsWith(prefix, StringComparison.Ordinal)
            select state.Key[prefix.Length..];

        // A leadership is recorded as a run too. Only a schedule or a finished run shows that a state without reports is that of a job.
        return from key in reports.Select(same => same.Key).Union(recorded)
            let own = reports[key].ToList()
            let runs = ClusterJob.RunsIn(request.Snapshot, key)
            where own.Count > 0 || runs.Any(IsOfJob)
            select new JobStanding(
                own.Count > 0 ? own[0].Job.Name : runs[^1].Run.Name,
                own,
                runs,
                request.Now
            );

        static bool IsOfJob(JobRunRecord run) =>
            run.Run.ScheduledAt is not null || run.Outcome is JobOutcome.Succeeded or JobOutcome.Failed;
    }

    private static JsonObject JobRow(JobStanding job, string status)
    {
        var report = job.Report;
        var last = job.Runs is [.., var latest] ? latest : null;

        return new()
        {
            ["name"] = job.Name,
            ["status"] = status,
            ["holder"] = job.Holder?.ToJson(),
            ["members"] = job.Members,
            ["schedule"] = report?.Schedule,
            ["timeZone"] = report?.TimeZone,
            ["scheduleText"] = report?.TimeZone is null or "UTC"
                ? report?.Schedule
                : $"{report.Schedule} {report.TimeZone}",
            ["nextRunAt"] = report?.NextRunAt?.ToUniversalTime(),
            ["lastRunAt"] = last?.StartedAt,
            ["lastOutcome"] = last is null ? null : WordOf(last.Outcome),
            ["lastError"] = job.LastFailure?.Error,
            ["lastErrorAt"] = job.LastFailure?.StartedAt,
            ["recentRuns"] = ArrayOf(job.Runs.Select(RunRow)),
            [RunAction] = report is null ? null : job.Name,
        };
    }

    private static JsonObject LeaderRow(JobStanding leader, string status) =>
        new()
        {
            ["name"] = leader.Name,
            ["status"] = status,
            ["holder"] = leader.Holder?.ToJson(),
            ["since"] = leader.Running?.StartedAt,
            ["members"] = leader.Members,
        };

    private static JsonObject RunRow(JobRunRecord run) =>
        new()
        {
            ["job"] = run.Run.Name,
            ["outcome"] = WordOf(run.Outcome),
            ["member"] = JobStanding.MemberOf(run).ToJson(),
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
}
