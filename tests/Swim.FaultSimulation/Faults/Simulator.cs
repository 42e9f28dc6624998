using System.Runtime.CompilerServices;

namespace Swim.FaultSimulation;

/// <summary>
/// Plays the scenarios of random seeds, as <see cref="RandomRuns"/> chooses them. It shrinks one that fails to the faults that matter, and
/// reports their timeline. Beside SWIM_SEED, SWIM_FAULTS=2,5 plays only the faults with these numbers.
/// </summary>
/// <param name="workloads">Each makes one workload of a run.</param>
internal sealed class Simulator(params Func<FaultRun, Workload>[] workloads)
{
    /// <inheritdoc cref="Scenario.IsStrict"/>
    public bool IsStrict { get; init; }

    /// <summary>Gives the scenario of a random seed.</summary>
    public Func<int, Scenario> Scenarios { get; init; } = Scenario.Of;

    /// <summary>Adds to each scenario what only this workload needs.</summary>
    public Func<Scenario, Scenario> Adapt { get; init; } = scenario => scenario;

    /// <summary>Whether each schedule is changed so that it keeps the premises of one of the workloads' guarantees.</summary>
    public bool KeepsPremises { get; init; }

    public Simulator Of(RunKind kind, FixedSeeds seeds) =>
        new(workloads)
        {
            IsStrict = IsStrict,
            Scenarios = randomSeed => seeds.ScenarioOf(kind, randomSeed),
            Adapt = Adapt,
            KeepsPremises = kind == RunKind.KeptPremises,
        };

    public Scenario ScenarioOf(int randomSeed)
    {
        var scenario = Adapt(Scenarios(randomSeed)) with { IsStrict = IsStrict };
        var choices = new FaultRun(scenario, KeepsPremises ? workloads : [])
            .Workloads.SelectMany(workload => workload.Guarantees)
            .SelectMany(guarantee => guarantee.ChoicesIn(scenario))
            .ToList();
        return choices is [] ? scenario : scenario.Keeping(new Random(randomSeed ^ 0x69696969).Draw(choices));
    }

    public void Play(int first, int last, [CallerMemberName] string test = "")
    {
        RunTotals totals = new();

        try
        {
            RandomRuns.Play(
                first,
                last,
                randomSeed => totals.Add(PlayOrShrink(randomSeed), randomSeed),
                test
            );
        }
        finally
        {
            foreach (var line in totals.Describe())
            {
                TestContext.Current.TestOutputHelper?.WriteLine(line);
            }
        }

        totals.RequireFloors();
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

    /// <summary>Returns the first letters of a failure's message, which tell which check has failed. The digits only say where and when.</summary>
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

    private FaultRun PlayOrShrink(int randomSeed)
    {
        var isReplay = Environment.GetEnvironmentVariable("SWIM_SEED") is not null;
        var chosen = isReplay ? ChosenFaults() : null;
        var scenario = ScenarioOf(randomSeed);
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
