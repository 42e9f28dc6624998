namespace Swim.Caching.Tests;

/// <summary>An application may wrap a cache after Swim's call. Any other wrapping that loses removals is reported.</summary>
public sealed class WrappedCacheTests
{
    [Theory]
    [InlineData(ServiceLifetime.Singleton)]
    [InlineData(ServiceLifetime.Transient)]
    [Trait("Tier", "Slow")]
    public async Task A_removal_through_a_wrapper_reaches_the_other_instance(ServiceLifetime lifetime)
    {
        var setup = new Setup
        {
            After = swim =>
                swim.Services.Wrap<HybridCache>(inner => new TenantCache(inner), lifetime)
                    .Wrap<IMemoryCache>(),
        };
        await using var first = await Instance.StartAsync(null, setup);
        await using var second = await Instance.StartAsync(first, setup);
        await second.GetAsync("a1", "old");
        second.Memory.Set("a1", "old");
        Assert.Equal("old", await Assert.IsType<TenantCache>(second.Cache).GetAsync("a1", "new"));

        await first.Cache.RemoveAsync("a1", Deadline.Token);
        first.Memory.Remove("a1");

        await second.LoadsAsync("a1", "new");
        await Deadline.UntilAsync(() => second.Memory.Get("a1") is null, () => "the key is removed");
        Assert.Empty(second.Warnings);
    }

    [Fact]
    public async Task A_wrapper_that_needs_a_request_does_not_fail_the_start()
    {
        var setup = new Setup
        {
            After = swim =>
                swim.Services.AddScoped<HybridCache>(_ => throw new InvalidOperationException("No tenant.")),
        };
        await using var only = await Instance.StartAsync(null, setup);

        Assert.Empty(only.Warnings);
    }

    [Fact]
    public void The_error_for_a_cache_that_was_wrapped_first_names_the_order()
    {
        var swim = new ServiceCollection().AddSwim();
        swim.Services.AddHybridCache().Services.Wrap<HybridCache>(inner => new TenantCache(inner));

        var error = Assert.Throws<InvalidOperationException>(() => swim.AddClusterCache());
        Assert.Contains("call AddClusterCache first", error.Message);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_keyed_cache_that_is_wrapped_without_Swim_inside_fails_the_start(bool isFirst)
    {
        await using var only = new Instance(null, isFirst ? new() { Before = Wrap } : new() { After = Wrap });

        Assert.Contains("key early wraps a cache of AddKeyedHybridCache", await only.FailsToStartAsync());

        static void Wrap(ISwimBuilder swim) =>
            swim
                .Services.AddKeyedHybridCache("early")
                .Services.Wrap<HybridCache>(inner => new TenantCache(inner), key: "early");
    }

    [Fact]
    public async Task A_keyed_cache_that_may_be_a_wrapper_and_a_wrapped_second_level_in_memory_cause_warnings()
    {
        var setup = new Setup
        {
            Before = swim =>
                swim.Services.AddKeyedHybridCache("right")
                    .Services.AddKeyedSingleton<HybridCache>("own", (_, _) => new TenantCache(null!))
                    .Wrap<IDistributedCache>(),
            After = swim => swim.Services.Wrap<HybridCache>(inner => new TenantCache(inner), key: "right"),
        };
        await using var only = await Instance.StartAsync(null, setup);

        await only.WarnsAsync("call AddClusterCache before you wrap");
        await only.WarnsAsync("seems to wrap the cache of AddDistributedMemoryCache");
    }

    [Fact]
    public void A_shared_store_that_replaces_the_one_in_memory_does_not_seem_local()
    {
        var services = new ServiceCollection()
            .AddDistributedMemoryCache()
            .AddSingleton<IDistributedCache>(new SharedLevel());
        OptionsWatch<MemoryDistributedCacheOptions>.AddTo(services);
        using var provider = services.BuildServiceProvider();

        Assert.False(
            OptionsWatch<MemoryDistributedCacheOptions>.SeemsWrappedBy(
                provider.GetRequiredService<IDistributedCache>(),
                provider
            )
        );
    }

    private sealed class TenantCache(HybridCache inner) : HybridCache
    {
        public override ValueTask<T> GetOrCreateAsync<TState, T>(
            string key,
            TState state,
            Func<TState, CancellationToken, ValueTask<T>> factory,
            HybridCacheEntryOptions? options = null,
            IEnumerable<string>? tags = null,
            CancellationToken cancellationToken = default
        ) => inner.GetOrCreateAsync($"tenant/{key}", state, factory, options, tags, cancellationToken);

        public override ValueTask SetAsync<T>(
            string key,
            T value,
            HybridCacheEntryOptions? options = null,
            IEnumerable<string>? tags = null,
            CancellationToken cancellationToken = default
        ) => inner.SetAsync($"tenant/{key}", value, options, tags, cancellationToken);

        public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default) =>
            inner.RemoveAsync($"tenant/{key}", cancellationToken);

        public override ValueTask RemoveByTagAsync(
            string tag,
            CancellationToken cancellationToken = default
        ) => inner.RemoveByTagAsync(tag, cancellationToken);
    }
}
