using ZiggyCreatures.Caching.Fusion;

namespace Swim.Caching.Adapters.Tests;

/// <summary>The steps of <c>docs/moving-from-redis.md</c> for FusionCache, with its own backplane on a real Redis.</summary>
[Trait("Tier", "Long")]
public sealed class BackplaneChangeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_instances_of_two_successive_deployments_see_the_removals_of_each_other(
        bool hasSecondLevel
    )
    {
        Needs.Redis();
        using var redis = await RedisServer.StartAsync();
        await using var instances = new Instances();
        var shared = hasSecondLevel ? new SharedLevel() : null;
        var before = await StartAsync(hasSwim: false, readsMemory: true);
        var first = await StartAsync(hasSwim: false, readsMemory: false);
        var second = await StartAsync(hasSwim: true, readsMemory: false);
        var third = await StartAsync(hasSwim: true, readsMemory: true);
        await before.HearsAsync(first);
        await third.HearsAsync(second);

        (IFusionCache Writer, IFusionCache Reader, string Tag)[] pairs =
        [
            (before, first, "a"),
            (first, before, "b"),
            (first, second, "c"),
            (second, first, "d"),
            (second, third, "e"),
            (third, second, "f"),
        ];

        foreach (var (writer, reader, tag) in pairs)
        {
            var key = $"{tag}1";
            await reader.GetAsync(key, "old");
            await reader.GetAsync(key, "old");
            await writer.RemoveAsync(key, token: Deadline.Token);
            await reader.LoadsAsync(key, "removed");
            await writer.RemoveByTagAsync(tag, token: Deadline.Token);
            await reader.LoadsAsync(key, "removed by its tag");
        }

        async Task<IFusionCache> StartAsync(bool hasSwim, bool readsMemory)
        {
            var instance = await instances.StartAsync(swim =>
            {
                var cache = swim.AddCache(shared)
                    .WithDefaultEntryOptions(entry => entry.SkipMemoryCacheRead = !readsMemory)
                    .WithOptions(options =>
                        options.TagsDefaultEntryOptions.SkipMemoryCacheRead = !readsMemory
                    );
                _ = hasSwim
                    ? cache.WithSwimBackplane(Instances.NeverExpire)
                    : cache.WithStackExchangeRedisBackplane(options => options.Configuration = redis.Address);
            });
            return instance.Cache();
        }
    }
}
