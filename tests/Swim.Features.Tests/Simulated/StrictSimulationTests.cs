namespace Swim.Features.Tests.Simulated;

/// <summary>
/// R25: strict instances in the fault simulation. They meet the same faults as the others, but their guarantees hold in spite of a firewall,
/// a reused address or a long partition.
/// </summary>
public sealed class StrictJobSimulationTests() : SimulationTests(Simulator, FixedSeeds.StrictJobs)
{
    private static readonly Simulator Simulator = new(run => new JobWorkload(run)) { IsStrict = true };

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_strict_job_has_one_holder_under_faults() => Simulator.Play(1, 16);
}

/// <inheritdoc cref="StrictJobSimulationTests"/>
public sealed class StrictWorkerSimulationTests() : SimulationTests(Simulator, FixedSeeds.StrictWorkers)
{
    private static readonly Simulator Simulator = new(run => new WorkerWorkload(run)) { IsStrict = true };
}

/// <inheritdoc cref="StrictJobSimulationTests"/>
public sealed class StrictCacheSimulationTests() : SimulationTests(Simulator, FixedSeeds.StrictCaches)
{
    private static readonly Simulator Simulator = new(run => new CacheWorkload(run)) { IsStrict = true };

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_strict_cache_keeps_its_bound_under_faults() => Simulator.Play(1, 12);

    [Fact]
    [Trait("Tier", "Slow")]
    public void R21_5_A_removal_waits_for_an_instance_that_is_Down_and_has_not_vanished_yet() =>
        Assert.Null(Simulator.Try(Scenario.Of(RunKind.SingleFault, 923953191).With([1])).Failure);
}
