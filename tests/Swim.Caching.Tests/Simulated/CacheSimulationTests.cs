namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.1 to R21.5, R24.4: caches in the fault simulation.</summary>
public sealed class CacheSimulationTests() : SimulationTests(Simulator, FixedSeeds.Caches)
{
    private static readonly Simulator Simulator = new(run => new CacheWorkload(run));

    [Fact]
    [Trait("Tier", "Slow")]
    public void No_read_is_too_old_and_no_entry_is_dropped_without_a_reason_under_faults() =>
        Simulator.Play(1, 10);

    [Fact]
    [Trait("Tier", "Slow")]
    public void R20_8_A_tool_that_stops_before_its_join_is_complete_leaves_no_old_value_at_those_it_has_met() =>
        Assert.Null(Simulator.Try(Scenario.Of(738961954).With([1, 2, 3, 4])).Failure);

    [Fact]
    [Trait("Tier", "Slow")]
    public void R21_4_Two_newcomers_without_TCP_keep_the_bound() =>
        Assert.Null(Simulator.Try(Scenario.Of(491076844)).Failure);

    [Theory]
    [InlineData(0, 11, false, "which was removed")]
    [InlineData(0, 9, false, null)]
    [InlineData(0, 2, true, "had waited")]
    [InlineData(1, 20, true, null)]
    public void The_checker_finds_an_old_value(int value, double time, bool hasWaited, string? fault)
    {
        var history = new CacheHistory(maxStale: 10);
        history.Change("key", 0.5).HasWaited = _ => hasWaited;
        var failure = Record.Exception(() => history.Hit("instance", "key", value, time));

        Assert.True(
            fault is null ? failure is null : failure?.Message.Contains(fault) == true,
            failure?.Message
        );
    }

    [Theory]
    [InlineData(1, -1, true)]
    [InlineData(11, -1, false)]
    [InlineData(1, 12, false)]
    public void The_checker_finds_a_drop_without_a_reason(double changedAt, double troubleUntil, bool isFound)
    {
        var history = new CacheHistory(maxStale: 10) { MayDrop = loadedAt => loadedAt <= troubleUntil };
        history.Loaded("instance", "key", 10);
        history.Change("key", changedAt);

        Assert.Equal(isFound, Record.Exception(() => history.Miss("instance", "key", 20)) is not null);
    }
}
