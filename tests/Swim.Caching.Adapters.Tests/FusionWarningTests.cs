using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Swim.Host;
using ZiggyCreatures.Caching.Fusion;

namespace Swim.Caching.Adapters.Tests;

/// <summary>Swim warns of each setting of FusionCache that voids the guarantee, and of a use that makes the cache useless.</summary>
public sealed class FusionWarningTests : IAsyncDisposable
{
    private const string Category = "Swim.Caching.BackplaneService";
    private const int FillsEvict = 16;
    private const int OptionDiffers = 20;

    private readonly Instances _instances = new();

    public ValueTask DisposeAsync() => _instances.DisposeAsync();

    [Fact]
    public async Task Default_options_that_keep_all_changes_local_cause_a_warning()
    {
        var services = new ServiceCollection().AddLogging(log => log.AddFakeLogging());
        services.AddSwim();
        services
            .AddFusionCache()
            .WithSwimBackplane()
            .WithDefaultEntryOptions(entry => entry.SkipBackplaneNotifications = true);
        await using var provider = services.BuildServiceProvider();
        provider.GetRequiredService<IFusionCache>();
        var log = provider.GetRequiredService<FakeLogCollector>();

        await Deadline.UntilAsync(
            () => log.GetSnapshot().Any(entry => entry.Message.Contains("reach no other instance")),
            () => "it warns"
        );
    }

    [Fact]
    public async Task A_later_default_cache_without_the_backplane_fails_the_start()
    {
        await using var host = new TestHost();
        var services = host.AddMember().Services;
        services.AddFusionCache().WithSwimBackplane();
        services.AddFusionCache();

        Assert.False(host.Services.GetRequiredService<IFusionCache>().HasBackplane);
        Assert.Contains("Call AddFusionCache once", await host.FailsToStartAsync());
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(nameof(FusionCacheOptions.BackplaneChannelPrefix))]
    [InlineData(nameof(FusionCacheOptions.CacheKeyPrefix))]
    public async Task The_first_removal_that_a_different_prefix_voids_is_logged_with_the_option(string option)
    {
        var writer = await StartAsync(swim => swim.AddCache());
        var reader = await StartAsync(swim =>
            swim.AddCache()
                .WithOptions(options =>
                    typeof(FusionCacheOptions).GetProperty(option)!.SetValue(options, "shop")
                )
        );
        await writer.Cache().RemoveAsync("a1", token: Deadline.Token);
        await writer.Cache().RemoveAsync("a2", token: Deadline.Token);

        Assert.Contains(option, Assert.Single(await EntriesAsync(reader, OptionDiffers)).Message);
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData("fill", false, true)]
    [InlineData("fill", true, true)]
    [InlineData("write", false, false)]
    [InlineData("write", true, false)]
    [InlineData("load and write", true, false)]
    [InlineData("counter", false, false)]
    [InlineData("one writer", false, false)]
    [InlineData("removed tag", false, false)]
    [InlineData("skipped notifications", false, false)]
    [InlineData("second level", false, false)]
    public async Task R21_9_FusionCache_warns_only_of_fills_that_evict_each_other(
        string use,
        bool isFailSafe,
        bool warns
    )
    {
        var shared = use == "second level" ? new SharedLevel() : null;
        TestWebHost[] hosts = [await StartAsync(Add), await StartAsync(Add), await StartAsync(Add)];

        for (var round = 0; round < 20; round++)
        {
            await UseAsync(hosts[0].Cache(), use == "one writer" ? "write" : use, round);
            await UseAsync(hosts[1].Cache(), use, round);
            await UseAsync(hosts[2].Cache(), use, round);

            if (use == "removed tag" && round % 3 == 0)
            {
                await hosts[0].Cache().RemoveByTagAsync("a", token: Deadline.Token);
            }
        }

        Assert.Equal(warns ? 1 : 0, (await EntriesAsync(hosts[1], FillsEvict)).Count);
        Assert.Empty(hosts[1].Log.Of(Category, OptionDiffers));

        IFusionCacheBuilder Add(ISwimBuilder swim) =>
            swim.AddCache(shared)
                .WithCacheKeyPrefix("shop:")
                .WithDefaultEntryOptions(options => options.IsFailSafeEnabled = isFailSafe);
    }

    private static async Task UseAsync(IFusionCache cache, string use, int round)
    {
        if (use == "load and write")
        {
            await cache.GetOrSetAsync("a1", new List<int>(), token: Deadline.Token);
        }

        if (
            use.EndsWith("write", StringComparison.Ordinal)
            || !(await cache.TryGetAsync<object>("a1", token: Deadline.Token)).HasValue
        )
        {
            var options = use == "skipped notifications" ? cache.Quiet() : null;
            await cache.SetAsync<object>(
                "a1",
                use == "counter" ? round : new List<int> { 7 },
                options,
                ["a"],
                Deadline.Token
            );
        }
    }

    /// <summary>Returns the entries of an id. The log is written in order, so the entry of a clearing shows that no earlier entry is still on its way.</summary>
    private static async Task<List<FakeLogRecord>> EntriesAsync(TestWebHost host, int id)
    {
        var clearings = host.Log.Of(Category, 1).Count;
        await host.Cache().GetAsync("z", "any");
        await Instances.RequestClearingAsync(host, "fusion-cache.default");
        await Deadline.UntilAsync(() => host.Log.Of(Category, 1).Count > clearings, () => "it clears");
        return host.Log.Of(Category, id);
    }

    /// <summary>Starts an instance whose changes return when all instances have applied them.</summary>
    private async Task<TestWebHost> StartAsync(Func<ISwimBuilder, IFusionCacheBuilder> add)
    {
        var host = await _instances.StartAsync(swim =>
            add(swim)
                .WithSwimBackplane(Instances.WaitForAll)
                .WithPostSetup(
                    (_, cache) => cache.DefaultEntryOptions.AllowBackgroundBackplaneOperations = false
                )
        );
        var cache = host.Cache();
        await Instances.UntilAsync(
            async () =>
            {
                await cache.SetAsync(
                    "ready",
                    "yes",
                    cache.Quiet().SetSkipDistributedCache(true, true),
                    Deadline.Token
                );
                return await cache.PeekAsync("ready") is not null;
            },
            "it uses its memory"
        );
        return host;
    }
}
