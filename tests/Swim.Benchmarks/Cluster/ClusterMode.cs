using System.Globalization;
using System.Text.Json;

namespace Swim.Benchmarks.Cluster;

/// <summary>One figure of the benchmark. Each value is the median of the rounds, or null if that system has not run or not finished the phase.</summary>
internal sealed record FleetRow(int Members, string Figure, double? Swim, double? Memberlist);

/// <summary>Hundreds of members in one process, set up as in production, beside memberlist.</summary>
internal sealed record ClusterMode(int[] Sizes, string[] Systems, int Rounds, TimeSpan IdleTime)
{
    public const string Name = "cluster";
    public const string NoStreams = "--no-streams";

    /// <summary>
    /// The length of the idle phase. With 257 to 512 members, each memberlist member exchanges its whole table once in this time, so a shorter phase
    /// can miss that cost.
    /// </summary>
    public const int IdleSeconds = 150;

    public bool HasStreams { get; init; }

    /// <summary>Whether Swim's runtime is told to keep little garbage.</summary>
    public bool IsSmall { get; init; }

    public string? Plot { get; init; }

    public Task<int> RunAsync(bool isInside, bool isJson) =>
        FleetSystem.RunAsync(Systems, isInside, () => PrintRowsAsync(isJson));

    private static string TextOf(FleetRow row) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{row.Members, 4} members  {row.Figure, -54} Swim {row.Swim, 10:#,0.##}   memberlist {row.Memberlist, 10:#,0.##}"
        );

    /// <summary>Returns the median of a figure over the rounds. A round that lacks the figure counts as the worst.</summary>
    private static double? MedianOf(List<Dictionary<string, double?>> rounds, string figure)
    {
        var median = Report.Quantile(
            [.. rounds.Select(round => round.GetValueOrDefault(figure) ?? double.PositiveInfinity)],
            0.5
        );
        return median is double.PositiveInfinity ? null : median;
    }

    private async Task PrintRowsAsync(bool isJson)
    {
        List<FleetRow> rows = [];

        foreach (var size in Sizes)
        {
            var added = await CompareAsync(size);
            added.ForEach(row =>
                Console.WriteLine(
                    isJson ? JsonSerializer.Serialize(row, JsonSerializerOptions.Web) : TextOf(row)
                )
            );
            rows.AddRange(added);
        }

        if (Plot is not null)
        {
            FleetBars.Draw(Plot, rows);
        }
    }

    private async Task<List<FleetRow>> CompareAsync(int size)
    {
        var rounds = FleetSystem.All.ToDictionary(
            system => system,
            _ => new List<Dictionary<string, double?>>()
        );

        for (var round = 1; round <= Rounds; round++)
        {
            foreach (var system in Systems)
            {
                await Console.Error.WriteLineAsync($"round {round} of {Rounds}: {size} members of {system}");
                await using var fleet = new Fleet(
                    system == FleetSystem.Swim ? SwimCommand() : FleetSystem.CommandOf(system)
                );
                rounds[system].Add(await new FleetTrial(fleet, size, IdleTime).RunAsync());
            }
        }

        return
        [
            .. rounds
                .Values.SelectMany(ofSystem => ofSystem)
                .SelectMany(round => round.Keys)
                .Distinct()
                .Select(figure => new FleetRow(
                    size,
                    figure,
                    MedianOf(rounds[FleetSystem.Swim], figure),
                    MedianOf(rounds[FleetSystem.Memberlist], figure)
                )),
        ];
    }

    private string[] SwimCommand()
    {
        // Left alone, the runtime gives the first generation as much room as the processor has cache. The budget is a mebibyte, in hexadecimal.
        string[] settings = IsSmall ? ["DOTNET_GCGen0MaxBudget=100000", "DOTNET_TieredPGO=0"] : [];
        string[] options = HasStreams ? [] : [NoStreams];
        return ["env", .. settings, .. FleetSystem.CommandOf(FleetSystem.Swim), .. options];
    }
}
