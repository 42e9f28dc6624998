namespace Swim.Host.Tests.Simulated;

/// <summary>All features at once, under all faults at once.</summary>
public sealed class RandomDayTests
{
    [Fact]
    public void Members_agree_after_a_random_day() => RandomRuns.Play(1, 2, Play);

    [Fact, Trait("Tier", "Long")]
    public void Members_agree_after_each_of_many_random_days() => RandomRuns.Play(3, 16, Play);

    [Fact, Trait("Tier", "Long")]
    public void A_random_seed_determines_a_day() =>
        Assert.Equal(new RandomDay(1).Play(), new RandomDay(1).Play());

    private static void Play(int randomSeed) => new RandomDay(randomSeed).Play();
}
