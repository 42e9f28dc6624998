namespace Swim.Host.Tests.Simulated;

/// <summary>
/// R14.12, R16.10: <see cref="EarlyDowns"/> judges the runs of every feature, but those rarely have a silent member with just one sign of an end.
/// These runs have mostly such members.
/// </summary>
public sealed class CrashDetectionSimulationTests
{
    private static readonly FaultKind[] Kinds =
    [
        ProcessFaults.Pause with
        {
            Durations = [1.5, 3, 3, 4, 8],
            Weight = 12,
        },
        TransportFaults.RejectedTcp with
        {
            Weight = 6,
        },
        TransportFaults.DeadSidecar,
        TransportFaults.RejectingFirewall,
        ProcessFaults.Crash with
        {
            Weight = 3,
        },
        ProcessFaults.Restart,
        LinkFaults.Loss,
        Disturbances.RejectedUdp,
        Disturbances.ForwardedTcp,
    ];

    private static readonly Simulator Simulator = new(run => new CrashDetectionWorkload(run))
    {
        Scenarios = randomSeed => Scenario.Of(randomSeed, Kinds, size: 3 + (randomSeed % 3), maxSeconds: 15),
    };

    [Fact]
    [Trait("Tier", "Slow")]
    public void R16_10_No_running_member_is_Down_early_unless_a_fault_forges_its_end() =>
        Simulator.Play(1, 30);

    /// <summary>Most machines have a firewall that rejects the check of their port, so only a stream shows that their process is running.</summary>
    private sealed class CrashDetectionWorkload(FaultRun run) : Workload(run)
    {
        public override double Pace => 10;

        public override IEnumerable<Floor> Floors =>
            [
                new("early verdicts on ended processes", Run.EarlyDowns.OfEnded, LeastMean: 0.03),
                new(
                    "failed probes of running members whose port looks closed",
                    Run.EarlyDowns.MisleadingProbes,
                    LeastMean: 1
                ),
            ];

        public override void Prepare(VirtualMachine machine) =>
            machine.RejectsNewFlows = machine.Number % 4 != 0;

        public override void Work() { }

        public override void Finish() { }
    }
}
