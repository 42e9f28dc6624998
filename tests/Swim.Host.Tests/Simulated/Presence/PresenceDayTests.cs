using Swim.Web;

namespace Swim.Host.Tests.Simulated;

/// <summary>Presence under all faults at once.</summary>
public sealed class PresenceDayTests
{
    [Fact]
    public void R28_The_instances_of_a_random_day_show_the_users_who_are_there() =>
        RandomRuns.Play(1, 4, Check);

    [Fact, Trait("Tier", "Long")]
    public void R28_The_instances_of_many_random_days_show_the_users_who_are_there() =>
        RandomRuns.Play(5, 100, Check);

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

    private static void Check(int randomSeed)
    {
        var day = new PresenceDay(randomSeed);
        day.Play();

        if (Environment.GetEnvironmentVariable("SWIM_SEED") is not null)
        {
            day.Story.ForEach(Console.WriteLine);
        }

        Assert.True(day.History.Fault is null, day.History.Fault);
        Assert.True(day.History.Kept > 100, $"Only {day.History.Kept} answers were promised.");
    }
}
