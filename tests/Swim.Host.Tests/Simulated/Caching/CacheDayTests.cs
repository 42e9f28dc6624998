namespace Swim.Host.Tests.Simulated;

/// <summary>R21.1 to R21.5: caches under all faults at once.</summary>
public sealed class CacheDayTests
{
    [Fact]
    public void No_read_of_a_random_day_is_too_old_and_no_entry_is_dropped_without_a_reason() =>
        RandomRuns.Play(1, 3, seed => Play(seed));

    [Fact, Trait("Tier", "Long")]
    public void No_read_of_many_random_days_is_too_old_and_no_entry_is_dropped_without_a_reason() =>
        RandomRuns.Play(4, 40, seed => Play(seed));

    [Fact]
    public void R24_4_No_read_of_a_random_day_with_a_witness_is_too_old() =>
        RandomRuns.Play(1, 2, seed => Play(seed, hasWitness: true));

    [Fact, Trait("Tier", "Long")]
    public void R24_4_No_read_of_many_random_days_with_a_witness_is_too_old() =>
        RandomRuns.Play(3, 20, seed => Play(seed, hasWitness: true));

    [Theory]
    [InlineData(0, 11, false, "which was removed")]
    [InlineData(0, 9, false, null)]
    [InlineData(0, 2, true, "had waited")]
    [InlineData(1, 20, true, null)]
    public void The_checker_finds_an_old_value(int value, double time, bool hasWaited, string? fault)
    {
        var history = new CacheHistory(maxStale: 10);
        history.Change("key", 0.5).HasWaited = _ => hasWaited;
        var failure = Record.Exception(() => history.Hit("instance", "key", value, time));

        Assert.True(
            fault is null ? failure is null : failure?.Message.Contains(fault) == true,
            failure?.Message
        );
    }

    [Theory]
    [InlineData(1, -1, true)]
    [InlineData(11, -1, false)]
    [InlineData(1, 12, false)]
    public void The_checker_finds_a_drop_without_a_reason(double changedAt, double troubleUntil, bool isFound)
    {
        var history = new CacheHistory(maxStale: 10) { TroubleUntil = troubleUntil };
        history.Loaded("instance", "key", 10);
        history.Change("key", changedAt);

        Assert.Equal(isFound, Record.Exception(() => history.Miss("instance", "key", 20)) is not null);
    }

    private static void Play(int randomSeed, bool hasWitness = false)
    {
        var day = new CacheDay(randomSeed, hasWitness);

        if (Record.Exception(day.Play) is { } failure)
        {
            var story = day.Story.Where(line =>
                line.Split(" removes ") is not [_, var key] || failure.Message.Contains($"{key} ")
            );
            Assert.Fail(string.Join('\n', [.. story.TakeLast(30), failure]));
        }

        Assert.True(day.History.Hits > 10_000, $"Only {day.History.Hits} reads were hits.");
        Assert.True(randomSeed % 3 != 0 || day.Clearings == 0, $"A calm day had {day.Clearings} clearings.");
    }
}
