using System.Runtime.CompilerServices;

namespace Swim.Host.Tests.Simulated;

/// <summary>Plays runs that a random seed determines. SWIM_SEED=n plays that one, SWIM_SEEDS=n those up to n.</summary>
internal static class RandomRuns
{
    public static void Play(int first, int last, Action<int> run, [CallerMemberName] string test = "")
    {
        (first, last) = (
            Variable("SWIM_SEED") ?? first,
            Variable("SWIM_SEED") ?? Variable("SWIM_SEEDS") ?? last
        );
        var failures = Enumerable
            .Range(first, Math.Max(0, last - first + 1))
            .Select(Failure)
            .OfType<string>()
            .Take(10)
            .ToList();
        Assert.True(failures.Count == 0, string.Join('\n', failures));

        string? Failure(int randomSeed) =>
            Record.Exception(() => run(randomSeed)) is { } failure
                ? $"{failure}\nAgain: SWIM_SEED={randomSeed} dotnet test tests/Swim.Host.Tests --filter {test}"
                : null;
    }

    private static int? Variable(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), out var number) ? number : null;
}
