using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The dashboard page of jobs and leaders. Runs come from the shared state, and holders and schedules from the members' reports.</summary>
internal sealed class JobsPage : IDashboardPage
{
    public const string PageName = "jobs";
    public const string RunAction = "run";
    public const string CancelAction = "cancel";
    public const string TraceAction = "trace";

    // The action by which the page of another member fetches this member's list of jobs. It has no button.
    private const string ListAction = "own-list";

    public static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(5);

    private readonly ISwimCluster _cluster;
    private readonly Func<JobReport[]> _ownJobs;
    private readonly ReportedJobs _reported;

    public JobsPage(ISwimCluster cluster, MemberJobs jobs)
        : this(cluster, () => Array.ConvertAll(jobs.Runners, runner => runner.Report())) { }

    public JobsPage(ISwimCluster cluster, Func<JobReport[]> ownJobs)
    {
        _cluster = cluster;
        _ownJobs = ownJobs;
        _reported = new ReportedJobs(FetchListAsync);
    }

    public string Name => PageName;

    public JsonNode? Report() => PackedJobs.ReportOf(_ownJobs());

    public async ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        var reading = _reported.ReadAsync(request.Reports, cancellationToken);

        // The first reading of thousands of states takes long, so it is done while the lists are on their way.
        var runs = DecisiveRuns.Of(_cluster.GetContext());
        runs.Refresh(request.Snapshot);
        var (jobs, unread) = await reading.WaitAsync(cancellationToken).ConfigureAwait(false);
        return JobListing.Of(request, jobs, unread, runs);
    }

    public Task<PageActionResult> ActAsync(
        string action,
        string argument,
        CancellationToken cancellationToken
    ) =>
        (action, argument) switch
        {
            (RunAction, not "") => RunAsync(argument, cancellationToken),
            (CancelAction, not "") => CancelAsync(argument, cancellationToken),
            (TraceAction, not "") => new JobErrors(_cluster, argument).GatherAsync(cancellationToken),
            (JobErrors.OwnAction, _) => Task.FromResult(new JobErrors(_cluster, argument).Own()),
            (ListAction, _) => Task.FromResult(OwnList()),
            _ => throw new ArgumentException(
                "The actions of the page jobs are run, cancel and trace, with the name of a job."
            ),
        };

    /// <summary>Refuses a job that the page shows as blocked. A request for a run waits for a takeover, and would not say why until its time is up.</summary>
    private async Task ThrowIfBlockedAsync(string name, CancellationToken stop)
    {
        var reports = await _cluster.GetPages().ReportsAsync(PageName, stop).ConfigureAwait(false);
        var (jobs, unread) = await _reported.ReadAsync(reports, stop).ConfigureAwait(false);
        var named = jobs
            .Values.Where(job => job.Report is { IsLeader: false } report && report.Name == name)
            .ToList();

        if (
            unread.Count == 0
            && named is [var first, ..]
            && named.TrueForAll(job => job.Blockage is not null)
        )
        {
            throw new InvalidOperationException($"No member can run the job {name} now. {first.Blockage}");
        }
    }

    private async Task<PageActionResult> RunAsync(string name, CancellationToken stop)
    {
        await ThrowIfBlockedAsync(name, stop).ConfigureAwait(false);

        try
        {
            var run = await ClusterJob.RunNowAsync(_cluster, name, stop).ConfigureAwait(false);
            return new PageActionResult(
                run.Outcome == JobOutcome.Succeeded,
                Describe(name, run),
                JobTables.RunRow(run)
            );
        }
        catch (SwimMessageException exception)
        {
            throw new InvalidOperationException(
                $"It is not known whether the job {name} has run. {exception.Message}",
                exception
            );
        }
    }

    private async Task<PageActionResult> CancelAsync(string name, CancellationToken stop)
    {
        try
        {
            var run = await ClusterJob.CancelRunAsync(_cluster, name, stop).ConfigureAwait(false)
                ?? throw new InvalidOperationException($"The job {name} has no run in progress.");
            return new PageActionResult(
                run.Outcome != JobOutcome.Running,
                Describe(name, run),
                JobTables.RunRow(run)
            );
        }
        catch (SwimMessageException exception)
        {
            throw new InvalidOperationException(
                $"It is not known whether the job {name} was cancelled. {exception.Message}",
                exception
            );
        }
    }

    private static string Describe(string name, JobRunRecord run)
    {
        var member = JobStatus.MemberOf(run);

        return run.Outcome switch
        {
            JobOutcome.Succeeded => $"The job {name} has succeeded at {member}.",
            JobOutcome.Cancelled => $"The job {name} was cancelled at {member}.",
            JobOutcome.Running =>
                $"The job {name} still runs at {member}, because it ignores its CancellationToken. Only a restart of that member can force it to end.",
            _ => $"The job {name} has failed at {member}. {run.Error}",
        };
    }

    private PageActionResult OwnList()
    {
        var packed = JsonSerializer.SerializeToNode(
            PackedJobs.Of(_ownJobs(), hasList: true),
            JobJson.Default.PackedJobs
        );
        return new PageActionResult(
            Succeeded: true,
            "These are the jobs of this member.",
            packed!.AsObject()
        );
    }

    private async Task<PackedJobs?> FetchListAsync(PageMember member)
    {
        if (member.EndPoint.Equals(_cluster.Identity.EndPoint))
        {
            return PackedJobs.Of(_ownJobs(), hasList: true);
        }

        try
        {
            var other = _cluster.Snapshot.Members.First(one => one.Identity.EndPoint.Equals(member.EndPoint));
            var reply = await _cluster
                .GetPages()
                .ActAtAsync(other.Identity, PageName, ListAction, "", AskTimeout, CancellationToken.None)
                .ConfigureAwait(false);
            return reply["data"].Deserialize(JobJson.Default.PackedJobs);
        }
        catch (Exception exception)
            when (exception is ArgumentException or InvalidOperationException or JsonException)
        {
            return null;
        }
    }
}
