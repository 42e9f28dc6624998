namespace Swim.Host.Tests.Simulated.Sharing;

/// <summary>The guarantee of the shared state in the fault simulation. Each of its exceptions needs a crash, a network fault or a wrong clock.</summary>
public sealed class StateSimulationTests
{
    private static readonly Simulator Lifecycle = new(run => new StateWorkload(run))
    {
        Scenarios = Scenario.OfLifecycle,
    };

    private static readonly Simulator Faulty = new(run => new StateWorkload(run))
    {
        Scenarios = randomSeed => Scenario.Of(randomSeed) with { AwaitsReadiness = true },
    };

    [Fact]
    public void R17_8_starts_and_stops_lose_nothing() => Lifecycle.Play(1, 8);

    [Fact, Trait("Tier", "Long")]
    public void R17_8_many_starts_and_stops_lose_nothing() => Lifecycle.Play(9, 150);

    [Fact, Trait("Tier", "Long")]
    public void R17_6_faults_lose_only_what_the_affected_members_had() => Faulty.Play(1, 100);
}
