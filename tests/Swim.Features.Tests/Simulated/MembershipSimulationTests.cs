namespace Swim.Features.Tests.Simulated;

/// <summary>Membership, shared data and the rotation of keys in the fault simulation.</summary>
public sealed class MembershipSimulationTests() : SimulationTests(Simulator, FixedSeeds.Membership)
{
    private static readonly Simulator Simulator = new(run => new MembershipWorkload(run));

    [Fact]
    [Trait("Tier", "Slow")]
    public void Members_come_to_agree_under_faults() => Simulator.Play(1, 3);

    [Fact]
    [Trait("Tier", "Slow")]
    public void The_checker_lets_the_last_instance_say_that_the_others_are_gone()
    {
        var run = RunWithoutFaults();
        run.Cluster.After(10, () => run.Fleet.Running[1..].ForEach(Crash));

        run.Play();

        Assert.Equal(SwimHintKind.OthersGone, Assert.Single(run.Fleet.All[0].Machine.Hints).Kind);

        void Crash(VirtualProcess process)
        {
            run.Fleet.Unlist(process.Machine);
            process.Kill();
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Slow")]
    public void The_checker_finds_a_hint_of_isolation_at_a_member_that_has_lost_no_other(bool doOthersLeave)
    {
        var run = RunWithoutFaults();
        run.Cluster.After(10, () =>
            run.Fleet.Running[1..(doOthersLeave ? 3 : 1)].ForEach(one => run.Fleet.Stop(one, 0))
        );
        run.Cluster.After(12, () =>
            run.Fleet.All[0].Parts.Diagnosis.Hints.Set(SwimHintKind.OthersGone, "", "It is alone.")
        );

        Assert.StartsWith("A hint stays", Record.Exception(run.Play)?.Message);
    }

    private static FaultRun RunWithoutFaults() =>
        new(Scenario.Of(1) with { Size = 3, Faults = [] }, run => new MembershipWorkload(run));
}
