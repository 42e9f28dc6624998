namespace Swim.Host.Tests.Simulated;

/// <summary>
/// Faults of leases and of the witness that are still to be mended. The manual states each as an exception, and without that exception its seed must
/// fail. So a test fails here when its fault is mended, and the exception must then go.
/// </summary>
public sealed class KnownFaultTests
{
    [Fact]
    public void A_reused_address_gives_a_job_two_holders_even_with_a_witness() =>
        AssertFails(Exemptions.ReusedAddress, Scenario.Of(144).With([1]), "Two runs overlap");

    [Fact]
    public void A_deployment_after_a_lost_machine_stops_a_job_for_two_minutes() =>
        AssertFails(
            Exemptions.DeploymentAfterLoss,
            Scenario.Of(78).With([3, 4]),
            "No instance has run the job for 12"
        );

    [Fact]
    public void A_stop_after_a_lost_machine_cancels_a_job_while_the_witness_is_down() =>
        AssertFails(
            Exemptions.WitnessDownAtTie,
            Scenario.Of(33738).With([1, 2, 5]),
            "No instance has run the job"
        );

    [Fact]
    public void Two_holders_with_the_same_number_both_keep_a_job_after_a_partition() =>
        AssertFails(
            Exemptions.EqualNumbers,
            Scenario.Of(1026).With([1, 2, 4, 5]),
            "JobWorkload does not recover"
        );

    private static void AssertFails(Exemption exemption, Scenario scenario, string failure)
    {
        var simulator = new Simulator(run => new JobWorkload(run)) { Denied = exemption };

        Assert.StartsWith(failure, simulator.Try(scenario).Failure?.Message);
    }
}
