namespace Swim.Host.Tests.Simulated;

/// <summary>The key rings of two applications under all faults at once.</summary>
public sealed class KeyRingDayTests
{
    [Fact]
    public void The_key_rings_of_a_random_day_lose_nothing_and_become_equal() => RandomRuns.Play(1, 4, Play);

    [Fact, Trait("Tier", "Long")]
    public void The_key_rings_of_many_random_days_lose_nothing_and_become_equal() =>
        RandomRuns.Play(5, 100, Play);

    private static void Play(int randomSeed)
    {
        var day = new KeyRingDay(randomSeed);

        if (Record.Exception(day.Play) is { } failure)
        {
            Assert.Fail(string.Join('\n', [.. day.Story.TakeLast(30), failure]));
        }

        Assert.True(day.History.Entries > 15, $"Only {day.History.Entries} entries were made.");
    }
}
