namespace Swim.Caching.Tests;

/// <summary>R21.1: what one instance removes goes from the memory of the others, and nothing else does.</summary>
public sealed class RemovalTests
{
    [Theory]
    [InlineData("key", "old", "old")]
    [InlineData("set", "old", "old")]
    [InlineData("a", "new", "old")]
    [InlineData("*", "new", "new")]
    public async Task A_removal_reaches_both_instances(string how, string sameTag, string otherTag)
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        Instance[] both = [first, second];
        await Task.WhenAll(
            from one in both
            from key in new[] { "a1", "a2", "b1" }
            select one.GetAsync(key, "old")
        );

        await first.Cache.ChangeAsync(how);
        Assert.Equal("new", await first.GetAsync("a1", "new"));
        await second.LoadsAsync("a1", "new");

        foreach (var one in both)
        {
            Assert.Equal(sameTag, await one.GetAsync("a2", "new"));
            Assert.Equal(otherTag, await one.GetAsync("b1", "new"));
        }
    }

    [Fact]
    public Task A_removal_of_5000_keys_drops_nothing_else() =>
        RemoveInBulkAsync(5_000, isOneCall: true, mayBeSkipped: false);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Long")]
    public Task A_removal_of_200000_keys_drops_nothing_else_unless_the_instance_is_skipped(bool isOneCall) =>
        RemoveInBulkAsync(200_000, isOneCall, mayBeSkipped: true);

    [Fact]
    public async Task A_key_arrives_as_it_is_even_if_it_is_no_valid_text()
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        string[] keys = ["größe:🙂", "half:\ud83d", new('k', 1024)];
        await Task.WhenAll(keys.Append("kept").Select(key => second.GetAsync(key, "old")));

        await first.Cache.RemoveAsync(keys, Deadline.Token);
        await Task.WhenAll(keys.Select(key => second.LoadsAsync(key, "new")));
        Assert.Equal("old", await second.GetAsync("kept", "new"));
    }

    [Fact]
    public async Task A_null_key_is_refused_and_a_blank_tag_is_ignored()
    {
        await using var only = await Instance.StartAsync();
        await only.GetAsync("a1", "old");

        await Assert.ThrowsAsync<ArgumentNullException>(async () =>
            await only.Cache.RemoveAsync((string)null!, Deadline.Token)
        );
        await Assert.ThrowsAsync<ArgumentNullException>(async () =>
            await only.Cache.RemoveAsync(["a1", null!], Deadline.Token)
        );
        await only.Cache.RemoveByTagAsync([null!, " "], Deadline.Token);
        Assert.Equal("old", await only.GetAsync("a1", "new"));
        Assert.Equal(0, only.Sum("swim.cache.removals.sent"));
    }

    [Fact]
    public async Task Instances_that_fill_a_key_in_turn_keep_their_values()
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        await first.Cache.FillAsync("a1", "first", tags: ["a"], cancellationToken: Deadline.Token);
        await second.Cache.FillAsync("a1", "second", cancellationToken: Deadline.Token);
        await second.Cache.FillAsync("a1", "ignored", cancellationToken: Deadline.Token);

        // Removals arrive in order, so one that a fill had sent would be there before this one.
        await second.Cache.RemoveAsync("other", Deadline.Token);
        await first.AppliesAsync(1);
        Assert.Equal("first", await first.GetAsync("a1", "loaded"));
        Assert.Equal("second", await second.GetAsync("a1", "loaded"));

        await second.Cache.ChangeAsync("a");
        await first.LoadsAsync("a1", "loaded");
    }

    [Fact]
    public async Task R20_14_The_removal_of_a_short_lived_tool_with_Streams_off_arrives()
    {
        await using var service = await Instance.StartAsync();
        await service.GetAsync("a1", "old");

        await using var tool = new Instance(service, new() { Member = member => member.Streams = false });
        await tool.StartAsync(Deadline.Token);
        await tool.Cache.ChangeAsync("key");
        await tool.DisposeAsync();

        await service.LoadsAsync("a1", "new");
    }

    /// <summary>R20.14.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Slow")]
    public async Task Removals_travel_to_and_from_an_instance_with_Streams_off(bool otherHasStreams)
    {
        await using var first = new Instance(
            null,
            new() { Member = member => member.Streams = otherHasStreams }
        );
        await first.StartAsync(Deadline.Token);
        await using var second = new Instance(first, new() { Member = member => member.Streams = false });
        await second.StartAsync(Deadline.Token);
        await Instance.KnowEachOtherAsync(first, second);

        foreach (var (from, to, tag) in new[] { (first, second, "a"), (second, first, "b") })
        {
            await Task.WhenAll(to.GetAsync($"{tag}1", "old"), to.GetAsync($"{tag}2", "old"));
            await from.Cache.RemoveAsync($"{tag}1", Deadline.Token);
            await to.LoadsAsync($"{tag}1", "new");
            Assert.Equal("old", await to.GetAsync($"{tag}2", "new"));

            await from.Cache.RemoveByTagAsync(tag, Deadline.Token);
            await to.LoadsAsync($"{tag}2", "new");
        }

        Assert.Empty(first.Warnings.Concat(second.Warnings));
    }

    private static async Task RemoveInBulkAsync(int count, bool isOneCall, bool mayBeSkipped)
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        var keys = Enumerable.Range(0, count).Select(number => $"a{number}".PadRight(100, '.')).ToList();
        var cached = keys.Where((_, index) => index % 100 == 99).ToList();
        await Task.WhenAll(cached.Append("kept").Select(key => second.GetAsync(key, "old")));
        await first.GetAsync("kept", "old");
        var token = Deadline.Token;

        foreach (var part in keys.Chunk(isOneCall ? count : 1))
        {
            await first.Cache.RemoveAsync(part, token);
        }

        await Deadline.UntilAsync(
            () => second.Sum("swim.cache.removals.applied") >= count || WasSkipped(),
            () => "all removals are applied, or the instance is skipped"
        );
        await Task.WhenAll(cached.Select(key => second.LoadsAsync(key, "new")));
        Assert.Equal("old", await first.GetAsync("kept", "new"));

        // On a busy machine an instance can stand still for so long that it is skipped. Only then may it clear its memory.
        if (await second.GetAsync("kept", "new") != "old")
        {
            Assert.True(mayBeSkipped, "The memory was cleared, although all removals fit into the buffers.");
            await Deadline.UntilAsync(WasSkipped, () =>
                "the publisher says that it has skipped the instance"
            );
        }

        bool WasSkipped() => first.Log.GetSnapshot().Any(entry => entry.Id.Name == "SubscriberSkipped");
    }
}
