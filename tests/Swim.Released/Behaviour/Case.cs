using System.Collections.Immutable;
using System.Text.Json;

namespace Swim.Released.Behaviour;

/// <summary>Something that programs of users do, and its outcome in a few words.</summary>
/// <param name="Name">What the program does.</param>
/// <param name="Expected">The outcome with today's libraries, and with each release that <see cref="Except"/> does not name.</param>
internal abstract record Case(string Name, string Expected)
{
    private const int MostPlays = 6;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private ImmutableDictionary<string, string> Exceptions { get; init; } = [];

    private ImmutableHashSet<string> Unpredictable { get; init; } = [];

    /// <summary>
    /// States that a release had another outcome, because it had a fault or lacked the feature. The tests require that outcome of
    /// the release, which shows that the case can fail.
    /// </summary>
    public Case Except(string version, string outcome) =>
        this with
        {
            Exceptions = Exceptions.Add(version, outcome),
        };

    /// <summary>States that a release shows its fault so rarely that neither outcome can be required of it. It does not play the case.</summary>
    public Case LeftToChanceBy(string version) => this with { Unpredictable = Unpredictable.Add(version) };

    /// <summary>Plays cases side by side, and prints a line of JSON for each with its expected and its actual outcome.</summary>
    /// <param name="cases">The table.</param>
    /// <param name="libraries">The version of the libraries beside this program, or "today".</param>
    /// <param name="atOnce">How many cases may run at a time.</param>
    public static async Task<int> PlayAsync(IReadOnlyList<Case> cases, string libraries, int atOnce)
    {
        if (libraries == Versions.V1036)
        {
            EagerLibraries.Initialize();
        }

        await Parallel.ForEachAsync(
            cases.Where(each => !each.Unpredictable.Contains(libraries)),
            new ParallelOptions { MaxDegreeOfParallelism = Math.Min(atOnce, cases.Count) },
            async (each, _) =>
                Console.WriteLine(JsonSerializer.Serialize(await each.PlayWithAsync(libraries)))
        );
        return 0;
    }

    /// <summary>Returns the outcome, and details that help to understand a wrong one.</summary>
    protected abstract Task<(string Outcome, string Detail)> PlayAsync(CancellationToken stop);

    /// <summary>
    /// Some faults of releases are races, which a single play can miss, so a case that expects such a fault gets more plays. The right
    /// outcome is never given a second chance.
    /// </summary>
    private async Task<object> PlayWithAsync(string libraries)
    {
        var expected = Exceptions.GetValueOrDefault(libraries, Expected);
        var plays = 0;
        (string Outcome, string Detail) played;

        do
        {
            played = await PlayWithinLimitAsync();
            plays++;
        } while (played.Outcome != expected && played.Outcome == Expected && plays < MostPlays);

        return new
        {
            Name,
            Expected = expected,
            played.Outcome,
            played.Detail,
            Plays = plays,
        };
    }

    private async Task<(string Outcome, string Detail)> PlayWithinLimitAsync()
    {
        using var deadline = new CancellationTokenSource(Limit);

        try
        {
            return await PlayAsync(deadline.Token);
        }
        catch (Exception exception)
        {
            return ($"it throws {exception.GetType().Name}", exception.ToString());
        }
    }
}
