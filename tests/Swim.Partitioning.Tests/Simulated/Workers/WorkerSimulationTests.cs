namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.14: keyed workers in the fault simulation.</summary>
public sealed class WorkerSimulationTests() : SimulationTests(Simulator, FixedSeeds.Workers)
{
    private static readonly Simulator Simulator = new(run => new WorkerWorkload(run));

    [Fact]
    [Trait("Tier", "Slow")]
    public void Each_key_has_one_worker_under_faults() => Simulator.Play(1, 3);
}
