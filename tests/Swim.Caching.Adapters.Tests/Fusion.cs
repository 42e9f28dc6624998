using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Serialization.SystemTextJson;

namespace Swim.Caching.Adapters.Tests;

/// <summary>What the tests of FusionCache do with a cache.</summary>
internal static class Fusion
{
    /// <summary>Options with which a value is stored without telling the other instances.</summary>
    public static FusionCacheEntryOptions Quiet(this IFusionCache cache) =>
        cache.CreateEntryOptions(options => options.SkipBackplaneNotifications = true);

    /// <summary>Adds a cache whose entries last for an hour.</summary>
    public static IFusionCacheBuilder AddCache(
        this ISwimBuilder swim,
        SharedLevel? shared = null,
        string name = FusionCacheOptions.DefaultCacheName
    )
    {
        var builder = swim
            .Services.AddFusionCache(name)
            .WithDefaultEntryOptions(options => options.Duration = TimeSpan.FromHours(1));
        return shared is null
            ? builder
            : builder.WithDistributedCache(shared, new FusionCacheSystemTextJsonSerializer());
    }

    public static IFusionCache Cache(
        this TestWebHost instance,
        string name = FusionCacheOptions.DefaultCacheName
    ) => instance.Services.GetRequiredService<IFusionCacheProvider>().GetCache(name);

    /// <summary>Returns the cached value, or else caches and returns <paramref name="value"/>. The tag is the first letter of the key.</summary>
    public static async Task<string> GetAsync(this IFusionCache cache, string key, string value) =>
        await cache.GetOrSetAsync(
            key,
            _ => Task.FromResult(value),
            cache.Quiet(),
            [key[..1]],
            Deadline.Token
        );

    public static async Task<string?> PeekAsync(this IFusionCache cache, string key) =>
        await cache.GetOrDefaultAsync<string>(key, token: Deadline.Token);

    public static Task LoadsAsync(this IFusionCache cache, string key, string value) =>
        Instances.UntilAsync(async () => await cache.GetAsync(key, value) == value, $"{key} is {value}");

    /// <summary>Waits until the reader gets the messages of the writer.</summary>
    public static async Task HearsAsync(this IFusionCache reader, IFusionCache writer)
    {
        var key = $"ping {Guid.NewGuid()}";
        var heard = false;
        reader.Events.Backplane.MessageReceived += (_, received) =>
            heard |= received.Message.CacheKey!.EndsWith(key, StringComparison.Ordinal);
        await Instances.UntilAsync(
            async () =>
            {
                await writer.RemoveAsync(key, token: Deadline.Token);
                return Volatile.Read(ref heard);
            },
            "the reader hears the writer"
        );
    }
}
