namespace Swim.Features.Tests.Simulated;

/// <summary>The fault simulation itself: its schedule, its shrinking, and its model of ICMP.</summary>
public sealed class SimulatorTests
{
    [Fact]
    public void Every_kind_of_fault_is_drawn_within_a_few_hundred_seeds()
    {
        var drawn = Enumerable
            .Range(1, 300)
            .SelectMany(seed => Scenario.Of(seed).Faults)
            .Select(fault => fault.Kind);

        Assert.Empty(FaultKind.All.Except(drawn));
    }

    [Theory]
    [InlineData(RunKind.SingleFault)]
    [InlineData(RunKind.KeptPremises)]
    [InlineData(RunKind.AnyFaults)]
    internal void Each_kind_of_run_has_every_fault_and_every_disturbance(RunKind kind)
    {
        var drawn = Enumerable.Range(1, 2000).SelectMany(seed => Scenario.Of(kind, seed).Faults);

        Assert.Empty(FaultKind.All.Concat(Disturbances.All).Except(drawn.Select(fault => fault.Kind)));
    }

    [Fact]
    public void The_fixed_seeds_of_the_features_together_play_every_kind_of_fault_alone()
    {
        // A third of the runs of the shared state have a wrong clock beside their fault.
        var played = FixedSeeds.All.Except([FixedSeeds.State]).SelectMany(KindsPlayedAlone);

        Assert.Empty(FaultKind.All.Concat(Disturbances.All).Except(played));
    }

    [Fact]
    public void Each_feature_begins_at_another_kind_of_fault_and_repeats_none()
    {
        Assert.Distinct(FixedSeeds.All.Select(seeds => KindsPlayedAlone(seeds).First()));
        Assert.All(FixedSeeds.All, seeds => Assert.Distinct(KindsPlayedAlone(seeds)));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Every_kind_of_fault_begins_when_it_has_its_turn()
    {
        foreach (var kind in FixedSeeds.Kinds)
        {
            var scenario = new FixedSeeds(1, kind).ScenarioOf(RunKind.SingleFault, 1);
            var run = new FaultRun(scenario with { Faults = [scenario.Faults[0] with { Seconds = 8 }] });

            run.Play();

            Assert.Equal(kind, run.OnlyFault?.Kind);
        }
    }

    [Fact]
    public void A_disturbed_day_has_one_disturbance_and_every_kind_is_drawn()
    {
        var drawn = Enumerable
            .Range(1, 100)
            .Select(seed =>
                Scenario.OfDisturbance(seed).Faults.Single(fault => fault.Kind.Harm != Harm.Replacement).Kind
            );

        Assert.Empty(Disturbances.All.Except(drawn));
    }

    [Fact]
    public void The_connections_of_a_machine_share_its_bandwidth()
    {
        var cluster = new VirtualCluster();
        var all = cluster.Form(3);
        var read = Array.ConvertAll(all[1..], one => one.Messages.Subscribe("topic"));
        all[0].Messages.AddPublication("topic");
        cluster.Run(3);
        all[0].BitsPerSecond = 2e6;

        all[0].Messages.Publish("topic", new byte[250_000]);

        Assert.InRange(cluster.Within(3, () => read.Any(one => one.Read.Count > 0)), 1.8, 2.3);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_random_seed_determines_a_run()
    {
        var simulator = new Simulator(run => new HubWorkload(run));

        Assert.Equal(Story(), Story());

        string Story() =>
            simulator.Try(Scenario.Of(5), keepsLogs: true).Run.Timeline.Print(withDetails: true);
    }

    [Fact]
    public void A_failing_run_is_shrunk_to_the_faults_that_matter()
    {
        FaultKind[] kinds =
        [
            LinkFaults.Loss,
            ProcessFaults.Crash,
            MachineFaults.FullDisk,
            ProcessFaults.Pause,
            LinkFaults.Delay,
        ];
        var faults = kinds.Select(
            (kind, index) => new Fault(index + 1, kind, At: 5 * (index + 1), Seconds: 1, RandomSeed: index)
        );
        var simulator = new Simulator(run => new FailsAtPauseAfterCrash(run));
        var (run, failure) = simulator.Try(Scenario.Of(1) with { Faults = [.. faults] });

        var shrunk = simulator.Shrink(run, failure!).Run;

        Assert.Equal([2, 4], shrunk.Scenario.Faults.Select(fault => fault.Number));
        Assert.Contains("20.000 s  fault 4: pause at ", shrunk.Timeline.Print(withDetails: false));
    }

    [Fact]
    public void A_fault_stays_in_force_when_an_overlapping_one_ends()
    {
        Fault[] faults =
        [
            new(1, TransportFaults.DroppedTcp, 5, 20, 1),
            new(2, TransportFaults.DroppedTcp, 6, 2, 2),
        ];
        var run = new FaultRun(Scenario.Of(1) with { Faults = faults });
        List<bool> hasTcp = [];
        Array.ForEach([4, 10, 25.5], at =>
            run.Cluster.After(at, () => hasTcp.Add(run.Cluster.Network.HasStreams))
        );

        run.Play();

        Assert.Equal([true, false, true], hasTcp);
    }

    [Fact]
    public void A_machine_sends_a_host_six_ICMP_errors_at_once_and_then_one_a_second()
    {
        var cluster = new VirtualCluster();
        var (machine, first, second) = (cluster.Add(), cluster.Add(), cluster.Add());

        Assert.Equal(6, CountErrors(first));
        Assert.Equal(6, CountErrors(second));
        cluster.Run(2.5);
        Assert.Equal(2, CountErrors(first));

        int CountErrors(VirtualMachine to) => Enumerable.Range(0, 20).Count(_ => machine.Icmp.TrySend(to));
    }

    private static IEnumerable<FaultKind> KindsPlayedAlone(FixedSeeds seeds) =>
        Enumerable
            .Range(1, seeds.Count)
            .Select(seed => new Simulator().Of(RunKind.SingleFault, seeds).ScenarioOf(seed))
            .Where(scenario => !scenario.IsOrdinaryDay)
            .Select(scenario => Assert.Single(scenario.Faults).Kind);

    private sealed class FailsAtPauseAfterCrash(FaultRun run) : Workload(run)
    {
        public override double Pace => 1;

        public override void Work() =>
            Assert.False(
                Fleet.Running.Exists(one => one.PausedUntil > 0) && Fleet.All.Exists(one => !one.IsRunning),
                "It has happened."
            );

        public override void Finish() { }
    }
}
