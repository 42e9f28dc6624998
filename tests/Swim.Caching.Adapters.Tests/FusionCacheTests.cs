using System.Diagnostics;
using Microsoft.Extensions.Caching.Memory;
using ZiggyCreatures.Caching.Fusion;

namespace Swim.Caching.Adapters.Tests;

/// <summary>What Swim's backplane gives FusionCache beyond that of Redis, and how it is set up.</summary>
public sealed class FusionCacheTests : IAsyncDisposable
{
    private const string Topic = "fusion-cache.default";

    private readonly Instances _instances = new();

    [Fact]
    public async Task A_cache_that_asks_for_a_registered_backplane_gets_this_one()
    {
        var writer = await _instances.StartAsync(swim =>
            swim.AddCache().WithRegisteredBackplane().WithSwimBackplane(Instances.NeverExpire)
        );
        var reader = await _instances.StartAsync(swim =>
            swim.AddCache().WithSwimBackplane(Instances.NeverExpire).TryWithAutoSetup()
        );
        await reader.Cache().GetAsync("a1", "old");

        await writer.Cache().RemoveAsync("a1", token: Deadline.Token);
        await reader.Cache().LoadsAsync("a1", "new");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task R21_2_An_instance_that_is_cut_off_serves_no_value_beyond_MaxStaleTime()
    {
        var bound = TimeSpan.FromSeconds(1);
        var cache = await StartAsync(options => options.MaxStaleTime = bound, seed: _instances.SilentSeed);
        await cache.GetAsync("a1", "old");
        var sinceChange = Stopwatch.StartNew();

        await Deadline.UntilAsync(() => sinceChange.Elapsed > bound, () => "the bound passes");
        Assert.Null(await cache.PeekAsync("a1"));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task R21_5_An_instance_that_the_others_cannot_wait_for_does_not_use_its_memory()
    {
        var cache = await StartAsync(Instances.WaitForAll, seed: _instances.SilentSeed);
        await cache.GetAsync("a1", "old");
        Assert.Null(await cache.PeekAsync("a1"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Long")]
    public async Task R21_5_A_removal_that_waits_has_reached_the_other_instance_when_it_returns(bool isSync)
    {
        var (writer, reader) = await PairAsync();
        var token = Deadline.Token;

        for (var round = 0; round < 200; round++)
        {
            await reader.SetAsync("a1", "old", reader.Quiet(), token);
            await (
                isSync
                    ? Task.Run(() => writer.Remove("a1", token: token), token)
                    : writer.RemoveAsync("a1", token: token).AsTask()
            );
            Assert.Null(await reader.PeekAsync("a1"));
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_clearing_spares_the_second_level_and_the_other_entries_of_a_shared_memory()
    {
        using var memory = new MemoryCache(new MemoryCacheOptions());
        var other = await _instances.StartAsync(_ => { });
        var instance = await _instances.StartAsync(swim =>
        {
            swim.AddCache(new SharedLevel()).WithSwimBackplane(Instances.NeverExpire).WithMemoryCache(memory);
            swim.AddCache(name: "b")
                .WithMemoryCache(memory)
                .WithCacheKeyPrefixByCacheName()
                .WithSwimBackplane(Instances.NeverExpire);
        });
        await Task.WhenAll(instance.Cache().GetAsync("a1", "old"), instance.Cache("b").GetAsync("a1", "old"));
        memory.Set("foreign", "old");
        Assert.NotNull(memory.Get("a1"));

        await Instances.RequestClearingAsync(other, Topic);
        await Deadline.UntilAsync(() => memory.Get("a1") is null, () => "the memory is cleared");

        Assert.Equal(
            ("old", "old", "old"),
            (
                await instance.Cache().PeekAsync("a1"),
                await instance.Cache("b").PeekAsync("a1"),
                memory.Get<string>("foreign")
            )
        );
    }

    [Theory]
    [InlineData("tag")]
    [InlineData("expire all")]
    [InlineData("remove all")]
    [Trait("Tier", "Long")]
    public async Task After_a_clearing_the_second_level_does_not_bring_back_what_a_missed_message_removed(
        string missed
    )
    {
        var shared = new SharedLevel();
        var other = await _instances.StartAsync(_ => { });
        var reader = await StartAsync(Instances.NeverExpire, shared);
        var apart = await StartAsync(Instances.NeverExpire, shared, seed: "");
        await reader.GetAsync("a1", "old");

        // The first hit makes FusionCache read, and then remember, when the tag was removed and the cache was cleared.
        await reader.GetAsync("a1", "old");
        await (
            missed == "tag"
                ? apart.RemoveByTagAsync("a", token: Deadline.Token)
                : apart.ClearAsync(missed == "expire all", token: Deadline.Token)
        );
        Assert.Equal("old", await reader.PeekAsync("a1"));

        await Instances.RequestClearingAsync(other, Topic);
        await reader.LoadsAsync("a1", "new");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Long")]
    public async Task R21_6_A_slow_write_that_a_removal_has_overtaken_is_taken_out_again(
        bool isRemovalSlowToo
    )
    {
        var shared = new SharedLevel();
        var (writer, reader) = await PairAsync(shared);
        var write = shared.PauseNextWrite();
        var load = reader.GetOrSetAsync("a1", _ => Task.FromResult("old"), token: Deadline.Token).AsTask();
        await write.ReachedAsync();

        var answer = shared.PauseNextRemoval();
        var removal = writer.RemoveAsync("a1", token: Deadline.Token).AsTask();
        await answer.ReachedAsync();

        if (!isRemovalSlowToo)
        {
            answer.End();
            await removal.Within("the removal ends");
            await reader.LoadsAsync("a1", "new");
        }

        write.End();
        await load.Within("the load ends");
        answer.End();
        await removal.Within("the removal ends");
        await writer.LoadsAsync("a1", "new");
        await reader.LoadsAsync("a1", "new");
        await Deadline.UntilAsync(() => !shared.Holds("old"), () => "the second level has no old value");
    }

    [Theory]
    [InlineData("remote", false)]
    [InlineData("remote", true)]
    [InlineData("remove", false)]
    [InlineData("expire", true)]
    [Trait("Tier", "Long")]
    public async Task R21_1_A_value_that_was_removed_while_it_was_loaded_stays_in_no_level(
        string how,
        bool hasSecondLevel
    )
    {
        var (writer, reader) = await PairAsync(hasSecondLevel ? new SharedLevel() : null);
        var pause = new Pause();
        var load = reader.GetOrSetAsync("a1", _ => pause.HoldAsync("old"), token: Deadline.Token).AsTask();
        await pause.ReachedAsync();

        await (
            how == "remote" ? writer.RemoveAsync("a1", token: Deadline.Token)
            : how == "remove" ? reader.RemoveAsync("a1", reader.Quiet(), Deadline.Token)
            : reader.ExpireAsync("a1", token: Deadline.Token)
        );
        pause.End();

        Assert.Equal("old", await load);
        await Instances.UntilAsync(
            async () => await reader.PeekAsync("a1") is null && await writer.PeekAsync("a1") is null,
            "the old value is gone"
        );
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Loads_of_one_key_at_two_instances_do_not_outdate_each_other()
    {
        var (writer, reader) = await PairAsync();
        var pause = new Pause();
        var load = reader.GetOrSetAsync("a1", _ => pause.HoldAsync("slow"), token: Deadline.Token).AsTask();
        await pause.ReachedAsync();

        // Only a forced refresh is announced without a second level.
        var forced = writer.CreateEntryOptions(options => options.SkipMemoryCacheRead = true);
        await writer.GetOrSetAsync("a1", _ => Task.FromResult("quick"), forced, Deadline.Token);
        await reader.HearsAsync(writer);
        pause.End();

        Assert.Equal(("slow", "slow"), (await load, await reader.PeekAsync("a1")));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_old_value_is_not_served_while_the_new_one_is_fetched_from_a_slow_second_level()
    {
        var shared = new SharedLevel();
        var (writer, reader) = await PairAsync(shared);
        await reader.GetAsync("a1", "old");
        var update = shared.PauseNextRead();

        await writer.SetAsync("a1", "new", token: Deadline.Token);
        await update.ReachedAsync();

        Assert.Equal("new", await reader.PeekAsync("a1"));
        update.End();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Long")]
    public async Task A_value_that_was_removed_while_TryGet_read_it_from_the_second_level_expires_soon(
        bool hasExpiredEntry
    )
    {
        var shared = new SharedLevel();
        var writer = await StartAsync(options => options.MaxStaleTime = TimeSpan.FromSeconds(6), shared);
        var reader = await StartAsync(options => options.MaxStaleTime = TimeSpan.FromSeconds(6), shared);

        if (hasExpiredEntry)
        {
            var local = reader.Quiet().SetFailSafe(true).SetSkipDistributedCache(true, true);
            await reader.SetAsync("a1", "older", local, Deadline.Token);
            await reader.ExpireAsync("a1", local, Deadline.Token);
        }

        await writer.GetAsync("a1", "old");
        var pause = shared.PauseNextRead();
        var read = reader.PeekAsync("a1");
        await pause.ReachedAsync();

        await writer.RemoveAsync("a1", token: Deadline.Token);
        await reader.HearsAsync(writer);
        pause.End();

        Assert.Equal("old", await read);
        Assert.True(
            hasExpiredEntry || await reader.PeekAsync("a1") is null,
            "After a miss it is not stored at all."
        );
        await Instances.UntilAsync(async () => await reader.PeekAsync("a1") is null, "the old value is gone");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Keys_and_tags_reach_an_instance_with_Streams_off()
    {
        var writer = await StartAsync(Instances.NeverExpire);
        var instance = await _instances.StartAsync(swim =>
        {
            swim.Services.PostConfigure<SwimOptions>(options =>
                options.ConfigureNode = node => node with { Config = Nodes.Patient, Streams = false }
            );
            swim.AddCache().WithSwimBackplane(Instances.NeverExpire);
        });
        var reader = instance.Cache();
        await Task.WhenAll(
            reader.GetAsync("a1", "old"),
            reader.GetAsync("b1", "old"),
            reader.GetAsync("c1", "old")
        );

        await writer.SetAsync("a1", "new", token: Deadline.Token);
        await writer.RemoveByTagAsync("b", token: Deadline.Token);

        await Task.WhenAll(reader.LoadsAsync("a1", "new"), reader.LoadsAsync("b1", "new"));
        Assert.Equal("old", await reader.PeekAsync("c1"));
    }

    [Fact]
    public void A_missing_member_is_named()
    {
        var services = new ServiceCollection();
        services.AddFusionCache().WithSwimBackplane(cluster: "eu");
        using var provider = services.BuildServiceProvider();

        Assert.Contains(
            "AddSwim(\"eu\")",
            Assert.Throws<InvalidOperationException>(provider.GetRequiredService<IFusionCache>).Message
        );
    }

    public ValueTask DisposeAsync() => _instances.DisposeAsync();

    private async Task<IFusionCache> StartAsync(
        Action<ClusterCacheOptions> configure,
        SharedLevel? shared = null,
        string? seed = null
    )
    {
        var instance = await _instances.StartAsync(
            swim =>
                swim.AddCache(shared)
                    .WithSwimBackplane(configure)
                    .WithOptions(options =>
                        options.DefaultEntryOptions.AllowBackgroundBackplaneOperations = false
                    ),
            seed: seed
        );
        return instance.Cache();
    }

    /// <summary>Starts two instances with <c>WaitForAllInstances</c>, and waits until the reader uses its memory and gets the writer's messages.</summary>
    private async Task<(IFusionCache Writer, IFusionCache Reader)> PairAsync(SharedLevel? shared = null)
    {
        var writer = await StartAsync(Instances.WaitForAll, shared);
        var reader = await StartAsync(Instances.WaitForAll, shared);
        var local = reader.Quiet().SetSkipDistributedCache(true, true);
        await Instances.UntilAsync(
            async () =>
            {
                await reader.SetAsync("ready", "yes", local, Deadline.Token);
                return await reader.PeekAsync("ready") is not null;
            },
            "the reader uses its memory"
        );
        await reader.HearsAsync(writer);
        return (writer, reader);
    }
}
