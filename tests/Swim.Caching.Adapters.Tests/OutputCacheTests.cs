using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;

namespace Swim.Caching.Adapters.Tests;

/// <summary>The output cache, through HTTP. A page shows the current data, and its tag is its name.</summary>
public sealed class OutputCacheTests : IAsyncDisposable
{
    private readonly Instances _instances = new();
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private volatile string _data = "old";
    private Pause? _render;
    private Action? _onLookup;

    [Fact]
    public async Task An_eviction_reaches_all_instances_and_spares_other_tags()
    {
        TestWebHost[] all = [await StartAsync(), await StartAsync(), await StartAsync()];
        await Task.WhenAll(all.SelectMany(one => new[] { GetAsync(one, "a"), GetAsync(one, "b") }));
        _data = "new";
        Assert.Equal("old", await GetAsync(all[2], "a"));

        await EvictAsync(all[0], "a");

        foreach (var one in all)
        {
            await ShowsAsync(one, "a", "new");
            Assert.Equal("old", await GetAsync(one, "b"));
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task R21_5_An_eviction_that_waits_has_reached_the_other_instance_when_it_returns()
    {
        var writer = await StartAsync(Instances.WaitForAll);
        var reader = await StartAsync(Instances.WaitForAll);
        await Instances.UntilAsync(() => IsStoredAsync(reader, "ready"), "the reader uses its memory");

        for (var round = 0; round < 200; round++)
        {
            await Store(reader).SetAsync("key", [1], ["a"], TimeSpan.FromHours(1), Deadline.Token);
            await Store(writer).EvictByTagAsync("a", Deadline.Token);
            Assert.Null(await Store(reader).GetAsync("key", Deadline.Token));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Long")]
    public async Task R21_1_A_response_whose_tag_was_evicted_during_its_rendering_is_neither_stored_nor_shared(
        bool isRemote
    )
    {
        var reader = await StartAsync(Instances.WaitForAll);
        var writer = isRemote ? await StartAsync(Instances.WaitForAll) : reader;
        await Instances.UntilAsync(() => IsStoredAsync(reader, "ready"), "the reader uses its memory");
        var render = _render = new Pause();
        var early = GetAsync(reader, "a");
        await render.ReachedAsync();

        _data = "new";
        await EvictAsync(writer, "a");
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _onLookup = () => arrived.TrySetResult();
        var late = GetAsync(reader, "a");
        await arrived.Task.Within("the late request waits for the early one");
        render.End();

        Assert.Equal(("old", "new", "new"), (await early, await late, await GetAsync(reader, "a")));
    }

    [Fact]
    public async Task R21_1_A_response_is_not_stored_if_a_tag_that_a_policy_adds_last_was_evicted()
    {
        var instance = await StartAsync();
        var render = _render = new Pause();
        var early = GetAsync(instance, "a");
        await render.ReachedAsync();

        _data = "new";
        await EvictAsync(instance, "last");
        render.End();

        Assert.Equal(("old", "new"), (await early, await GetAsync(instance, "a")));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task R21_2_An_instance_that_is_cut_off_serves_no_response_beyond_MaxStaleTime()
    {
        var bound = TimeSpan.FromSeconds(1);
        var reader = await StartAsync(options => options.MaxStaleTime = bound, _instances.SilentSeed);
        await GetAsync(reader, "a");
        _data = "new";
        var sinceChange = Stopwatch.StartNew();

        await Deadline.UntilAsync(() => sinceChange.Elapsed > bound, () => "the bound passes");
        Assert.Equal("new", await GetAsync(reader, "a"));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_clearing_empties_the_store_which_then_caches_again()
    {
        var other = await StartAsync();
        var reader = await StartAsync();
        await GetAsync(reader, "a");
        _data = "new";

        await Instances.RequestClearingAsync(other, "output-cache.default");
        await ShowsAsync(reader, "a", "new");
        Assert.True(await IsStoredAsync(reader, "key"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_size_limit_holds_whichever_call_comes_first(bool isSwimFirst)
    {
        var instance = await _instances.StartAsync(swim =>
        {
            _ = isSwimFirst ? swim.AddClusterOutputCache(Instances.NeverExpire) : swim;
            swim.Services.AddOutputCache(options => options.SizeLimit = 100);
            _ = isSwimFirst ? swim : swim.AddClusterOutputCache(Instances.NeverExpire);
        });

        Assert.True(await IsStoredAsync(instance, "small", size: 50));
        Assert.False(await IsStoredAsync(instance, "large", size: 101));
    }

    [Fact]
    public async Task An_endpoint_without_a_policy_is_not_cached()
    {
        var instance = await StartAsync();
        await GetAsync(instance, "plain/page");
        _data = "new";
        Assert.Equal("new", await GetAsync(instance, "plain/page"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_store_is_refused_whichever_call_comes_first(bool isSwimFirst)
    {
        var other = new ServiceCollection()
            .AddOptions()
            .AddOutputCache()
            .BuildServiceProvider()
            .GetRequiredService<IOutputCacheStore>();
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            _instances.StartAsync(swim =>
            {
                _ = isSwimFirst ? swim.AddClusterOutputCache() : swim;
                swim.Services.AddSingleton(other);
                _ = isSwimFirst ? swim : swim.AddClusterOutputCache();
            })
        );

        Assert.Contains("Remove either that store", refusal.Message);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_eviction_through_a_wrapped_store_reaches_the_other_instance()
    {
        var (writer, reader) = (await StartWrappedAsync(), await StartWrappedAsync());
        await reader.SetAsync("page", [1], ["tag"], TimeSpan.FromHours(1), Deadline.Token);
        Assert.NotNull(await reader.GetAsync("page", Deadline.Token));

        await writer.EvictByTagAsync("tag", Deadline.Token);
        await Instances.UntilAsync(
            async () => await reader.GetAsync("page", Deadline.Token) is null,
            "the page is evicted"
        );

        async Task<IOutputCacheStore> StartWrappedAsync() =>
            (
                await _instances.StartAsync(swim =>
                    swim.AddClusterOutputCache(Instances.NeverExpire).Services.Wrap<IOutputCacheStore>()
                )
            ).Services.GetRequiredService<IOutputCacheStore>();
    }

    [Fact]
    public void A_second_call_is_refused() =>
        Assert.Contains(
            "once",
            Assert
                .Throws<InvalidOperationException>(() =>
                    new ServiceCollection().AddSwim().AddClusterOutputCache().AddClusterOutputCache()
                )
                .Message
        );

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _instances.DisposeAsync();
    }

    private static IOutputCacheStore Store(TestWebHost instance) =>
        instance.Services.GetRequiredService<IOutputCacheStore>();

    private static async Task<bool> IsStoredAsync(TestWebHost instance, string key, int size = 1)
    {
        await Store(instance).SetAsync(key, new byte[size], null, TimeSpan.FromHours(1), Deadline.Token);
        return await Store(instance).GetAsync(key, Deadline.Token) is not null;
    }

    private Task<TestWebHost> StartAsync(
        Action<ClusterCacheOptions>? configure = null,
        string? seed = null
    ) =>
        _instances.StartAsync(
            swim => swim.AddClusterOutputCache(configure ?? Instances.NeverExpire),
            Map,
            seed
        );

    private void Map(WebApplication app)
    {
        // The cache's middleware returns its task when the request waits for another one.
        app.Use(
            (HttpContext context, RequestDelegate next) =>
            {
                var handling = next(context);
                _onLookup?.Invoke();
                return handling;
            }
        );
        app.UseOutputCache();
        app.MapGet("/plain/page", () => _data);
        app.MapGet("/{page}", () =>
                Interlocked.Exchange(ref _render, null)?.HoldAsync(_data) ?? Task.FromResult(_data)
            )
            .CacheOutput(policy => policy.Expire(TimeSpan.FromHours(1)).AddPolicy<PageTags>());
        app.MapDelete("/{tag}", (string tag, IOutputCacheStore store) => store.EvictByTagAsync(tag, default));
    }

    private Task<string> GetAsync(TestWebHost instance, string page) =>
        _client.GetStringAsync($"{instance.Url}/{page}", Deadline.Token);

    private async Task EvictAsync(TestWebHost instance, string tag) =>
        (await _client.DeleteAsync($"{instance.Url}/{tag}", Deadline.Token)).EnsureSuccessStatusCode();

    private Task ShowsAsync(TestWebHost instance, string page, string data) =>
        Instances.UntilAsync(async () => await GetAsync(instance, page) == data, $"{page} shows {data}");

    private sealed class PageTags : IOutputCachePolicy
    {
        public ValueTask CacheRequestAsync(OutputCacheContext context, CancellationToken cancellation)
        {
            context.Tags.Add($"{context.HttpContext.Request.RouteValues["page"]}");
            return ValueTask.CompletedTask;
        }

        public ValueTask ServeFromCacheAsync(OutputCacheContext context, CancellationToken cancellation) =>
            ValueTask.CompletedTask;

        public ValueTask ServeResponseAsync(OutputCacheContext context, CancellationToken cancellation)
        {
            context.Tags.Add("last");
            return ValueTask.CompletedTask;
        }
    }
}
