using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swim.TestKit;

/// <summary>
/// Plays runs that a random seed determines. SWIM_SEED=n plays that one, SWIM_SEEDS=n those up to n, and SWIM_FUZZ_SECONDS=n further ones
/// until the test has taken that long. SWIM_SEED_OFFSET=n adds n to each of these seeds, except that of SWIM_SEED.
/// </summary>
public static class RandomRuns
{
    private const int MaxFailures = 10;
    private const int ProgressStep = 250;
    private const int FurtherSeeds = 1_000_000;

    /// <param name="timeShare">The part of SWIM_FUZZ_SECONDS that this call gets, for a theory with many rows.</param>
    public static void Play(
        int first,
        int last,
        Action<int> run,
        [CallerMemberName] string test = "",
        double timeShare = 1
    )
    {
        var failures = SeedsOf(first, last, timeShare)
            .Select(randomSeed => Describe(Record.Exception(() => run(randomSeed)), randomSeed, test))
            .OfType<string>()
            .Take(MaxFailures)
            .ToList();
        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    /// <summary>The runs may share real members, so the first failure ends the test.</summary>
    public static async Task PlayAsync(
        int first,
        int last,
        Func<int, Task> run,
        [CallerMemberName] string test = ""
    )
    {
        foreach (var randomSeed in SeedsOf(first, last, timeShare: 1))
        {
            var failure = Describe(await Record.ExceptionAsync(() => run(randomSeed)), randomSeed, test);
            Assert.True(failure is null, failure);
        }
    }

    private static IEnumerable<int> SeedsOf(int first, int last, double timeShare)
    {
        if (Variable("SWIM_SEED") is { } only)
        {
            yield return only;
            yield break;
        }

        var elapsed = Stopwatch.StartNew();
        var seconds = timeShare * (Variable("SWIM_FUZZ_SECONDS") ?? 0);
        var end = Variable("SWIM_SEEDS") ?? last;
        var offset = Variable("SWIM_SEED_OFFSET") ?? 0;
        var randomSeed = first;

        while (randomSeed <= end || elapsed.Elapsed.TotalSeconds < seconds)
        {
            // The quick and the long test of a workload begin at different seeds, and must not continue with the same further seeds.
            var distance = randomSeed > end ? first * FurtherSeeds : 0;
            yield return offset + distance + randomSeed++;

            if ((randomSeed - first) % ProgressStep == 0)
            {
                TestContext.Current.TestOutputHelper?.WriteLine(
                    $"{randomSeed - first} random seeds in {elapsed.Elapsed.TotalSeconds:0} s"
                );
            }
        }

        if (seconds > 0)
        {
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"{randomSeed - first} random seeds were played."
            );
        }
    }

    private static string? Describe(Exception? failure, int randomSeed, string test)
    {
        var suite = Assembly.GetEntryAssembly()!.GetName().Name;
        var command = $"dotnet test tests/{suite} --filter {test}";
        return failure switch
        {
            null => null,
            ShrunkRunException shrunk =>
                $"{shrunk.Message}\nAgain: SWIM_SEED={randomSeed} {shrunk.Setting} {command}\n",
            _ => $"{failure}\nAgain: SWIM_SEED={randomSeed} {command}",
        };
    }

    private static int? Variable(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), out var number) ? number : null;
}

/// <summary>The failure of a random run that has been shrunk.</summary>
/// <param name="report">What has gone wrong, and what has led to it.</param>
/// <param name="setting">The environment variable that selects the shrunk run beside its seed, as <c>NAME=value</c>.</param>
public sealed class ShrunkRunException(string report, string setting) : Exception(report)
{
    public string Setting => setting;
}
