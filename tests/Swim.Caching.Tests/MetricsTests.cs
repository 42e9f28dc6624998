namespace Swim.Caching.Tests;

/// <summary>What a cache does shows in its metrics, as <c>docs/telemetry.md</c> says.</summary>
public sealed class MetricsTests
{
    [Fact]
    public async Task Removals_and_clearings_are_counted_as_the_table_says()
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        await first.Cache.RemoveAsync(["a1", "a2", "a3"], Deadline.Token);
        await second.AppliesAsync(3);

        // A clearing of an empty memory costs nothing, and is not counted.
        second.Clear();
        await second.GetAsync("a1", "old");
        second.Clear();

        string[] counters =
        [
            "swim.cache.removals.sent",
            "swim.cache.removals.applied",
            "swim.cache.clearings",
        ];
        Assert.Equal([3, 0, 0], counters.Select(name => first.Sum(name)));

        // This removal comes after the check above, because the first instance may still repeat its catch-up (R21.4) and get the removal twice.
        await second.Cache.ChangeAsync("b");
        await first.AppliesAsync(1);
        Assert.Equal([1, 3, 1], counters.Select(name => second.Sum(name)));
        Assert.InRange(second.Sum("swim.cache.removal.delay"), double.Epsilon, Deadline.Longest.TotalSeconds);
        second.Meters.AssertAsDocumented("docs/telemetry.md");
    }
}
