using Microsoft.Extensions.Caching.Memory;

namespace Swim.Caching.Tests;

/// <summary>What one instance removes goes from the memory of the others, and nothing else does.</summary>
public sealed class RemovalTests
{
    [Theory]
    [InlineData("key", "old", "old")]
    [InlineData("set", "old", "old")]
    [InlineData("a", "new", "old")]
    [InlineData("*", "new", "new")]
    [Trait("Tier", "Long")]
    public async Task A_removal_reaches_the_other_instance(string how, string sameTag, string otherTag)
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        await Task.WhenAll(
            second.GetAsync("a1", "old"),
            second.GetAsync("a2", "old"),
            second.GetAsync("b1", "old")
        );

        await RemoveAsync(first, how);
        await second.LoadsAsync("a1", "new");
        Assert.Equal(
            (sameTag, otherTag),
            (await second.GetAsync("a2", "new"), await second.GetAsync("b1", "new"))
        );
    }

    [Theory]
    [InlineData("key")]
    [InlineData("a")]
    [InlineData("*")]
    [Trait("Tier", "Long")]
    public async Task The_receiver_does_not_repeat_a_removal_in_the_second_level(string how)
    {
        var shared = new SharedLevel();
        await using var first = await Instance.StartAsync(shared: shared);
        await using var second = await Instance.StartAsync(first, shared);
        await second.GetAsync("a1", "old");
        await shared.HasChangesAsync(1);

        await RemoveAsync(first, how);
        await second.LoadsAsync("a1", "new");
        await Deadline.UntilAsync(
            () => shared.Changed.Count >= 3 && shared.Changed.Last() == "a1",
            () => "the new value is written"
        );

        // A read that overlaps the removal may load and write the value once more, so only removals are counted.
        Assert.Single(how == "key" ? shared.Removed : shared.Changed.Where(key => key != "a1"));
    }

    [Theory]
    [InlineData("a", "old")]
    [InlineData("*", "new")]
    public async Task After_its_memory_is_cleared_an_instance_takes_what_is_valid_from_the_second_level(
        string missed,
        string otherTag
    )
    {
        var shared = new SharedLevel();
        await using var first = await Instance.StartAsync(shared: shared);
        await using var apart = await Instance.StartAsync(shared: shared);
        await Task.WhenAll(apart.GetAsync("a1", "old"), apart.GetAsync("b1", "old"));
        await shared.HasChangesAsync(2);
        await RemoveAsync(first, missed);

        // What it says of tags comes after the value.
        var slow = new TaskCompletionSource();
        shared.Reading = key => key.EndsWith(missed) ? slow.Task : Task.CompletedTask;
        await apart.ClearAsync();
        var reading = apart.Cache.GetOrCreateAsync(
            "a1",
            _ => ValueTask.FromResult("new"),
            tags: ["a"],
            cancellationToken: CancellationToken.None
        );
        slow.SetResult();
        Assert.Equal(("new", otherTag), (await reading, await apart.GetAsync("b1", "new")));
    }

    [Theory]
    [InlineData("key")]
    [InlineData("a")]
    public async Task A_value_that_is_removed_while_it_is_loaded_is_kept_in_no_level(string how)
    {
        var shared = new SharedLevel();
        await using var only = await Instance.StartAsync(shared: shared);

        await only.Cache.GetOrCreateAsync(
            "a1",
            async _ =>
            {
                await RemoveAsync(only, how);
                return "old";
            },
            tags: ["a"],
            cancellationToken: Deadline.Token
        );

        await shared.HasChangesAsync(1);
        Assert.Equal("new", await only.GetAsync("a1", "new"));
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 2)]
    public async Task A_write_to_the_second_level_that_a_removal_or_a_clearing_overtook_is_undone(
        bool clears,
        int changes
    )
    {
        var slow = new TaskCompletionSource();
        var shared = new SharedLevel { Writing = slow.Task };
        await using var only = await Instance.StartAsync(shared: shared);
        await only.Cache.GetOrCreateAsync(
            "a1",
            _ => ValueTask.FromResult("old"),
            cancellationToken: CancellationToken.None
        );
        await (clears ? only.ClearAsync() : RemoveAsync(only, "key").AsTask());

        slow.SetResult();
        await shared.HasChangesAsync(changes);
        Assert.Equal("new", await only.GetAsync("a1", "new"));
    }

    [Fact]
    public async Task A_read_of_the_second_level_that_a_removal_overtook_is_made_again()
    {
        var (shared, slow) = (new SharedLevel(), new TaskCompletionSource());
        await using var only = await Instance.StartAsync(shared: shared);
        await only.Cache.SetAsync("a1", "old", cancellationToken: Deadline.Token);
        await only.ClearAsync();
        shared.Reading = _ => slow.Task;

        var reading = only.Cache.GetOrCreateAsync(
            "a1",
            _ => ValueTask.FromResult("new"),
            cancellationToken: CancellationToken.None
        );
        await RemoveAsync(only, "key");
        slow.SetResult();
        Assert.Equal("new", await reading);
    }

    [Fact]
    public async Task A_key_of_the_memory_cache_goes_everywhere_and_an_unknown_payload_clears_all()
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        Array.ForEach<object>(["a", "b", 7], key => second.Memory.Set(key, "old"));

        first.Memory.Remove("a");
        await Deadline.UntilAsync(() => second.Memory.Get("a") is null, () => "a goes");
        Assert.Equal("old", second.Memory.Get("b"));

        await first.Cluster.PublishAsync("memory-cache.default", new byte[] { 1, 0, 200 }, Deadline.Token);
        await Deadline.UntilAsync(() => second.Memory.Get("b") is null, () => "b goes");
        Assert.Equal("old", second.Memory.Get(7));
    }

    [Fact]
    public async Task The_memory_cache_keeps_no_value_that_is_removed_while_it_is_loaded()
    {
        await using var only = await Instance.StartAsync();
        only.Memory.GetOrCreate(
            "a",
            _ =>
            {
                only.Memory.Remove("a");
                return "old";
            }
        );
        Assert.Null(only.Memory.Get("a"));
    }

    private static ValueTask RemoveAsync(Instance instance, string how) =>
        how switch
        {
            "key" => instance.Cache.RemoveAsync("a1", Deadline.Token),
            "set" => instance.Cache.SetAsync("a1", "new", cancellationToken: Deadline.Token),
            _ => instance.Cache.RemoveByTagAsync(how, Deadline.Token),
        };
}
