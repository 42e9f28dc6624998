namespace Swim.Caching.Tests;

/// <summary>R21.1 holds for each cache that is added, with or without a service key. A cache that cannot be added is reported.</summary>
public sealed class RegistrationTests
{
    private const string LongKey =
        "a key that is far too long to be a part of the name of a message, or of a member's tag";

    [Theory]
    [InlineData("prices", "before")]
    [InlineData("prices", "after")]
    [InlineData("prices", "alone")]
    [InlineData("prices", "before and after")]
    [InlineData("größe", "before")]
    [InlineData("a key=with, signs", "before")]
    [InlineData(LongKey, "before")]
    [InlineData(DayOfWeek.Monday, "before")]
    [Trait("Tier", "Slow")]
    public async Task A_keyed_cache_shares_removals_with_the_caches_of_its_key(object key, string when)
    {
        var setup = new Setup
        {
            Before = when.StartsWith("before") ? swim => swim.Services.AddKeyedHybridCache(key) : null,
            After = when == "before" ? null : AddAfter,
        };
        await using var first = await Instance.StartAsync(null, setup);
        await using var second = await Instance.StartAsync(first, setup);
        await Task.WhenAll(second.Keyed(key).GetAsync("a1", "old"), second.GetAsync("a1", "without key"));
        Assert.Equal("old", await second.Keyed(key).GetAsync("a1", "new"));

        await first.Keyed(key).ChangeAsync("key");
        await second.Keyed(key).LoadsAsync("a1", "new");
        Assert.Equal("without key", await second.GetAsync("a1", "new"));
        Assert.Empty(second.Warnings);

        void AddAfter(ISwimBuilder swim)
        {
            if (when != "alone")
            {
                swim.Services.AddKeyedHybridCache(key);
            }

            swim.AddKeyedClusterCache(key, new Setup().Configure);
        }
    }

    [Fact]
    public async Task A_keyed_cache_keeps_its_own_options_of_both_kinds()
    {
        var setup = new Setup
        {
            Before = swim =>
                swim.Services.AddKeyedHybridCache("short", options => options.MaximumKeyLength = 2),
            After = swim => swim.AddKeyedClusterCache("short", options => options.Name = "shop"),
        };
        await using var only = await Instance.StartAsync(null, setup);
        var cache = (ClusterHybridCache)only.Keyed("short");

        await cache.GetAsync("too long", "old");
        Assert.Equal("new", await cache.GetAsync("too long", "new"));
        Assert.Equal("shop", cache.Backplane.Options.Name);
        Assert.Contains("cache.shop/short", only.Cluster.GetMetadata(only.Cluster.Identity).Tags.Keys);
    }

    [Theory]
    [InlineData("late", "with the key late would not reach other instances. Call AddKeyedClusterCache")]
    [InlineData("replaced", "with the key replaced would not reach other instances")]
    [InlineData("any", "Call AddKeyedClusterCache for each key that is used")]
    public async Task A_keyed_cache_that_is_left_out_fails_the_start(string key, string text)
    {
        var setup = key switch
        {
            "late" => new Setup { After = swim => swim.Services.AddKeyedHybridCache(key) },
            "any" => new Setup { Before = swim => swim.Services.AddKeyedHybridCache(KeyedService.AnyKey) },
            _ => new Setup
            {
                IncludesKeyedCaches = false,
                After = swim => swim.AddKeyedClusterCache(key).Services.AddKeyedHybridCache(key),
            },
        };
        await using var only = new Instance(null, setup);

        Assert.Contains(text, await only.FailsToStartAsync());
    }

    [Fact]
    public async Task A_cache_for_any_key_beside_named_keys_only_causes_a_warning()
    {
        var setup = new Setup
        {
            Before = swim => swim.Services.AddKeyedHybridCache(KeyedService.AnyKey),
            After = swim => swim.AddKeyedClusterCache("named"),
        };
        await using var only = await Instance.StartAsync(null, setup);

        Assert.Contains("Call AddKeyedClusterCache for each key that is used", Assert.Single(only.Warnings));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_keyed_cache_stays_local_without_a_warning_if_keyed_caches_are_not_included()
    {
        var setup = new Setup
        {
            IncludesKeyedCaches = false,
            WaitsForAll = true,
            Before = swim => swim.Services.AddKeyedHybridCache("local"),
            After = swim => swim.AddKeyedClusterCache("named", new Setup().Configure),
        };
        await using var first = await Instance.StartAsync(null, setup);
        await using var second = await Instance.StartAsync(first, setup);
        await second.Keyed("local").GetAsync("a1", "own");
        await second.Keyed("named").GetAsync("a1", "old");

        await first.Keyed("local").ChangeAsync("key");
        await first.Keyed("named").ChangeAsync("key");

        await second.Keyed("named").LoadsAsync("a1", "new");
        Assert.Equal("own", await second.Keyed("local").GetAsync("a1", "new"));
        Assert.Empty(second.Warnings);
    }

    [Fact]
    public async Task A_keyed_cache_that_is_included_unasked_is_logged_with_the_setting_that_keeps_it_local()
    {
        var setup = new Setup
        {
            Before = swim =>
            {
                swim.Services.AddKeyedHybridCache("unasked");
                swim.Services.AddKeyedHybridCache("named");
            },
            After = swim => swim.AddKeyedClusterCache("named"),
        };
        await using var only = await Instance.StartAsync(null, setup);

        var entries = only
            .Log.GetSnapshot()
            .Where(entry => entry.Category == "Swim.Caching.BackplaneService");
        var included = Assert.Single(entries, entry => entry.Id.Id == 11);
        Assert.Matches("the key unasked .* IncludeKeyedCaches", included.Message);
    }

    [Fact]
    public void A_key_cannot_be_given_the_name_of_another_cache()
    {
        var swim = new ServiceCollection().AddSwim().AddKeyedClusterCache(1);
        swim.AddKeyedClusterCache("1", options => options.Name = "other");

        var error = Assert.Throws<InvalidOperationException>(() => swim.AddKeyedClusterCache("1"));
        Assert.Contains("would share their removals as cache.default/1", error.Message);
    }

    [Fact]
    public void Two_keys_with_the_same_text_are_refused()
    {
        var swim = new ServiceCollection().AddSwim().AddKeyedClusterCache(1);

        var error = Assert.Throws<InvalidOperationException>(() => swim.AddKeyedClusterCache("1"));
        Assert.Contains("give each its own Name", error.Message);
    }

    [Fact]
    public void A_cache_other_than_Microsofts_is_refused()
    {
        var swim = new ServiceCollection().AddSwim();
        swim.Services.AddSingleton<HybridCache>(_ => null!);
        swim.Services.AddSingleton<IMemoryCache>(_ => null!);
        swim.Services.AddKeyedSingleton<HybridCache>("own", (_, _) => null!);

        Assert.All<Action>(
            [
                () => swim.AddClusterCache(),
                () => swim.AddClusterMemoryCache(),
                () => swim.AddKeyedClusterCache("own"),
            ],
            add => Assert.Contains("than Microsoft's", Assert.Throws<InvalidOperationException>(add).Message)
        );
    }

    [Fact]
    public async Task A_cache_that_is_replaced_afterwards_fails_the_start()
    {
        var setup = new Setup { After = swim => swim.Services.AddSingleton<IMemoryCache, MemoryCache>() };
        await using var only = new Instance(null, setup);

        Assert.Contains("another IMemoryCache", await only.FailsToStartAsync());
    }

    [Fact]
    public void A_bad_option_is_refused_with_its_name()
    {
        var swim = new ServiceCollection().AddSwim();

        Refuses("Name", () => swim.AddClusterCache(options => options.Name = ""));
        Refuses("MaxStaleTime", () =>
            swim.AddClusterMemoryCache(options => options.MaxStaleTime = TimeSpan.Zero)
        );
        Refuses("MaxPartitionTime", () =>
            swim.AddClusterCache(options => options.MaxPartitionTime = TimeSpan.FromDays(2))
        );
        Refuses("MaxPartitionTime", () =>
            swim.AddClusterCache(options => options.MaxPartitionTime = TimeSpan.MinValue)
        );
        Refuses("serviceKey", () => swim.AddKeyedClusterCache(KeyedService.AnyKey));

        static void Refuses(string name, Action add) =>
            Assert.Contains(name, Assert.ThrowsAny<ArgumentException>(add).Message);
    }
}
