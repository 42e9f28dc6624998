using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Benchmarks.Cluster;

/// <summary>The milliseconds until all members know one kind of news. A system that has not run, or lacks that kind, has null.</summary>
internal sealed record NewsRow(int Members, string News, Spread? SwimMs, Spread? MemberlistMs)
{
    /// <summary>Swim's median divided by that of memberlist.</summary>
    public double? Ratio => SwimMs?.Median / MemberlistMs?.Median is { } ratio ? Math.Round(ratio, 3) : null;

    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Members, 4} members  {News, -7}  ms:  Swim {SwimMs, -27} memberlist {MemberlistMs, -27} ratio {Ratio}"
        );
}

/// <summary>The time until all members of a fleet know a piece of news, beside memberlist.</summary>
/// <param name="Sizes">The numbers of members.</param>
/// <param name="Systems">Some of <see cref="FleetSystem.All"/>.</param>
/// <param name="Kinds">Some of <see cref="NewsTrial.AllKinds"/>.</param>
/// <param name="Rounds">The turns of each system at each size. Each turn has a new fleet.</param>
/// <param name="Samples">The samples of each kind in one turn.</param>
internal sealed record NewsMode(int[] Sizes, string[] Systems, string[] Kinds, int Rounds, int Samples)
{
    // News that has not reached all members has an infinite time, which JSON can only give as text.
    private static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Web)
    {
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    public Task<int> RunAsync(bool isInside, bool isJson) =>
        FleetSystem.RunAsync(Systems, isInside, () => PrintRowsAsync(isJson));

    private async Task PrintRowsAsync(bool isJson)
    {
        foreach (var size in Sizes)
        {
            foreach (var row in await CompareAsync(size))
            {
                Console.WriteLine(isJson ? JsonSerializer.Serialize(row, Json) : $"{row}");
            }
        }
    }

    private async Task<IEnumerable<NewsRow>> CompareAsync(int size)
    {
        List<(string System, string Kind, double Milliseconds)> samples = [];

        for (var round = 1; round <= Rounds; round++)
        {
            foreach (var system in Systems)
            {
                await Console.Error.WriteLineAsync($"round {round} of {Rounds}: {size} members of {system}");
                await using var trial = new NewsTrial(system, size, (kind, time) =>
                    samples.Add((system, kind, time))
                );

                try
                {
                    await trial.RunAsync(Kinds, Samples);
                }
                catch (BenchmarkException error)
                {
                    // The samples so far, and those of the other system, are still valid.
                    await Console.Error.WriteLineAsync($"  {error.Message} This round ends here.");
                }
            }
        }

        return Kinds.Select(kind => new NewsRow(
            size,
            kind,
            SpreadOf(FleetSystem.Swim, kind),
            SpreadOf(FleetSystem.Memberlist, kind)
        ));

        Spread? SpreadOf(string system, string kind) =>
            Spread.Of([
                .. samples
                    .Where(one => one.System == system && one.Kind == kind)
                    .Select(one => one.Milliseconds),
            ]);
    }
}
