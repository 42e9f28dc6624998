namespace Swim.Caching.Tests;

/// <summary>R21.1 for <see cref="IMemoryCache"/>, of which only the keys with the prefix <c>a</c> are shared.</summary>
public sealed class MemoryCacheTests
{
    private const string Topic = "memory-cache.default";

    [Fact]
    public async Task Only_a_key_with_the_prefix_is_removed_everywhere()
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        object[] keys = [7, "b1", "a1"];

        foreach (var key in keys.Append("a2"))
        {
            first.Memory.Set(key, "old");
            second.Memory.Set(key, "old");
        }

        Array.ForEach(keys, first.Memory.Remove);
        await Deadline.UntilAsync(() => second.Memory.Get("a1") is null, () => "a1 goes");
        Assert.Equal([null, null, null, "old"], keys.Append("a2").Select(first.Memory.Get));
        Assert.Equal(["old", "old", null, "old"], keys.Append("a2").Select(second.Memory.Get));
        Assert.Equal(1, first.Sum("swim.cache.removals.sent", Topic));
    }

    [Fact]
    public async Task A_clearing_takes_the_keys_with_the_prefix_and_the_value_that_is_being_loaded()
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        Array.ForEach<object>(["a1", "b1", 7], key => second.Memory.Set(key, "old"));
        var source = new TaskCompletionSource<string>();
        var load = second.Memory.GetOrCreateAsync("a2", _ => source.Task);

        // An event that has no removals asks for a clearing.
        await first.Cluster.PublishAsync(Topic, new byte[] { 1, 0, 200 }, Deadline.Token);
        await Deadline.UntilAsync(
            () => second.Sum("swim.cache.clearings", Topic) == 1,
            () => "it is cleared"
        );
        source.SetResult("old");
        await load.Within("the load ends");

        Assert.Equal(
            [null, null, "old", "old"],
            new object[] { "a1", "a2", "b1", 7 }.Select(second.Memory.Get)
        );
    }

    [Theory]
    [InlineData("a1", null)]
    [InlineData("a2", "old")]
    public async Task A_value_is_dropped_if_its_own_key_is_removed_while_it_is_loaded(
        string removed,
        string? kept
    )
    {
        await using var only = await Instance.StartAsync();
        only.Memory.GetOrCreate("a1", _ =>
        {
            only.Memory.Remove(removed);
            return "old";
        });
        Assert.Equal(kept, only.Memory.Get("a1"));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_entry_keeps_its_expiry_and_its_callbacks()
    {
        await using var only = await Instance.StartAsync();
        var evicted = new TaskCompletionSource<EvictionReason>();
        var options = new MemoryCacheEntryOptions().RegisterPostEvictionCallback(
            (_, _, reason, _) => evicted.SetResult(reason)
        );
        only.Memory.Set("a1", "old", options);
        only.Memory.Set("a2", "old", DateTimeOffset.UnixEpoch);

        only.Memory.Remove("a1");
        Assert.Equal(EvictionReason.Removed, await evicted.Task.Within("the callback runs"));
        Assert.Null(only.Memory.Get("a2"));
    }
}
