using Swim.Web.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>A copy of an instance's routes is exact or unknown, whichever frames are lost.</summary>
public sealed class RouteTableTests
{
    private const int Steps = 6;

    /// <summary>Tries every subset of lost changes, with the table sent before each of the steps.</summary>
    [Fact]
    public void A_confirmed_route_is_in_the_copy_whichever_changes_are_lost()
    {
        for (var lost = 0; lost < 1 << Steps; lost++)
        {
            for (var tableAt = 0; tableAt < Steps; tableAt++)
            {
                Check(lost, tableAt);
            }
        }
    }

    [Fact]
    public void A_route_stays_until_its_last_connection_is_gone()
    {
        var copy = new RouteTable();
        var own = new OwnRoutes(copy.Apply);
        own.SendTable(copy.Apply);

        Assert.Equal(own.Add([7]), own.Add([7]));
        own.Remove([7]);
        Assert.True(copy.MayContain(7));
        own.Remove([7]);
        Assert.False(copy.MayContain(7));
    }

    [Fact]
    public void A_peer_confirms_the_highest_version_that_is_waited_for_and_only_that()
    {
        Queue<(ulong Version, Action<bool> Reply)> asked = [];
        List<ulong> confirmed = [];
        var rounds = new ConfirmationRounds();
        Array.ForEach([1UL, 3UL, 2UL], Confirm);

        Assert.Equal(1UL, ConfirmNext());
        Assert.Equal([1UL], confirmed);
        Assert.False(rounds.HasConfirmed(2));

        Assert.Equal(3UL, ConfirmNext());
        Assert.Equal([1UL, 3UL, 2UL], confirmed);

        void Confirm(ulong version) =>
            rounds.Confirm(
                version,
                () => confirmed.Add(version),
                (wanted, reply) => asked.Enqueue((wanted, reply))
            );

        ulong ConfirmNext()
        {
            var (version, reply) = asked.Dequeue();
            reply(true);
            return version;
        }
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    public void A_table_in_parts_is_known_only_with_all_of_them(int lostPart, bool isKnown)
    {
        var own = new OwnRoutes(_ => { });
        own.Add([.. Enumerable.Range(1, 70_000).Select(i => (ulong)i)]);
        List<TablePart> parts = [];
        own.SendTable(parts.Add);
        var copy = new RouteTable();

        parts.Where((_, i) => i != lostPart).ToList().ForEach(copy.Apply);

        Assert.Equal(isKnown, copy.IsKnown);
        Assert.Equal(!isKnown, copy.MayContain(0));
        Assert.True(copy.MayContain(1) && copy.MayContain(70_000));
    }

    [Fact]
    public void A_table_that_a_change_has_overtaken_stays_unknown()
    {
        var copy = new RouteTable();

        copy.Apply(new RouteChange(2, [7], []));
        copy.Apply(new TablePart(1, 0, 0, default));

        Assert.True(copy.MayContain(7));
    }

    [Fact]
    public void A_table_beyond_the_capacity_becomes_unknown_and_stays_so()
    {
        var copy = new RouteTable(capacity: 2);
        var own = new OwnRoutes(copy.Apply);
        own.SendTable(copy.Apply);

        own.Add([1, 2, 3]);
        Assert.False(copy.IsKnown);
        own.SendTable(copy.Apply);
        Assert.True(copy is { IsKnown: false, IsTooLarge: true });
    }

    private static void Check(int lost, int tableAt)
    {
        var copy = new RouteTable();
        var own = new OwnRoutes(ApplyUnlessLost);
        ulong version = 0;

        for (var step = 0; step < Steps; step++)
        {
            if (step == tableAt)
            {
                own.SendTable(copy.Apply);
            }

            version = own.Add([(ulong)step]);
        }

        copy.Require(version);

        Assert.All(Enumerable.Range(0, Steps), step => Assert.True(copy.MayContain((ulong)step)));
        Assert.Equal(lost >> tableAt == 0, copy.IsKnown);

        void ApplyUnlessLost(RouteChange change)
        {
            if ((lost & (1 << (int)change.Added[0])) == 0)
            {
                copy.Apply(change);
            }
        }
    }
}
