namespace Swim.Features.Tests;

/// <summary>
/// R25: strict instances in the fault simulation. They meet the same faults as the others, but their checkers make no exception for a firewall,
/// a reused address or a long partition.
/// </summary>
public sealed class StrictJobSimulationTests
{
    private static readonly Simulator Simulator = new(run => new JobWorkload(run)) { IsStrict = true };

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_strict_job_has_one_holder_under_faults() => Simulator.Play(1, 16);

    [Fact, Trait("Tier", "Long")]
    public void A_strict_job_has_one_holder_under_many_faults() => Simulator.Play(17, 50);
}

/// <inheritdoc cref="StrictJobSimulationTests"/>
public sealed class StrictWorkerSimulationTests
{
    private static readonly Simulator Simulator = new(run => new WorkerWorkload(run)) { IsStrict = true };

    [Fact, Trait("Tier", "Long")]
    public void A_key_has_one_strict_worker_under_faults() => Simulator.Play(1, 2);
}

/// <inheritdoc cref="StrictJobSimulationTests"/>
public sealed class StrictCacheSimulationTests
{
    private static readonly Simulator Simulator = new(run => new CacheWorkload(run)) { IsStrict = true };

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_strict_cache_keeps_its_bound_under_faults() => Simulator.Play(1, 12);

    [Fact, Trait("Tier", "Long")]
    public void A_strict_cache_keeps_its_bound_under_many_faults() => Simulator.Play(13, 36);
}
