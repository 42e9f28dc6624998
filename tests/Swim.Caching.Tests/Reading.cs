namespace Swim.Caching.Tests;

/// <summary>Reads of a cache. The tag of each entry is the first letter of its key.</summary>
internal static class Reading
{
    /// <summary>Returns the cached value, or else caches and returns <paramref name="value"/>.</summary>
    public static Task<string> GetAsync(this HybridCache cache, string key, string value) =>
        cache.GetAsync(key, () => Task.FromResult(value)).Within($"{key} is read");

    /// <summary>Returns the cached value, or else loads it. The call passes no token, so on return the cache has done all that needs no waiting.</summary>
    public static Task<string> GetAsync(this HybridCache cache, string key, Func<Task<string>> load) =>
        cache
            .GetOrCreateAsync(
                key,
                async _ => await load(),
                tags: [key[..1]],
                cancellationToken: CancellationToken.None
            )
            .AsTask();

    /// <summary>Does the same by the overload whose factory gets the context of its entry.</summary>
    public static Task<string> GetWithContextAsync(
        this HybridCache cache,
        string key,
        Func<HybridCacheEntryContext, Task<string>> load
    ) =>
        cache
            .GetOrCreateAsync(
                key,
                async (context, _) => await load(context),
                tags: [key[..1]],
                cancellationToken: CancellationToken.None
            )
            .AsTask();

    /// <summary>Returns the cached value or null, and caches nothing. HybridCache has no method for that, so users set these flags.</summary>
    public static Task<string?> LookUpAsync(this HybridCache cache, string key)
    {
        var flags =
            HybridCacheEntryFlags.DisableLocalCacheWrite | HybridCacheEntryFlags.DisableDistributedCacheWrite;
        return cache
            .GetOrCreateAsync(
                key,
                _ => ValueTask.FromResult<string?>(null),
                new() { Flags = flags },
                [key[..1]],
                Deadline.Token
            )
            .AsTask();
    }

    /// <summary>Waits until the cache has dropped any other value.</summary>
    public static async Task LoadsAsync(this HybridCache cache, string key, string value)
    {
        using var glance = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        var deadline = Deadline.TokenFor(Deadline.Generous);

        while (await cache.GetAsync(key, value) is var present && present != value)
        {
            Assert.False(deadline.IsCancellationRequested, $"{key} is still {present}, and not {value}.");
            await glance.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    /// <summary>Removes the entry <c>a1</c> by its key, by setting it to <c>new</c>, or by a tag.</summary>
    public static ValueTask ChangeAsync(this HybridCache cache, string how) =>
        how switch
        {
            "key" => cache.RemoveAsync("a1", Deadline.Token),
            "set" => cache.SetAsync("a1", "new", tags: ["a"], cancellationToken: Deadline.Token),
            _ => cache.RemoveByTagAsync(how, Deadline.Token),
        };
}
