namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.8: an application's own caches in the fault simulation, with handlers that sometimes throw or hang.</summary>
public sealed class OwnCacheSimulationTests() : SimulationTests(Simulator, FixedSeeds.OwnCaches)
{
    private static readonly Simulator Simulator = new(run => new CacheWorkload(run) { HasOwnCaches = true });

    [Fact]
    [Trait("Tier", "Slow")]
    public void R22_17_A_newcomer_counts_an_instance_as_lost_whose_suspicion_has_outlasted_its_start() =>
        Assert.Null(Simulator.Try(Scenario.Of(RunKind.AnyFaults, 923953068).With([2, 3])).Failure);
}
