using Microsoft.Extensions.Time.Testing;

namespace Swim.Caching.Tests;

/// <summary>R21.1 for the overload whose factory gets the context of its entry.</summary>
public sealed class ContextOverloadTests
{
    [Fact]
    public async Task A_value_that_is_removed_while_it_is_loaded_is_kept_in_no_level()
    {
        var shared = new SharedLevel();
        await using var reader = await Instance.StartAsync(null, new() { Shared = shared });
        await using var other = await Instance.StartAsync(reader, new() { Shared = shared });
        var source = new TaskCompletionSource<string>();
        var load = reader.Cache.GetWithContextAsync("a1", _ => source.Task);

        await other.Cache.ChangeAsync("key");
        await reader.AppliesAsync(1);
        source.SetResult("old");

        Assert.Equal("old", await load.Within("the load ends"));
        Assert.Equal("new", await GetAsync(reader.Cache, "new"));
        await shared.GetsAsync("a1");
        Assert.Single(shared.Written, "a1");
    }

    [Fact]
    public async Task Instances_that_only_read_keep_their_entries()
    {
        Setup setup = new()
        {
            Before = swim => swim.Services.AddKeyedHybridCache("keyed"),
            WaitsForAll = true,
        };
        await using var first = await Instance.StartAsync(null, setup);
        await using var second = await Instance.StartAsync(first, setup);

        foreach (var cacheOf in (Func<Instance, HybridCache>[])[one => one.Cache, one => one.Keyed("keyed")])
        {
            await GetAsync(cacheOf(first), "first");
            await GetAsync(cacheOf(second), "second");

            Assert.Equal("first", await GetAsync(cacheOf(first), "again"));
            Assert.Equal("second", await GetAsync(cacheOf(second), "again"));
        }
    }

    [Fact]
    public async Task The_factory_chooses_the_expiry_and_whether_the_value_is_kept()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var only = await Instance.StartAsync(
            null,
            new()
            {
                Before = swim =>
                    swim.Services.Configure<MemoryCacheOptions>(options => options.Clock = new Clock(clock)),
            }
        );

        await LoadAsync(context => context.Flags = HybridCacheEntryFlags.DisableLocalCacheWrite, "not kept");
        await LoadAsync(context => context.LocalCacheExpiration = TimeSpan.FromMinutes(2), "short");
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal("short", await GetAsync(only.Cache, "early"));
        clock.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal("late", await GetAsync(only.Cache, "late"));

        Task LoadAsync(Action<HybridCacheEntryContext> choose, string value) =>
            only
                .Cache.GetWithContextAsync("a1", context =>
                {
                    choose(context);
                    return Task.FromResult(value);
                })
                .Within("the load ends");
    }

    [Fact]
    public async Task A_change_of_the_key_within_or_after_its_load_reaches_the_other_instances()
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);

        await first
            .Cache.GetWithContextAsync("a1", async _ =>
            {
                await first.Cache.ChangeAsync("set");
                return "old";
            })
            .Within("the load ends");
        await second.AppliesAsync(1);
        Assert.Equal("new", await GetAsync(first.Cache, "new"));

        await first.Cache.ChangeAsync("set");
        await second.AppliesAsync(2);
    }

    /// <summary>The base class does not copy the value, so a copy shows that the call has reached the overload of Microsoft's cache.</summary>
    [Fact]
    public async Task A_value_of_the_second_level_is_copied_into_the_memory()
    {
        var shared = new SharedLevel();
        await using var first = await Instance.StartAsync(null, new() { Shared = shared });
        await using var second = await Instance.StartAsync(first, new() { Shared = shared });
        await GetAsync(first.Cache, "shared");
        await shared.GetsAsync("a1");
        shared.Read.Clear();

        Assert.Equal("shared", await GetAsync(second.Cache, "loaded"));
        Assert.Equal("shared", await GetAsync(second.Cache, "loaded"));
        Assert.Equal(1, shared.Read.Count(key => key == "a1"));
    }

    [Fact]
    public async Task A_change_after_a_read_without_writes_reaches_the_other_instances()
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);

        await first.Cache.LookUpAsync("a1");
        await first.Cache.ChangeAsync("set");

        await second.AppliesAsync(1);
    }

    private static Task<string> GetAsync(HybridCache cache, string value) =>
        cache.GetWithContextAsync("a1", _ => Task.FromResult(value)).Within("a1 is read");

    private sealed class Clock(TimeProvider time) : Microsoft.Extensions.Internal.ISystemClock
    {
        public DateTimeOffset UtcNow => time.GetUtcNow();
    }
}
