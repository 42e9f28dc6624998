namespace Swim.Web.Tests.Simulated;

/// <summary>R27.1, R27.3, R27.4, R27.5: rate limits in the fault simulation.</summary>
public sealed class LimitSimulationTests() : SimulationTests(Simulator, FixedSeeds.Limits)
{
    private static readonly Simulator Simulator = new(run => new LimitWorkload(run));
    private static readonly Simulator Queues = new(run => new QueueWorkload(run));

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_key_is_granted_its_limit_and_no_more_than_the_bound_under_faults() => Simulator.Play(1, 6);

    [Fact]
    [Trait("Tier", "Slow")]
    public void R27_7_Instances_that_wait_get_about_equal_shares() => Queues.Play(1, 6);

    [Fact]
    [Trait("Tier", "Slow")]
    public void R27_4_An_instance_that_a_firewall_made_look_crashed_is_an_owner_again_when_it_is_heard() =>
        Assert.Null(Simulator.Try(Scenario.Of(1958).With([1, 2, 3])).Failure);

    [Fact]
    [Trait("Tier", "Slow")]
    public void R27_4_An_owner_that_stops_as_TCP_is_dropped_costs_at_most_one_further_limit() =>
        Assert.Null(Simulator.Try(Scenario.Of(739962051).With([1, 2, 3])).Failure);

    /// <summary>An instance first needs an owner 16 seconds after TCP was dropped, and uses its local quota until it has fallen back on datagrams.</summary>
    [Fact]
    [Trait("Tier", "Slow")]
    public void R27_4_The_fallback_from_TCP_begins_when_an_owner_is_needed()
    {
        var simulator = Simulator.Of(RunKind.SingleFault, FixedSeeds.Limits);
        Assert.Null(simulator.Try(simulator.ScenarioOf(564434772)).Failure);
    }
}
