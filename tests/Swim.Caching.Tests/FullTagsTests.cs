namespace Swim.Caching.Tests;

/// <summary>R20.1, R21.7: an instance whose tags leave no room for its offer exchanges removals as events.</summary>
public sealed class FullTagsTests
{
    [Fact]
    public async Task A_removal_reaches_an_instance_whose_tags_take_the_room_of_its_offer()
    {
        await using var first = await Instance.StartAsync();
        await using var full = await Instance.StartAsync(first);
        var tags = new Dictionary<string, string> { ["routes"] = new('x', 65_400) };
        await full.Cluster.UpdateTagsAsync(tags, Deadline.Token);
        await Deadline.UntilAsync(
            () => first.Cluster.GetMetadata(full.Cluster.Identity).Tags.ContainsKey("routes"),
            () => "the tags arrive"
        );

        foreach (var (key, remover, reader) in new[] { ("a1", first, full), ("a2", full, first) })
        {
            await reader.GetAsync(key, "old");
            await Deadline.PollAsync(
                async () =>
                {
                    await remover.Cache.RemoveAsync(key, Deadline.Token);
                    return await reader.GetAsync(key, "new") == "new";
                },
                () => $"the removal of {key} arrives"
            );
        }
    }
}
