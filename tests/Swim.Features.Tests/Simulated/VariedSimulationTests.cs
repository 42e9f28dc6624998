namespace Swim.Features.Tests.Simulated;

/// <summary>The features in clusters that their own simulations do not have. The random seed also chooses the feature.</summary>
public sealed class VariedSimulationTests
{
    [Fact, Trait("Tier", "Long")]
    public void The_features_keep_their_promises_in_a_large_cluster() =>
        OneOf(
                Scenario.OfLargeCluster,
                run => new JobWorkload(run),
                run => new MessageWorkload(run),
                run => new CacheWorkload(run),
                run => new HubWorkload(run),
                run => new LimitWorkload(run)
            )
            .Play(5, 6);

    [Fact, Trait("Tier", "Long")]
    public void A_witness_at_only_some_instances_is_no_worse_than_none() =>
        OneOf(
                Scenario.OfPartialWitness,
                run => new JobWorkload(run),
                run => new CacheWorkload(run),
                run => new JobWorkload(run),
                run => new CacheWorkload(run),
                run => new WorkerWorkload(run)
            )
            .Play(1, 10);

    /// <summary>Workloads choose their options by the remainders of the seed by 2 and 3, so the number of workloads is a multiple of neither.</summary>
    private static Simulator OneOf(
        Func<int, Scenario> scenarios,
        params Func<FaultRun, Workload>[] workloads
    ) =>
        new(run => workloads[run.Scenario.RandomSeed % workloads.Length](run))
        {
            Scenarios = scenarios,
            KeepsPremises = true,
        };
}
