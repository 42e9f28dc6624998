namespace Swim.Scenarios.Kubernetes;

/// <summary>Judges the requests and the job's runs of one step.</summary>
/// <param name="step">The step.</param>
/// <param name="all">The requests of the whole test.</param>
/// <param name="since">When the step began.</param>
/// <param name="until">When it ended.</param>
internal sealed class Verdict(Step step, Request[] all, double since, double until)
{
    // The default of MaxStaleTime.
    private const double MaxStaleSeconds = 10;

    private readonly JobJournal _journal = new();
    private readonly Request[] _requests = Array.FindAll(
        all,
        request => request.Began >= since && request.Began < until
    );

    public object Row =>
        new
        {
            step = step.Name,
            seconds = Math.Round(until - since),
            requests = _requests.Length,
            failed = _requests.Count(request => request.Error is not null),
            slowestSeconds = Math.Round(_requests.Max(request => request.Ended - request.Began), 1),
            saves = _requests.Count(request => request.SavedPrice is not null),
            loads = Loads,
            noHolderSeconds = Math.Round(_journal.LongestGap(since, until), 1),
        };

    /// <summary>The loads from the store whose result was first seen in this step.</summary>
    private int Loads =>
        all.Where(request => request.Page is not null)
            .GroupBy(request => (request.Page!.Pod, request.Page.LoadedAt), request => request.Began)
            .Count(reads => reads.Min() >= since && reads.Min() < until);

    public IEnumerable<string> Violations(Thaw? thaw) =>
        _requests
            .Select(Judge)
            .OfType<string>()
            .CountBy(violation => violation)
            .Select(violation => $"{violation.Key} ({violation.Value} times)")
            .Concat(_journal.Violations(since, thaw))
            .Concat(_requests.Any(request => request.SavedPrice is not null) ? [] : ["No price was saved."]);

    private string? Judge(Request request) =>
        request switch
        {
            { IsLoggedOut: true } => $"The user was logged out at {request.Page?.Pod ?? "a save"}.",
            { Error: { } error } when step.IsOrderly => $"A request failed: {error}",

            // The shop sets WaitForAllInstances, so the bound is zero once a save has returned.
            { Page: { } page }
                when all.Any(save => save.SavedPrice > page.Price && save.Ended < request.Began) =>
                $"{page.Pod} showed an old price after a save had returned.",
            { Page: { } page }
                when all.Any(read =>
                    read.Page?.Price > page.Price && read.Ended < request.Began - MaxStaleSeconds
                ) => $"{page.Pod} showed a price that had been replaced for over {MaxStaleSeconds} s.",
            _ => null,
        };
}
