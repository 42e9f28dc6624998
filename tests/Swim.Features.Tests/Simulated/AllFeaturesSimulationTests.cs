namespace Swim.Features.Tests.Simulated;

/// <summary>All features in the same processes, where they share the messenger and its threads.</summary>
public sealed class AllFeaturesSimulationTests() : SimulationTests(Simulator, FixedSeeds.AllFeatures)
{
    private static readonly Simulator Simulator = new(
        run => new JobWorkload(run),
        run => new WorkerWorkload(run),
        run => new CacheWorkload(run),
        run => new HubWorkload(run),
        run => new PresenceWorkload(run),
        run => new LimitWorkload(run),
        run => new KeyRingWorkload(run),
        run => new MessageWorkload(run),
        run => new MembershipWorkload(run)
    );

    [Fact]
    [Trait("Tier", "Slow")]
    public void All_features_keep_their_promises_together_under_faults() => Simulator.Play(1, 1);
}
