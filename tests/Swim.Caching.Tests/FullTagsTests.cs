namespace Swim.Caching.Tests;

/// <summary>R20.1: tags must leave room for the offer, without which an instance would get no removals.</summary>
public sealed class FullTagsTests
{
    private static readonly string Routes = new('x', 65_400);

    [Fact]
    public async Task Tags_that_would_displace_the_offer_are_refused_and_removals_still_arrive()
    {
        await using var first = await Instance.StartAsync();
        await using var full = await Instance.StartAsync(first);
        var tags = new Dictionary<string, string> { ["routes"] = Routes };

        await Assert.ThrowsAsync<ArgumentException>(() => full.Cluster.UpdateTagsAsync(tags, Deadline.Token));

        await full.GetAsync("a1", "old");
        await first.Cache.RemoveAsync("a1", Deadline.Token);
        await full.LoadsAsync("a1", "new");
    }

    [Fact]
    public async Task An_instance_whose_tags_leave_no_room_for_its_offer_does_not_start()
    {
        await using var full = new Instance(
            null,
            new() { Member = member => member.Tags["routes"] = Routes }
        );

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => full.StartAsync(Deadline.Token));

        Assert.Contains("subscriptions", refusal.Message);
    }
}
