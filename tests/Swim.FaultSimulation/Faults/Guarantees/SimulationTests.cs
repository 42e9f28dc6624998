using System.Runtime.CompilerServices;

namespace Swim.FaultSimulation;

/// <summary>The tests of each <see cref="RunKind"/>, which the class of each feature inherits. <c>.ci/soak</c> selects them by their names.</summary>
public abstract class SimulationTests
{
    private readonly Simulator _simulator;
    private readonly FixedSeeds _seeds;

    /// <param name="simulator">The simulator with the feature's workload.</param>
    /// <param name="seeds">The random seeds that each test plays.</param>
    internal SimulationTests(Simulator simulator, FixedSeeds seeds) =>
        (_simulator, _seeds) = (simulator, seeds);

    [Fact, Trait("Tier", "Long")]
    public void Guarantees_and_times_hold_in_single_faults() => Play(RunKind.SingleFault);

    [Fact, Trait("Tier", "Long")]
    public void Guarantees_hold_in_faults_that_keep_their_premises() => Play(RunKind.KeptPremises);

    [Fact, Trait("Tier", "Long")]
    public void The_feature_recovers_from_any_faults() => Play(RunKind.AnyFaults);

    private void Play(RunKind kind, [CallerMemberName] string test = "") =>
        _simulator.Of(kind, _seeds).Play(1, _seeds.Count, $"{GetType().Name}.{test}");
}
