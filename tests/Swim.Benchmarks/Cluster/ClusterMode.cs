using System.Globalization;
using System.Text.Json;
using Swim.Benchmarks.Peers;
using Swim.TestKit;

namespace Swim.Benchmarks.Cluster;

/// <summary>One figure of the benchmark. Each value is the median of the rounds, or null if that system has not run or not finished the phase.</summary>
internal sealed record FleetRow(
    int Members,
    string Figure,
    double? Swim,
    double? SwimFast,
    double? Memberlist
);

/// <summary>Hundreds of members in one process, set up as in production, beside memberlist.</summary>
internal sealed record ClusterMode(int[] Sizes, string[] Systems, int Rounds, TimeSpan? IdleTime)
{
    public const string Name = "cluster";
    public const string NoStreams = "--no-streams";
    public const string FastCrashDetection = "--fast-crash-detection";

    /// <summary>
    /// The length of the idle phase. With 257 to 512 members, each memberlist member exchanges its whole table once in this time, so a shorter phase
    /// can miss that cost.
    /// </summary>
    public const int IdleSeconds = 150;

    public static readonly string[] AllSystems = ["swim", PeerSystem.SwimFast, "memberlist"];

    public bool HasStreams { get; init; }

    /// <summary>Whether Swim's runtime is told to keep little garbage.</summary>
    public bool IsSmall { get; init; }

    public string? Plot { get; init; }

    private static string GoProgram => Path.Combine(AppContext.BaseDirectory, "memberlist-fleet");

    public async Task<int> RunAsync(bool isInside, bool isJson)
    {
        try
        {
            if (!isInside)
            {
                await (
                    Systems.Contains("memberlist")
                        ? Tools.BuildWithMemberlistAsync("fleet", GoProgram)
                        : Task.CompletedTask
                );
                return await PrivateNetwork.RunInsideAsync();
            }

            await PrivateNetwork.PrepareAsync([]);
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

            return 0;
        }
        catch (BenchmarkException error)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return 1;
        }
    }

    private static string TextOf(FleetRow row) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{row.Members, 4} members  {row.Figure, -54} Swim {row.Swim, 10:#,0.##}   with fast crash detection {row.SwimFast, 10:#,0.##}   memberlist {row.Memberlist, 10:#,0.##}"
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

    private async Task<List<FleetRow>> CompareAsync(int size)
    {
        var rounds = AllSystems.ToDictionary(system => system, _ => new List<Dictionary<string, double?>>());

        for (var round = 1; round <= Rounds; round++)
        {
            foreach (var system in Systems)
            {
                await Console.Error.WriteLineAsync($"round {round} of {Rounds}: {size} members of {system}");
                await using var fleet = new Fleet(system == "memberlist" ? [GoProgram] : SwimCommand(system));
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
                    MedianOf(rounds["swim"], figure),
                    MedianOf(rounds[PeerSystem.SwimFast], figure),
                    MedianOf(rounds["memberlist"], figure)
                )),
        ];
    }

    private string[] SwimCommand(string system)
    {
        // Left alone, the runtime gives the first generation as much room as the processor has cache. The budget is a mebibyte, in hexadecimal.
        string[] settings = IsSmall ? ["DOTNET_GCGen0MaxBudget=100000", "DOTNET_TieredPGO=0"] : [];
        string[] options = HasStreams ? [] : [NoStreams];
        string[] fast = system == PeerSystem.SwimFast ? [FastCrashDetection] : [];
        return
        [
            "env",
            .. settings,
            .. ChildProcess.OwnCommand,
            Name,
            CommandLoop.Option,
            .. options,
            .. fast,
        ];
    }
}
