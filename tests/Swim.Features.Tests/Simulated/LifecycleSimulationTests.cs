namespace Swim.Features.Tests;

/// <summary>The features that keep data outside of the application's state, in runs of only starts and stops.</summary>
public sealed class LifecycleSimulationTests
{
    [Fact, Trait("Tier", "Long")]
    public void The_key_ring_outlasts_starts_and_stops() => Of(run => new KeyRingWorkload(run)).Play(1, 15);

    [Fact, Trait("Tier", "Long")]
    public void The_last_runs_of_jobs_outlast_starts_and_stops() =>
        Of(run => new JobWorkload(run)).Play(1, 15);

    [Fact, Trait("Tier", "Long")]
    public void The_keys_of_a_cluster_outlast_starts_and_stops() =>
        Of(run => new MembershipWorkload(run)).Play(1, 15);

    private static Simulator Of(Func<FaultRun, Workload> workload) =>
        new(workload) { Scenarios = Scenario.OfOrdinaryDay };
}
