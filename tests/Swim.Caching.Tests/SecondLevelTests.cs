namespace Swim.Caching.Tests;

/// <summary>R21.6: no order of reads, writes and removals leaves an old value in the second level, or brings one from there into a memory.</summary>
public sealed class SecondLevelTests
{
    private readonly SharedLevel _shared = new();
    private readonly TaskCompletionSource _release = new();

    [Theory]
    [InlineData("key")]
    [InlineData("a")]
    [InlineData("*")]
    public async Task The_receiver_does_not_repeat_a_removal_in_the_second_level(string how)
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(first);
        await first.GetAsync("a1", "old");
        await _shared.GetsAsync("a1");
        Assert.Equal("old", await second.GetAsync("a1", "loaded"));

        await first.Cache.ChangeAsync(how);
        await second.AppliesAsync(1);
        Assert.Equal("new", await second.GetAsync("a1", "new"));
        Assert.Single(_shared.Removed.Concat(_shared.Written.Where(key => key != "a1")));
    }

    [Theory]
    [InlineData("a", "old")]
    [InlineData("*", "new")]
    public async Task An_entry_whose_tag_was_removed_is_refused_even_if_the_tag_is_read_slowly(
        string tag,
        string otherTag
    )
    {
        await using var writer = await StartAsync();
        await Task.WhenAll(writer.GetAsync("a1", "old"), writer.GetAsync("b1", "old"));
        await Task.WhenAll(_shared.GetsAsync("a1"), _shared.GetsAsync("b1"));
        await writer.Cache.ChangeAsync(tag);

        _shared.HoldReads(SharedLevel.TagPrefix + tag, _release.Task);
        await using var newcomer = new Instance(null, new() { Shared = _shared });
        var reading = newcomer.GetAsync("a1", "new");
        await ReleaseAsync();

        Assert.Equal("new", await reading);
        Assert.Equal(otherTag, await newcomer.GetAsync("b1", "new"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_write_that_a_removal_or_a_clearing_of_its_instance_overtook_is_undone(bool clears)
    {
        await using var only = await StartAsync();
        _shared.HoldWrites("a1", _release.Task);
        await only.GetAsync("a1", "old");

        if (clears)
        {
            only.Clear();
        }
        else
        {
            await only.Cache.ChangeAsync("key");
        }

        await ReleaseAsync();
        await _shared.LosesAsync("a1");
        Assert.Equal("new", await only.GetAsync("a1", "new"));
    }

    [Theory]
    [InlineData("key")]
    [InlineData("set")]
    [InlineData("a")]
    [InlineData("*")]
    public async Task A_write_that_the_removal_of_another_instance_overtook_is_undone(string how)
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(first);
        _shared.HoldWrites("a1", _release.Task);
        await second.GetAsync("a1", "old");
        _shared.Writing = _ => Task.CompletedTask;

        await first.Cache.ChangeAsync(how);
        await second.AppliesAsync(1);
        await ReleaseAsync();
        await _shared.LosesAsync("a1");
    }

    [Fact]
    public async Task An_old_value_that_was_read_before_its_repair_goes_from_all_memories()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(first);
        var repair = await OvertakeWriteAsync(first, second);
        Assert.Equal("old", await first.GetAsync("a1", "new"));
        Assert.Equal("old", await second.GetAsync("a1", "new"));

        repair.SetResult();
        await Task.WhenAll(first.LoadsAsync("a1", "new"), second.LoadsAsync("a1", "new"));
    }

    [Fact]
    public async Task A_repair_that_fails_is_logged()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(first);
        var repair = await OvertakeWriteAsync(first, second);

        repair.SetException(new IOException("The second level is down."));
        await second.WarnsAsync("may keep an old value");
    }

    [Fact]
    public async Task A_repair_leaves_the_value_that_another_instance_has_set()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(first);
        await second.GetAsync("a1", "old");
        await _shared.GetsAsync("a1");

        // The removal of the copies follows the repair.
        await first.Cache.ChangeAsync("set");
        await first.AppliesAsync(1);
        Assert.Empty(_shared.Removed);
        Assert.Equal("new", await second.GetAsync("a1", "loaded"));
    }

    [Fact]
    public async Task A_write_is_forgotten_when_no_removal_for_it_can_arrive_any_more()
    {
        var clock = new Microsoft.Extensions.Time.Testing.FakeTimeProvider(DateTimeOffset.UtcNow);
        var setup = new Setup
        {
            Shared = _shared,
            Before = swim => swim.Services.AddSingleton<TimeProvider>(clock),
        };
        await using var only = new Instance(null, setup);
        var cache = (ILocalCache)only.Cache;
        await only.GetAsync("a1", "confirmed");
        clock.Advance(TimeSpan.FromSeconds(2));
        await only.GetAsync("a2", "in doubt");
        clock.Advance(TimeSpan.FromSeconds(2));

        cache.Confirmed(age: TimeSpan.FromSeconds(1));
        cache.Clear(ClearReason.Unconfirmed);
        await cache.Applied.Within("the repairs end");
        Assert.Equal(["a2"], _shared.Removed);
    }

    [Fact]
    public async Task A_read_that_a_removal_overtook_is_made_again()
    {
        await using var only = await StartAsync();
        await only.Cache.SetAsync("a1", "old", cancellationToken: Deadline.Token);
        only.Clear();
        _shared.HoldReads("a1", _release.Task);

        var reading = only.GetAsync("a1", "new");
        await only.Cache.ChangeAsync("key");
        await ReleaseAsync();
        Assert.Equal("new", await reading);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task What_is_read_during_a_slow_removal_is_not_kept(bool endsBeforeRemoval)
    {
        await using var only = await StartAsync();
        await only.Cache.SetAsync("a1", "old", cancellationToken: Deadline.Token);
        var answer = new TaskCompletionSource();
        _shared.Removing = _ => _release.Task;
        _shared.HoldReads("a1", endsBeforeRemoval ? Task.CompletedTask : answer.Task);

        var removing = only.Cache.ChangeAsync("key");
        var reading = only.GetAsync("a1", "new");
        await ReleaseAsync();
        await removing.Within("the removal ends");
        answer.SetResult();
        await reading;
        Assert.Equal("new", await only.GetAsync("a1", "new"));
    }

    [Theory]
    [InlineData("set", "a1")]
    [InlineData("a", SharedLevel.TagPrefix + "a")]
    public async Task After_a_change_that_overlaps_a_clearing_the_old_value_is_gone(
        string how,
        string written
    )
    {
        await using var only = await StartAsync();
        await only.Cache.SetAsync("a1", "old", tags: ["a"], cancellationToken: Deadline.Token);
        _shared.HoldWrites(written, _release.Task);

        var changing = only.Cache.ChangeAsync(how);
        only.Clear();
        Assert.Equal("old", await only.GetAsync("a1", "new"));
        await ReleaseAsync();
        await changing.Within("the change ends");
        Assert.Equal("new", await only.GetAsync("a1", "new"));
    }

    [Fact]
    public async Task Removals_that_fail_in_the_second_level_still_reach_all_memories()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(first);
        _shared.Writing = _ => throw new IOException("The second level is down.");
        await Task.WhenAll(first.GetAsync("b1", "old"), second.GetAsync("b1", "old"));

        await Assert.ThrowsAsync<IOException>(async () =>
            await first.Cache.RemoveByTagAsync(["a", "b"], Deadline.Token)
        );
        Assert.Equal("new", await first.GetAsync("b1", "new"));
        await second.LoadsAsync("b1", "new");
    }

    [Fact]
    public async Task The_others_hear_of_a_bulk_removal_before_its_end()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(first);
        _shared.Removing = key => key == "a999" ? _release.Task : Task.CompletedTask;

        var removing = first.Cache.RemoveAsync(
            Enumerable.Range(0, 1000).Select(number => $"a{number}"),
            Deadline.Token
        );
        await second.AppliesAsync(900);
        await ReleaseAsync();
        await removing.Within("the removal ends");
        await second.AppliesAsync(1000);
        Assert.Equal(1000, _shared.Removed.Distinct().Count());
    }

    [Fact]
    public async Task A_value_that_is_set_after_a_look_up_without_writes_reaches_the_second_level()
    {
        await using var only = await StartAsync();
        await only.Cache.LookUpAsync("a1");

        await only.Cache.ChangeAsync("set");
        await using var apart = await StartAsync();
        Assert.Equal("new", await apart.GetAsync("a1", "loaded"));
    }

    [Fact]
    public async Task A_second_level_that_has_buffers_gets_them()
    {
        var shared = new BufferedLevel();
        await using var first = await Instance.StartAsync(null, new() { Shared = shared });
        await using var apart = await Instance.StartAsync(null, new() { Shared = shared });

        await first.Cache.ChangeAsync("set");
        Assert.Equal("new", await apart.GetAsync("a1", "loaded"));
        Assert.Equal("new", await apart.GetAsync("a1", "loaded"));
        Assert.Equal(["set a1", "get a1"], shared.Buffered.Where(operation => operation.EndsWith(" a1")));
    }

    [Fact]
    public async Task The_second_level_of_DistributedCacheServiceKey_is_used_and_repaired()
    {
        var unused = new SharedLevel();
        var setup = new Setup
        {
            Shared = unused,
            After = swim =>
                swim.Services.AddKeyedSingleton<IDistributedCache>("far", _shared)
                    .AddHybridCache(options => options.DistributedCacheServiceKey = "far"),
        };
        await using var only = await Instance.StartAsync(null, setup);
        await only.GetAsync("a1", "old");

        only.Clear();
        await _shared.LosesAsync("a1");
        Assert.Empty(unused.Written);
    }

    [Fact]
    public async Task A_keyed_second_level_in_the_memory_of_each_instance_keeps_no_removed_value()
    {
        var setup = new Setup
        {
            After = swim =>
                swim.Services.AddKeyedSingleton<IDistributedCache, MemoryDistributedCache>("near")
                    .AddHybridCache(options => options.DistributedCacheServiceKey = "near"),
        };
        await using var first = await Instance.StartAsync(null, setup);
        await using var second = await Instance.StartAsync(first, setup);

        // The test sets the value, because a repair would remove a loaded value from the second level for a few seconds.
        await second.Cache.SetAsync("a1", "old", cancellationToken: Deadline.Token);
        Assert.Equal("old", await second.GetAsync("a1", "new"));

        await first.Cache.ChangeAsync("key");
        await second.LoadsAsync("a1", "new");
    }

    private Task<Instance> StartAsync(Instance? seed = null) =>
        Instance.StartAsync(seed, new() { Shared = _shared });

    /// <summary>Releases the held operations outside the test's synchronization context, so that they continue before the returned task completes.</summary>
    private Task ReleaseAsync() => Task.Run(_release.SetResult);

    /// <summary>
    /// Lets an old value of <c>a1</c> reach the second level after its removal. The repair waits until the caller completes the returned source.
    /// </summary>
    private async Task<TaskCompletionSource> OvertakeWriteAsync(Instance remover, Instance writer)
    {
        _shared.HoldWrites("a1", _release.Task);
        await writer.GetAsync("a1", "old");
        await remover.Cache.ChangeAsync("key");
        await writer.AppliesAsync(1);

        var repair = new TaskCompletionSource();
        _shared.Removing = _ => repair.Task;
        await ReleaseAsync();
        await _shared.GetsAsync("a1");
        return repair;
    }
}
