using Swim.Host;

namespace Swim.Partitioning;

/// <summary>The jobs page while no running member has a job. It lists the jobs by their runs, which every member has in the shared state.</summary>
internal sealed class AbsentJobsPage : IDashboardPage
{
    private readonly DecisiveRuns _runs = new();

    public string Name => JobsPage.PageName;

    public ValueTask<PageContent?> ReadAsync(PageRequest request, CancellationToken cancellationToken)
    {
        _runs.Refresh(request.Snapshot);
        return new(JobListing.Of(request, reported: [], unread: [], _runs));
    }
}
