using static Swim.FaultSimulation.Premise;

namespace Swim.Features.Tests.Simulated;

/// <summary>The checkers need the premises that the manual names, and the schedules keep them.</summary>
public sealed class PremiseTests
{
    private static readonly Premise[] ByNumber =
    [
        ShortPartitions,
        TrueEnds,
        NoStartApart | NoStopApart,
        ClocksAgree,
        NoFreeze,
        ReachableWitness | DurableWitness,
    ];

    [Fact]
    public void The_manual_gives_each_guarantee_the_premises_of_its_checker()
    {
        var plain = Scenario.Of(1) with { HasWitness = false };

        foreach (var guarantee in Guarantee.All)
        {
            var usual = Assert.Single(CellsOf(guarantee, "docs/guarantees.md"));

            // The pages of the witness and of the strict mode list only the guarantees whose premises differ.
            string[] cells =
            [
                usual,
                CellsOf(guarantee, "docs/witness.md").SingleOrDefault(usual),
                CellsOf(guarantee, "docs/job-options.md").SingleOrDefault(usual),
            ];
            Premise[] needs =
            [
                guarantee.ChoicesIn(plain)[0] & ~ByNumber[5],
                guarantee.ChoicesIn(plain with { HasWitness = true })[^1],
                guarantee.ChoicesIn(plain with { IsStrict = true })[0] & ~ByNumber[5],
            ];
            Assert.Equal(
                needs.Select(NumbersOf),
                cells.Select(cell => string.Concat(cell.Where(char.IsDigit)))
            );
        }

        static IEnumerable<string> CellsOf(Guarantee guarantee, string page) =>
            from line in RepositoryFiles.Read(page).Split('\n')
            where line.Contains($"| {guarantee.Sentence}")
            select line.Split('|')[3];

        static string NumbersOf(Premise premises) =>
            string.Concat(Enumerable.Range(1, 6).Where(number => (premises & ByNumber[number - 1]) != None));
    }

    [Theory]
    [InlineData("partition", 90, "stop", 200, None)]
    [InlineData("partition", 150, "full disk", 60, ShortPartitions)]
    [InlineData("partition", 90, "blackout", 130, ShortPartitions)]
    [InlineData("reused address", 8, "packet loss", 31, TrueEnds)]
    [InlineData("partition", 25, "scaling out", 40, NoStartApart | NoStopApart)]
    [InlineData("partition", 25, "crash", 40, NoStartApart)]
    [InlineData("packet loss", 25, "rolling deployment", 40, None)]
    [InlineData("wrong clock", 25, "crash", 40, ClocksAgree)]
    [InlineData("pause", 8, "database down", 200, None)]
    [InlineData("pause", 25, "database down", 200, NoFreeze)]
    [InlineData("partition", 25, "starved thread pool", 40, NoFreeze | ReachableWitness)]
    [InlineData("partition", 25, "database emptied", 40, DurableWitness)]
    internal void A_schedule_shows_the_premises_that_it_breaks(
        string first,
        int seconds,
        string second,
        int at,
        Premise broken
    )
    {
        Fault[] faults = [new(1, KindOf(first), 30, seconds, 1), new(2, KindOf(second), at, 8, 2)];

        Assert.Equal(broken, Premises.BrokenBy(Scenario.Of(1) with { HasWitness = true, Faults = faults }));

        static FaultKind KindOf(string name) => FaultKind.All.Single(kind => kind.Name == name);
    }

    [Fact]
    public void A_schedule_that_keeps_premises_still_has_most_faults_and_some_that_overlap()
    {
        var needs = Guarantee.OneHolder.Needs;
        var drawn = Enumerable.Range(1, 200).Select(seed => Scenario.Of(RunKind.KeptPremises, seed)).ToList();

        var kept = drawn.ConvertAll(one => one.Keeping(needs));

        Assert.All(kept, one => Assert.Equal(None, Premises.BrokenBy(one) & needs));
        Assert.InRange(
            kept.Sum(one => one.Faults.Count),
            0.9 * drawn.Sum(one => one.Faults.Count),
            double.MaxValue
        );
        Assert.InRange(kept.Count(HasFaultInPartition), 25, 200);

        static bool HasFaultInPartition(Scenario scenario) =>
            scenario.Faults.Any(cut =>
                cut.Has(Harm.Silence)
                && scenario.Faults.Any(one => one != cut && one.At < cut.End && cut.At < one.End)
            );
    }
}
