namespace Swim.Partitioning.Tests.Simulated;

/// <summary>R22.5, R22.8, R24.3, R25.4: leases that begin during faults.</summary>
[Trait("Tier", "Slow")]
public sealed class FoundingSimulationTests
{
    [Fact]
    public void No_second_lease_begins_under_faults() => Create(isStrict: false).Play(1, 30);

    [Fact]
    public void No_second_strict_lease_begins_under_faults() => Create(isStrict: true).Play(31, 60);

    /// <summary>In this scenario an instance adds the job while its packets are dropped, and its only suspect belongs to another service.</summary>
    [Fact]
    public void R22_5_An_instance_that_is_cut_off_and_suspects_only_another_service_begins_no_lease()
    {
        var simulator = Create(isStrict: false);

        Assert.Null(simulator.Try(simulator.Scenarios(747169234)).Failure);
    }

    /// <summary>Two new instances meet the holder when their partition ends, and get its metadata a second later.</summary>
    [Fact]
    public void R22_5_An_instance_that_has_long_been_the_oldest_waits_for_the_metadata_of_an_older_one()
    {
        var scenario = Scenario.OfFounding(330_000_109).With([1, 2]) with { IsStrict = true };

        Assert.Null(Create(isStrict: true).Try(scenario).Failure);
    }

    /// <summary>Two instances start a second apart, cut off from two old ones. The seeds of the first did not name the second yet.</summary>
    [Fact]
    public void R25_4_A_member_that_has_become_a_seed_counts_for_no_other_seed()
    {
        var scenario = Scenario.OfFounding(909_221_599).With([1, 2]) with { IsStrict = true };

        Assert.Null(Create(isStrict: true).Try(scenario).Failure);
    }

    private static Simulator Create(bool isStrict) =>
        new(run => new FoundingWorkload(run))
        {
            Scenarios = Scenario.OfFounding,
            IsStrict = isStrict,
            KeepsPremises = true,
        };
}
