using Swim.Host;

namespace Swim.Partitioning;

/// <summary>Judges all jobs, and chooses what the jobs page shows of them. Of many jobs, a brief page has their counts and the first ones.</summary>
internal static class JobListing
{
    /// <summary>The most problems or names that a text lists, so that it fits on a screen.</summary>
    public const int MaxNamed = 10;

    // A brief page lists up to this many jobs completely, and otherwise a few.
    private const int MaxComplete = 300;
    private const int RowsOfMany = 50;

    // The page shows tables of counts from this many jobs on, because a reader can count fewer jobs at a glance.
    private const int MinCounted = 20;

    /// <summary>Returns null if there is no job.</summary>
    /// <param name="reported">The jobs that members report.</param>
    /// <param name="unread">The members whose lists of jobs have not arrived.</param>
    /// <param name="runs">The runs of the jobs.</param>
    public static PageContent? Of(
        PageRequest request,
        Dictionary<string, ReportedJob> reported,
        List<PageMember> unread,
        DecisiveRuns runs
    )
    {
        var all = StandingsOf(request, reported, runs)
            .Select(Judged)
            .OrderByDescending(one => one.Tone)
            .ThenBy(one => one.Job.Members == 0)
            .ThenBy(one => one.Job.Name, StringComparer.Ordinal)
            .ToList();

        if (all.Count == 0 && unread.Count == 0)
        {
            return null;
        }

        var chosen = all.FindAll(one =>
            one.Job.Name.Contains(request.LookUp ?? "", StringComparison.OrdinalIgnoreCase)
        );

        return new PageContent("Jobs", TablesOf(chosen, request))
        {
            Summary =
                RowsFor(chosen.Count, request) < chosen.Count
                    ? $"There are {chosen.Count} jobs. To find one that is not listed, type a part of its name."
                    : null,
            LookUpLabel = "Part of a name",
            Troubles = [.. GapOf(unread), .. TroublesOf(all, request)],
        };
    }

    private static JudgedJob Judged(JobStatus job)
    {
        var (status, trouble) = job.Judge();
        return new(job, status, trouble);
    }

    /// <summary>The jobs that members report, and those of which only runs are left, because their service may be down.</summary>
    private static IEnumerable<JobStatus> StandingsOf(
        PageRequest request,
        Dictionary<string, ReportedJob> reported,
        DecisiveRuns decisive
    )
    {
        var snapshot = request.Snapshot;
        var ofMembers = reported.Select(job =>
            (Key: JobState.KeyOf(job.Key), State: JobState.BytesIn(snapshot, job.Key), Reports: job.Value)
        );
        var recorded = JobState
            .AllIn(snapshot)
            .Select(state => (state.Key, State: state.Content, Reports: new ReportedJob()));

        // A leadership is recorded as a run too. Only a schedule or a finished run shows that a state without reports is that of a job.
        return from job in ofMembers.UnionBy(recorded, job => job.Key)
            let runs = decisive.In(snapshot, job.Key, job.State.Span)
            where job.Reports.Members > 0 || runs.Any(IsOfJob)
            select new JobStatus(
                job.Reports.Report?.Name ?? runs[^1].Run.Name,
                job.State,
                job.Reports,
                runs,
                request.Now
            );

        static bool IsOfJob(JobRunRecord run) =>
            run.Run.ScheduledAt is not null || run.Outcome is JobOutcome.Succeeded or JobOutcome.Failed;
    }

    private static PageTable[] TablesOf(List<JudgedJob> chosen, PageRequest request)
    {
        var leaders = chosen.FindAll(one => one.Job.Report?.IsLeader == true);
        var plain = chosen.FindAll(one => one.Job.Report?.IsLeader != true);
        var (jobs, runs) = JobTables.Of(Listed(plain), request);
        var leading = JobTables.OfLeaders(Listed(leaders));
        var counts = chosen.Count < MinCounted ? [] : JobTables.CountsOf(chosen);
        PageTable[] lists =
        [
            jobs with
            {
                EmptyText =
                    leaders.Count == 0 && request.LookUp is not null
                        ? "No job has this text in its name."
                        : null,
                Omitted = plain.Count - jobs.Rows.Count,
            },
            leading with
            {
                Omitted = leaders.Count - leading.Rows.Count,
            },
            runs,
        ];

        return IsShortened(chosen.Count, request) ? [.. counts, .. lists] : [.. lists, .. counts];

        // An exact match comes first, because a name such as tenant-1 is part of thousands of other names and could not be found otherwise.
        List<JudgedJob> Listed(List<JudgedJob> all) =>
            all.Count <= RowsFor(all.Count, request)
                ? all
                :
                [
                    .. all.OrderBy(one =>
                            !one.Job.Name.Equals(request.LookUp, StringComparison.OrdinalIgnoreCase)
                        )
                        .Take(RowsFor(all.Count, request)),
                ];
    }

    private static bool IsShortened(int jobs, PageRequest request) => request.IsBrief && jobs > MaxComplete;

    private static int RowsFor(int jobs, PageRequest request) =>
        IsShortened(jobs, request) ? RowsOfMany : PageDocument.MaxRows;

    private static List<PageTrouble> TroublesOf(List<JudgedJob> all, PageRequest request)
    {
        var troubled = all.FindAll(one => one.Trouble is not null);
        var named = troubled.Count switch
        {
            >= PageDocument.MaxTroubles when request.IsBrief => MaxNamed,
            // The last place is for the count of the others.
            > PageDocument.MaxTroubles => PageDocument.MaxTroubles - 1,
            var count => count,
        };
        var troubles = troubled[..named].ConvertAll(one => new PageTrouble(one.Tone, one.Trouble!));

        if (troubled[named..] is [var worst, ..] rest)
        {
            var counts = rest.CountBy(one => one.Status).Select(same => $"{same.Value} {same.Key}");
            troubles.Add(
                new(worst.Tone, $"{rest.Count} more jobs have a trouble: {string.Join(", ", counts)}.")
            );
        }

        return troubles;
    }

    private static PageTrouble[] GapOf(List<PageMember> unread) =>
        unread is [var first, ..]
            ?
            [
                new(
                    PageTone.Warning,
                    $"This is incomplete. The list of jobs has not arrived yet from {PageDocument.Counted(unread.Count, "member")}, such as {first}."
                ),
            ]
            : [];
}
