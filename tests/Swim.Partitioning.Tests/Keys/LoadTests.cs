namespace Swim.Partitioning.Tests.Keys;

/// <summary>Ten million keys over a hundred members: how even the loads are, and what moves when one goes.</summary>
[Trait("Tier", "Long")]
public sealed class LoadTests(ITestOutputHelper output)
{
    private const int Keys = 10_000_000;
    private const int Members = 100;
    private const int Gone = 42;

    [Fact]
    public void Each_member_owns_its_fair_share_within_five_percent() =>
        Assert.InRange(WorstLoad(TestMembers.Create(Members).Placed()), 0, 0.05);

    [Fact]
    public void With_weights_each_member_owns_its_share_of_them_within_five_percent() =>
        Assert.InRange(WorstLoad(TestMembers.Create(Members, number => 1 + (number % 4)).Placed()), 0, 0.05);

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void When_a_member_goes_only_its_own_slots_move(int weights)
    {
        var members = TestMembers.Create(Members, number => 1 + (number % weights)).Placed();
        var before = RendezvousPlacement.Create(members);
        var after = RendezvousPlacement.Create([.. members.Where((_, place) => place != Gone)]);

        for (var slot = 0; slot < Slots.Count; slot++)
        {
            if (before.Owners[slot] != Gone)
            {
                Assert.Equal(members[before.Owners[slot]], after.Members[after.Owners[slot]]);
            }
        }
    }

    [Theory]
    [InlineData(1, 125)]
    [InlineData(4, 125)]
    [InlineData(1, 105)]
    [InlineData(4, 105)]
    public void On_the_ring_no_load_exceeds_the_bound_and_little_else_moves_when_a_member_goes(
        int weights,
        int loadPercent
    )
    {
        var members = TestMembers.Create(Members, number => 1 + (number % weights)).Placed();
        var before = RingPlacement.Create(members, loadPercent);
        var loads = before.Owners.CountBy(owner => (int)owner).ToDictionary();
        var worst = Fair(members, Slots.Count).Select((fair, member) => loads[member] / fair).Max();
        Assert.InRange(worst, 1, (loadPercent / 100.0) + 0.001);

        var after = RingPlacement.Create([.. members.Where((_, place) => place != Gone)], loadPercent);
        var moved = Enumerable
            .Range(0, Slots.Count)
            .Count(slot => members[before.Owners[slot]] != after.Members[after.Owners[slot]]);
        output.WriteLine(
            $"the highest load is {worst:P1}; {(double)loads[Gone] / Slots.Count:P2} went, {(double)moved / Slots.Count:P2} moved"
        );
        Assert.InRange(moved, loads[Gone], loads[Gone] + (Slots.Count / 100));
    }

    private double WorstLoad(PlacedMember[] members)
    {
        var counts = RendezvousPlacement.Create(members).CountKeys(Keys);
        var worst = counts.Zip(Fair(members, Keys), (count, fair) => Math.Abs(count - fair) / fair).Max();
        output.WriteLine($"the worst load differs by {worst:P2}");
        return worst;
    }

    private static double[] Fair(PlacedMember[] members, int all)
    {
        var total = members.Sum(member => member.Weight);
        return [.. members.Select(member => (double)all * member.Weight / total)];
    }
}
