namespace Swim.FaultSimulation;

/// <summary>
/// How often a run has met a situation that a checker needs, and the minimum for that count. A simulation that rarely meets the situation passes
/// without having checked anything.
/// </summary>
/// <param name="What">What is counted, in the plural.</param>
/// <param name="Count">The number in this run.</param>
/// <param name="LeastMean">The least that the runs of a test must have on average.</param>
internal sealed record Floor(string What, int Count, double LeastMean);

/// <summary>What the runs of one test have exercised, and their longest pause.</summary>
internal sealed class RunTotals
{
    // The fewest runs whose mean is judged, because the mean of fewer runs depends too much on their seeds.
    private const int LeastRuns = 5;

    private readonly List<Floor> _floors = [];
    private (double Seconds, int RandomSeed) _longestPause;

    public void Add(FaultRun run, int randomSeed)
    {
        _floors.AddRange(run.Workloads.SelectMany(workload => workload.Floors));

        if (
            run.Workloads.Max(workload => workload.LongestPause) is { } pause
            && pause > _longestPause.Seconds
        )
        {
            _longestPause = (pause, randomSeed);
        }
    }

    public IEnumerable<string> Describe()
    {
        foreach (var floors in _floors.GroupBy(one => one.What))
        {
            yield return $"A run had {floors.Average(one => one.Count):0.##} {floors.Key} on average.";
        }

        if (_longestPause.Seconds > 0)
        {
            yield return $"The longest pause took {_longestPause.Seconds:0.0} s, with the seed {_longestPause.RandomSeed}.";
        }
    }

    public void RequireFloors()
    {
        // A run whose scenario cannot meet the situation has no minimum for it, and does not make the mean more reliable.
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
