namespace Swim.Host.Tests.Simulated;

/// <summary>R22.1 to R22.7: leases under all faults.</summary>
public sealed class LeaseDayTests
{
    [Fact]
    public void No_runs_of_a_random_day_overlap_or_repeat() =>
        RandomRuns.Play(1, 10, seed => new LeaseDay(seed).Play());

    [Fact, Trait("Tier", "Long")]
    public void No_runs_of_many_random_days_overlap_or_repeat() =>
        RandomRuns.Play(11, 60, seed => new LeaseDay(seed).Play());

    [Fact]
    public void No_runs_of_a_job_that_is_spread_overlap_or_repeat() =>
        RandomRuns.Play(1, 4, seed => new LeaseDay(seed, spreads: true).Play());

    [Fact]
    public void R24_2_No_runs_of_a_random_day_with_a_witness_overlap_or_repeat() =>
        RandomRuns.Play(1, 10, seed => new LeaseDay(seed, hasWitness: true).Play());

    [Fact, Trait("Tier", "Long")]
    public void R24_2_No_runs_of_many_random_days_with_a_witness_overlap_or_repeat() =>
        RandomRuns.Play(11, 60, seed => new LeaseDay(seed, hasWitness: true).Play());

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
        List<VirtualRun> runs =
        [
            new(null!, 1, first, 0) { EndedAt = firstEnd, HasSucceeded = true },
            new(null!, 2, second, 5),
        ];
        var failure = Record.Exception(() => JobHistory.Check(runs, []));

        Assert.True(
            fault is null ? failure is null : failure?.Message.Contains(fault) == true,
            failure?.Message
        );
    }
}
