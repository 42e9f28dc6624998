using System.Text.Json;

namespace Swim.Benchmarks;

/// <summary>
/// Every work of a list at every size. All sizes of a work, of this build and of another, take turns of 2 ms, so a busy machine
/// slows them alike and their ratios hold.
/// </summary>
/// <param name="List">The property of <see cref="Catalog"/> that has the works.</param>
/// <param name="Sizes">The numbers of members.</param>
/// <param name="Against">The folder of another build of the benchmarks, if any.</param>
/// <param name="CountsInstructions">Whether the instructions of this build are counted too.</param>
internal sealed record CoreMode(
    string List,
    IReadOnlyList<int> Sizes,
    string? Against,
    bool CountsInstructions
)
{
    private const int Rounds = 11;
    private const int SlicesPerRound = 8;

    // The first size of a work compiles its code, at first without and then with optimisation.
    private static readonly TimeSpan FirstWarmUp = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WarmUp = TimeSpan.FromMilliseconds(200);

    public void Run(string? only, bool isJson, string? plot)
    {
        var (ours, theirs) = (
            Contender.WorksOf(null, List),
            Against is null ? null : Contender.WorksOf(Against, List)
        );
        var rows = new List<Row>();

        if (!isJson)
        {
            Console.WriteLine(
                Line(
                    "work",
                    "members",
                    "ns",
                    "bytes",
                    "growth",
                    "instructions",
                    "other: ns",
                    "bytes",
                    "growth",
                    "ours/other"
                )
            );
        }

        foreach (var work in ours.Keys.Cast<string>().Where(work => work == (only ?? work)))
        {
            Console.Error.Write(Console.IsErrorRedirected ? "" : $"{work} ...\r");

            foreach (var row in Measure(work, ours, theirs?.Contains(work) == true ? theirs : null))
            {
                rows.Add(row);
                Console.WriteLine(
                    isJson
                        ? JsonSerializer.Serialize(row, JsonSerializerOptions.Web)
                        : Line(
                            work,
                            row.Members,
                            row.Ns,
                            row.Bytes,
                            row.Growth,
                            row.Instructions,
                            row.OtherNs,
                            row.OtherBytes,
                            row.OtherGrowth,
                            row.Ratio
                        )
                );
            }
        }

        if (plot is not null)
        {
            Curves.Draw(plot, rows.Select(row => (row.Work, row.Members, row.Ns)));
        }
    }

    private IEnumerable<Row> Measure(
        string work,
        System.Collections.IDictionary ours,
        System.Collections.IDictionary? theirs
    )
    {
        var all = (
            from works in new[] { ours, theirs }
            where works is not null
            from size in Sizes
            select Contender.Of(works, work, size)
        ).ToArray();
        var times = all.Select(_ => new double[Rounds]).ToArray();

        foreach (var (index, contender) in all.Index())
        {
            contender.WarmUp(index % Sizes.Count == 0 ? FirstWarmUp : WarmUp);
        }

        // What setting up left behind is old by then, and no concern of a collection.
        GC.Collect();
        GC.Collect();

        for (var slice = 0; slice < Rounds * SlicesPerRound; slice++)
        {
            foreach (var (index, contender) in all.Index())
            {
                times[index][slice / SlicesPerRound] += contender.Slice() / SlicesPerRound;
            }
        }

        var bytes = Array.ConvertAll(all, contender => Math.Round(contender.Bytes));

        foreach (var (own, members) in Sizes.Index())
        {
            var other = own + Sizes.Count;
            var row = new Row(
                work,
                members,
                Median(times[own], 1),
                bytes[own],
                Ratio(own, 0),
                CountsInstructions ? Instructions.Count(all[own], times[own].Min()) : null
            );
            yield return theirs is null
                ? row
                : row with
                {
                    OtherNs = Median(times[other], 1),
                    OtherBytes = bytes[other],
                    OtherGrowth = Ratio(other, Sizes.Count),
                    Ratio = Ratio(own, other),
                };
        }

        double Ratio(int one, int to) =>
            Median(times[one].Zip(times[to], (above, below) => above / below), 2);
    }

    private static double Median(IEnumerable<double> rounds, int digits) =>
        Math.Round(rounds.Order().ElementAt(Rounds / 2), digits);

    private string Line(string work, params object?[] cells) =>
        work.PadRight(25)
        + string.Concat(
            cells
                .Take(Against is null ? 5 : 9)
                .Where((_, column) => column != 4 || CountsInstructions)
                .Select(cell => FormattableString.Invariant($"{cell, 15:#,0.##}"))
        );

    /// <summary>Growth is the time as a multiple of that at the first size.</summary>
    private sealed record Row(
        string Work,
        int Members,
        double Ns,
        double Bytes,
        double Growth,
        long? Instructions
    )
    {
        public double? OtherNs { get; init; }
        public double? OtherBytes { get; init; }
        public double? OtherGrowth { get; init; }
        public double? Ratio { get; init; }
    }
}
