namespace Swim.Host.Tests.Simulated;

/// <summary>The guarantee of the shared state in the fault simulation. A write may be lost only by what has happened to the members that had it.</summary>
public sealed class StateSimulationTests() : SimulationTests(Simulator, FixedSeeds.State)
{
    private static readonly Simulator Lifecycle = new(WithoutBulk)
    {
        Scenarios = randomSeed => Vary(Scenario.OfLifecycle(randomSeed)),
    };

    private static readonly Simulator Simulator = new(WithoutBulk)
    {
        Adapt = scenario => Vary(scenario) with { AwaitsReadiness = true },
    };

    private static readonly Simulator Disturbed = new(WithBulk)
    {
        Scenarios = randomSeed => Vary(Scenario.OfDisturbance(randomSeed)) with { IsPatient = true },
    };

    private static readonly Simulator Overlapping = new(WithBulk)
    {
        Scenarios = randomSeed => Vary(Scenario.OfOverlappingFaults(randomSeed)),
    };

    [Fact]
    public void R17_8_starts_and_stops_lose_nothing() => Lifecycle.Play(1, 8);

    [Fact, Trait("Tier", "Long")]
    public void R17_8_many_starts_and_stops_lose_nothing() => Lifecycle.Play(9, 150);

    [Fact, Trait("Tier", "Long")]
    public void R17_7_one_disturbance_loses_nothing() => Disturbed.Play(1, 40);

    /// <summary>The oldest member of a new cluster has a slow link, and the others write megabytes while they wait for it.</summary>
    [Fact, Trait("Tier", "Slow")]
    public void R17_7_the_first_member_does_not_wait_for_the_writes_of_those_that_wait_for_it() =>
        Assert.Null(Disturbed.Try(Disturbed.ScenarioOf(794156525).With([1])).Failure);

    /// <summary>A transfer waits in a slow stream for longer than the handover's timeout, and then its successor leaves too.</summary>
    [Fact, Trait("Tier", "Slow")]
    public void R17_8_the_timeout_begins_again_when_a_successor_is_gone() =>
        Assert.Null(Disturbed.Try(Disturbed.ScenarioOf(794156525).With([1, 2])).Failure);

    /// <summary>Eight members fetch over slow links, so the stream to the successor carries nothing new for over ten seconds.</summary>
    [Fact, Trait("Tier", "Slow")]
    public void R16_8_a_member_that_has_left_keeps_using_datagrams_on_a_congested_link() =>
        Disturbed.Play(10023, 10023);

    /// <summary>22 members stop at once and fill the slow link of the only successor, so the question of a later round waits there for seconds.</summary>
    [Fact, Trait("Tier", "Slow")]
    public void R17_8_a_search_waits_for_a_member_that_still_answers_earlier_requests() =>
        Assert.Null(Disturbed.Try(Disturbed.ScenarioOf(-2130691844).With([1, 2, 3, 4])).Failure);

    /// <summary>A member whose sidecar starts late gets an event that fills a datagram, and gossips it without its age to a later newcomer.</summary>
    [Fact, Trait("Tier", "Slow")]
    public void R17_11_an_event_may_be_a_minute_old_if_a_member_got_it_without_streams() =>
        Assert.Null(Disturbed.Try(Disturbed.ScenarioOf(559748482).With([3, 4, 5])).Failure);

    /// <summary>A member loses its only peer while it is cut off during a deployment, and then meets that peer's successor as a newcomer would.</summary>
    [Fact, Trait("Tier", "Slow")]
    public void R17_11_a_member_that_was_ready_gets_the_events_that_it_missed_while_it_was_alone() =>
        Assert.Null(Overlapping.Try(Overlapping.ScenarioOf(156500084).With([4, 5, 7])).Failure);

    [Fact, Trait("Tier", "Long")]
    public void R17_8_overlapping_faults_lose_only_what_crashed_members_had_or_the_log_names() =>
        Overlapping.Play(1, 30);

    private static Scenario Vary(Scenario scenario) =>
        scenario.RandomSeed % 3 == 0 ? scenario.WithClockFarAhead() : scenario;

    /// <summary>Every fourth run has so little room that its state fills.</summary>
    private static StateWorkload WithoutBulk(FaultRun run) =>
        new(run) { Room = run.Scenario.RandomSeed % 4 == 2 ? 32 : null };

    /// <summary>Every second run has 6 MiB of state, which takes 26 seconds on the slowest link.</summary>
    private static StateWorkload WithBulk(FaultRun run) =>
        run.Scenario.RandomSeed % 2 == 1 ? new(run) { BulkValues = 96 } : WithoutBulk(run);
}
