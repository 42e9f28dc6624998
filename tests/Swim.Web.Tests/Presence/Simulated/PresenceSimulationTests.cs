using Swim.Web;

namespace Swim.Web.Tests.Simulated;

/// <summary>R28: presence in the fault simulation.</summary>
public sealed class PresenceSimulationTests() : SimulationTests(Simulator, FixedSeeds.Presence)
{
    private static readonly Simulator Simulator = new(run => new PresenceWorkload(run));

    [Fact]
    [Trait("Tier", "Slow")]
    public void Instances_show_the_users_who_are_there_under_faults() => Simulator.Play(1, 4);

    [Fact]
    [Trait("Tier", "Slow")]
    public void R28_6_A_copy_that_has_missed_a_batch_before_its_subscription_was_ready_is_repaired_at_the_start() =>
        Assert.Null(Simulator.Try(Scenario.Of(747360027).With([1, 2, 3, 4, 5])).Failure);

    [Fact]
    [Trait("Tier", "Slow")]
    public void R28_6_A_user_who_leaves_before_a_late_copy_is_complete_stays_as_a_leaver() =>
        Assert.Null(Simulator.Try(Scenario.Of(RunKind.SingleFault, 249381449).With([])).Failure);

    [Fact]
    [Trait("Tier", "Slow")]
    public void R28_3_A_user_who_leaves_two_instances_just_before_their_pages_stays_as_a_leaver() =>
        Assert.Null(Simulator.Try(Scenario.Of(RunKind.SingleFault, 718000008).With([1])).Failure);

    [Theory]
    [InlineData(5, "Joined", 1, null)]
    [InlineData(5, "Joined", 2, "in place of")]
    [InlineData(5, "", null, "lacks")]
    [InlineData(5, "Joined", null, "otherwise than it has reported")]
    [InlineData(5, "Joined Joined", 1, "out of turn")]
    [InlineData(12, "Joined Left", null, "flicker")]
    [InlineData(16, "Joined Left", null, null)]
    [InlineData(18, "Joined", 0, "still shows")]
    public void The_checker_finds_a_wrong_answer(double at, string changes, int? connections, string? fault)
    {
        var now = 0.0;
        var history = new PresenceHistory(() => now);
        history.Begin("writer", "", "ann", null).EndedAt = 10;
        now = at;

        foreach (var kind in changes.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            history.Told("reader", new(Enum.Parse<SwimPresenceChangeKind>(kind), null, "ann", null));
        }

        history.Check("reader", (user, _) => connections is { } count ? new(user, count, null) : null);
        Assert.True(
            fault is null ? history.Fault is null : history.Fault?.Contains(fault) == true,
            history.Fault
        );
    }
}
