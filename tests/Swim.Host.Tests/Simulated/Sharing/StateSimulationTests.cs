namespace Swim.Host.Tests.Simulated.Sharing;

/// <summary>The guarantee of the shared state in the fault simulation. A write may be lost only by what has happened to the members that had it.</summary>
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

    private static readonly Simulator Disturbed = new(WithBulk)
    {
        Scenarios = randomSeed => Scenario.OfDisturbance(randomSeed) with { IsPatient = true },
    };

    private static readonly Simulator Overlapping = new(WithBulk)
    {
        Scenarios = Scenario.OfOverlappingFaults,
    };

    [Fact]
    public void R17_8_starts_and_stops_lose_nothing() => Lifecycle.Play(1, 8);

    [Fact, Trait("Tier", "Long")]
    public void R17_8_many_starts_and_stops_lose_nothing() => Lifecycle.Play(9, 150);

    [Fact, Trait("Tier", "Long")]
    public void R17_6_faults_lose_only_what_the_affected_members_had() => Faulty.Play(1, 100);

    [Fact, Trait("Tier", "Long")]
    public void R17_7_one_disturbance_loses_nothing() => Disturbed.Play(1, 40);

    /// <summary>Eight members fetch over slow links, so the stream to the successor carries nothing new for over ten seconds.</summary>
    [Fact, Trait("Tier", "Slow")]
    public void R16_8_a_member_that_has_left_keeps_using_datagrams_on_a_congested_link() =>
        Disturbed.Play(10023, 10023);

    [Fact, Trait("Tier", "Long")]
    public void R17_8_overlapping_faults_lose_only_what_crashed_members_had_or_the_log_names() =>
        Overlapping.Play(1, 30);

    /// <summary>Every second run has 6 MiB of state, which takes 26 seconds on the slowest link.</summary>
    private static StateWorkload WithBulk(FaultRun run) =>
        new(run) { BulkValues = run.Scenario.RandomSeed % 2 * 96 };
}
