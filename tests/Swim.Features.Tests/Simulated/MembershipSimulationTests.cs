namespace Swim.Features.Tests.Simulated;

/// <summary>Membership, shared data and the rotation of keys in the fault simulation.</summary>
public sealed class MembershipSimulationTests() : SimulationTests(Simulator, FixedSeeds.Membership)
{
    private static readonly Simulator Simulator = new(run => new MembershipWorkload(run));

    [Fact]
    [Trait("Tier", "Slow")]
    public void Members_come_to_agree_under_faults() => Simulator.Play(1, 3);
}
