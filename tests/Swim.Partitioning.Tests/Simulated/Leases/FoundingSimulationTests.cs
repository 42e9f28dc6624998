namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.5, R22.8, R24.3, R25.4: leases that begin during faults.</summary>
[Trait("Tier", "Slow")]
public sealed class FoundingSimulationTests
{
    [Fact]
    public void No_second_lease_begins_under_faults() => Create(isStrict: false).Play(1, 30);

    [Fact]
    public void No_second_strict_lease_begins_under_faults() => Create(isStrict: true).Play(31, 60);

    private static Simulator Create(bool isStrict) =>
        new(run => new FoundingWorkload(run)) { Scenarios = Scenario.OfFounding, IsStrict = isStrict };
}
