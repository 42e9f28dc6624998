namespace Swim.Features.Tests;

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
        Array.ForEach(
            [4, 10, 25.5],
            at => run.Cluster.After(at, () => hasTcp.Add(run.Cluster.Network.HasStreams))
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
