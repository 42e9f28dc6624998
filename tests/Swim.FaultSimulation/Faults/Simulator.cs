using System.Runtime.CompilerServices;

namespace Swim.FaultSimulation;

/// <summary>
/// Plays the scenarios of random seeds, as <see cref="RandomRuns"/> chooses them. It shrinks one that fails to the faults that matter, and
/// reports their timeline. Beside SWIM_SEED, SWIM_FAULTS=2,5 plays only the faults with these numbers. SWIM_EXEMPTIONS=try plays each
/// seed again without each exemption that it has used, and counts the failures.
/// </summary>
/// <param name="workloads">Each makes one workload of a run.</param>
internal sealed class Simulator(params Func<FaultRun, Workload>[] workloads)
{
    /// <inheritdoc cref="Scenario.IsStrict"/>
    public bool IsStrict { get; init; }

    /// <summary>Gives the scenario of a random seed.</summary>
    public Func<int, Scenario> Scenarios { get; init; } = Scenario.Of;

    public void Play(int first, int last, [CallerMemberName] string test = "")
    {
        RunTotals totals = new();
        var triesWithout = Environment.GetEnvironmentVariable("SWIM_EXEMPTIONS") == "try";

        try
        {
            RandomRuns.Play(first, last, PlayOne, test);
        }
        finally
        {
            foreach (var line in totals.Describe())
            {
                TestContext.Current.TestOutputHelper?.WriteLine(line);
            }
        }

        totals.RequireFloors();

        void PlayOne(int randomSeed)
        {
            var run = PlayOrShrink(randomSeed);
            totals.Add(run, triesWithout ? exemption => FailsWithout(exemption, run.Scenario) : null);
        }
    }

    /// <summary>Plays a scenario, and returns the run with its failure, if it has one.</summary>
    public (FaultRun Run, Exception? Failure) Try(Scenario scenario, bool keepsLogs = false)
    {
        var run = new FaultRun(scenario, workloads) { KeepsLogs = keepsLogs };
        return (run, Record.Exception(run.Play));
    }

    /// <summary>Leaves out one fault after another, as long as the run still fails in the same way.</summary>
    public (FaultRun Run, Exception Failure) Shrink(FaultRun run, Exception failure)
    {
        foreach (var fault in run.Scenario.Faults.Reverse())
        {
            var others = run.Scenario.Faults.Where(other => other != fault).Select(other => other.Number);

            if (
                Try(run.Scenario.With(others)) is (var smaller, { } again)
                && KindOf(again) == KindOf(failure)
            )
            {
                run = smaller;
                failure = again;
            }
        }

        return (run, failure);
    }

    /// <summary>The first letters of a message tell which check has failed. Its digits only say where and when.</summary>
    private static string KindOf(Exception failure) =>
        string.Concat(failure.Message.Where(char.IsLetter).Take(16));

    private static ShrunkRunException Report(FaultRun run, Exception failure)
    {
        var text = failure is Xunit.Sdk.XunitException ? failure.Message : $"{failure}";
        var numbers = run.Scenario.Faults.Select(fault => fault.Number).DefaultIfEmpty(0);
        return new ShrunkRunException(
            $"{run.Scenario}\n{run.Timeline.Print(withDetails: false)}\n{run.Cluster.Seconds, 9:0.000} s  {text}",
            $"SWIM_FAULTS={string.Join(',', numbers)}"
        );
    }

    private static int[]? ChosenFaults() =>
        Environment.GetEnvironmentVariable("SWIM_FAULTS") is { } numbers
            ?
            [
                .. numbers
                    .Split(',')
                    .Select(number =>
                        int.TryParse(number, out var parsed) ? parsed : throw Misspelled(numbers)
                    ),
            ]
            : null;

    private static FormatException Misspelled(string numbers) =>
        new(
            $"SWIM_FAULTS is '{numbers}'. Write the numbers of faults with commas between them, such as 2,5, or 0 for none."
        );

    private bool FailsWithout(Exemption exemption, Scenario scenario) =>
        Record.Exception(new FaultRun(scenario, workloads) { Denied = exemption }.Play) is not null;

    private FaultRun PlayOrShrink(int randomSeed)
    {
        var isReplay = Environment.GetEnvironmentVariable("SWIM_SEED") is not null;
        var chosen = isReplay ? ChosenFaults() : null;
        var scenario = Scenarios(randomSeed) with { IsStrict = IsStrict };
        var (run, failure) = Try(chosen is null ? scenario : scenario.With(chosen), keepsLogs: isReplay);

        if (isReplay)
        {
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"{scenario}\n{run.Timeline.Print(withDetails: true)}"
            );
        }

        if (failure is null)
        {
            return run;
        }

        var shrunk = chosen is null ? Shrink(run, failure) : (Run: run, Failure: failure);
        throw Report(shrunk.Run, shrunk.Failure);
    }
}
