namespace Swim.Web.Tests.Simulated;

/// <summary>The key rings of two applications in the fault simulation.</summary>
public sealed class KeyRingSimulationTests() : SimulationTests(Simulator, FixedSeeds.KeyRings)
{
    private static readonly Simulator Simulator = new(run => new KeyRingWorkload(run));

    [Fact]
    [Trait("Tier", "Slow")]
    public void Key_rings_lose_nothing_and_become_equal_under_faults() => Simulator.Play(1, 6);
}
