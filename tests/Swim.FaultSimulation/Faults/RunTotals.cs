namespace Swim.FaultSimulation;

/// <summary>How often a run has met something that a checker needs. A simulation that rarely meets it passes without having checked anything.</summary>
/// <param name="What">What is counted, in the plural.</param>
/// <param name="Count">The number in this run.</param>
/// <param name="LeastMean">The least that the runs of a test must have on average.</param>
internal sealed record Floor(string What, int Count, double LeastMean);

/// <summary>What the runs of one test have exercised, and the exemptions that they have used.</summary>
internal sealed class RunTotals
{
    // The mean of fewer runs depends too much on their seeds.
    private const int LeastRuns = 5;

    private readonly List<Floor> _floors = [];
    private readonly List<(string Exemption, bool? WasNeeded)> _uses = [];

    /// <param name="isNeeded">Whether the run fails without an exemption; null if that is not tried.</param>
    public void Add(FaultRun run, Func<Exemption, bool>? isNeeded)
    {
        _floors.AddRange(run.Workloads.SelectMany(workload => workload.Floors));
        _uses.AddRange(run.Used.Select(one => (one.Name, isNeeded?.Invoke(one))));
    }

    public IEnumerable<string> Describe()
    {
        foreach (var floors in _floors.GroupBy(one => one.What))
        {
            yield return $"A run had {floors.Average(one => one.Count):0.##} {floors.Key} on average.";
        }

        foreach (var uses in _uses.GroupBy(one => one.Exemption).OrderBy(group => group.Key))
        {
            var needed = uses.Count(one => one.WasNeeded == true);
            var end = uses.First().WasNeeded is null ? "" : $", and {needed} fail without it";
            yield return $"{uses.Count()} seeds used the exception {uses.Key}{end}.";
        }
    }

    public void RequireFloors()
    {
        // A run whose scenario cannot meet the thing has no floor for it, and does not make the mean more reliable.
        var judged = _floors
            .GroupBy(one => one.What)
            .Where(group => group.Count(one => one.LeastMean > 0) >= LeastRuns);

        foreach (var floors in judged)
        {
            var mean = floors.Average(one => one.Count);
            Assert.True(
                mean >= floors.Average(one => one.LeastMean),
                $"The runs had only {mean:0.##} {floors.Key} on average, so they have checked too little."
            );
        }
    }
}
