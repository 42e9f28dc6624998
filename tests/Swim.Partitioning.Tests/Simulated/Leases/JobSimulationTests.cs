namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.1 to R22.7, R24.2: a job with a lease in the fault simulation.</summary>
public sealed class JobSimulationTests() : SimulationTests(Simulator, FixedSeeds.Jobs)
{
    private static readonly Simulator Simulator = new(run => new JobWorkload(run));

    [Fact]
    [Trait("Tier", "Slow")]
    public void Runs_neither_overlap_nor_repeat_nor_stop_under_faults() => Simulator.Play(1, 24);

    [Theory]
    [InlineData(4, 2, 5, null)]
    [InlineData(6, 2, 5, "overlap")]
    [InlineData(4, 0, 5, "does not grow")]
    [InlineData(4, 2, 0, "repeated")]
    public void The_checker_finds(double firstEnd, long number, int scheduledAt, string? fault)
    {
        var first = new JobRun
        {
            Name = "report",
            HolderNumber = 1,
            ScheduledAt = Midnight,
        };
        var second = first with { HolderNumber = number, ScheduledAt = Midnight.AddSeconds(scheduledAt) };
        var cluster = new VirtualCluster();
        List<VirtualRun> runs =
        [
            new(cluster.Start().Process, 1, first, 0) { EndedAt = firstEnd, HasSucceeded = true },
            new(cluster.Start().Process, 2, second, 5),
        ];
        var failure = Record.Exception(() => JobHistory.CheckStrictly(runs));

        Assert.True(
            fault is null ? failure is null : failure?.Message.Contains(fault) == true,
            failure?.Message
        );
    }
}
