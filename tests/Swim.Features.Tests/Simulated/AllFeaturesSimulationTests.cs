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

    /// <summary>A key rotation closes the connections of an instance that has long had no free descriptor, so a request for permits is late.</summary>
    [Fact, Trait("Tier", "Long")]
    public void An_instance_without_descriptors_is_hindered_when_its_connection_closes()
    {
        var simulator = Simulator.Of(RunKind.KeptPremises, FixedSeeds.AllFeatures);
        Assert.Null(simulator.Try(simulator.ScenarioOf(162163703).With([1, 3, 4, 5, 6, 7])).Failure);
    }
}
