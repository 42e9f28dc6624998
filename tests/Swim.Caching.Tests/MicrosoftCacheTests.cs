using Microsoft.Extensions.Options;

namespace Swim.Caching.Tests;

/// <summary>
/// What Swim.Caching relies on, and Microsoft does not document. These tests have Microsoft's cache alone, so a failure names the behaviour that
/// a new version has changed.
/// </summary>
public sealed class MicrosoftCacheTests : IDisposable
{
    private static readonly AsyncLocal<string?> Flow = new();

    private readonly SharedLevel _shared = new();
    private readonly NotingMemory _memory = new();
    private readonly ServiceCollection _services = [];
    private readonly ServiceProvider _provider;

    public MicrosoftCacheTests()
    {
        _services
            .AddSingleton<IMemoryCache>(_memory)
            .AddSingleton<IDistributedCache>(_shared)
            .AddHybridCache();
        _services.AddKeyedHybridCache("keyed");
        _provider = _services.BuildServiceProvider();
    }

    private HybridCache Cache => _provider.GetRequiredService<HybridCache>();

    public void Dispose() => _provider.Dispose();

    [Fact]
    public void Its_registrations_come_from_its_own_assembly()
    {
        var plain = Registration(null);
        var own = typeof(HybridCacheOptions).Assembly;

        Assert.Equal(
            own,
            (plain.ImplementationType ?? plain.ImplementationFactory?.Target?.GetType())?.Assembly
        );
        Assert.Equal(own, Registration("keyed").KeyedImplementationFactory?.Target?.GetType().Assembly);
    }

    [Fact]
    public async Task It_takes_both_levels_from_the_provider_that_it_is_given_when_it_is_created()
    {
        var otherLevel = new SharedLevel();
        using var otherMemory = new NotingMemory();
        var given = new Given(_provider, otherMemory, otherLevel);
        var plain = Registration(null);
        object[] caches =
        [
            plain.ImplementationFactory?.Invoke(given)
                ?? ActivatorUtilities.CreateInstance(given, plain.ImplementationType!),
            Registration("keyed").KeyedImplementationFactory!(given, "keyed"),
        ];
        Assert.Equal(2, given.Asked.Count(type => type == typeof(IDistributedCache)));

        await Task.WhenAll(
            caches.Select((cache, index) => ((HybridCache)cache).GetAsync($"a{index}", "loaded"))
        );
        Assert.Equal(["a0", "a1"], otherLevel.Written);
        Assert.Equal(2, otherMemory.Stored.Count);
    }

    [Fact]
    public async Task The_key_in_both_levels_is_the_string_of_the_caller()
    {
        await Cache.GetAsync("a1", "loaded");
        Assert.Equal("a1", Assert.Single(_memory.Stored).Key);
        Assert.Equal(["a1"], _shared.Written);

        _memory.Remove("a1");
        await _shared.RemoveAsync("a1", Deadline.Token);
        Assert.Equal("again", await Cache.GetAsync("a1", "again"));
    }

    [Fact]
    public async Task It_reads_the_wildcard_first_and_the_tags_of_a_read_before_its_key_under_one_prefix()
    {
        await Cache.GetAsync("a1", "loaded");
        Assert.Equal([SharedLevel.TagPrefix + "*", SharedLevel.TagPrefix + "a", "a1"], _shared.Read);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("*")]
    public async Task It_has_taken_the_time_of_a_tag_when_the_continuations_of_that_read_have_run(string tag)
    {
        var writer = _provider.GetRequiredKeyedService<HybridCache>("keyed");
        await writer.GetAsync("a1", "old");
        await writer.ChangeAsync(tag);
        _memory.Remove("a1");
        var tagAnswer = new TaskCompletionSource();
        var keyAnswer = new TaskCompletionSource();
        _shared.Reading = key => key == "a1" ? keyAnswer.Task : tagAnswer.Task;

        var reading = Cache.GetAsync("a1", "new");
        await Task.Run(
            () => Array.ForEach([tagAnswer, keyAnswer], answer => answer.SetResult()),
            Deadline.Token
        );
        Assert.Equal("new", await reading);
    }

    [Fact]
    public async Task RemoveByTagAsync_writes_within_the_async_flow_of_its_caller_and_takes_effect_at_once()
    {
        await Cache.GetAsync("a1", "old");
        var flows = NoteFlowsOfWrites();

        Flow.Value = "caller";
        Assert.True(Cache.ChangeAsync("a").AsTask().IsCompletedSuccessfully);
        Assert.Equal(["caller"], flows);
        Assert.Equal("new", await Cache.GetAsync("a1", "new"));
    }

    [Fact]
    public async Task SetAsync_writes_both_levels_within_the_async_flow_of_its_caller_before_it_completes()
    {
        var release = new TaskCompletionSource();
        var flows = NoteFlowsOfWrites(release.Task);

        Flow.Value = "caller";
        var setting = Cache.ChangeAsync("set").AsTask();
        Assert.False(setting.IsCompleted);
        release.SetResult();
        await setting.Within("it is set");
        Assert.Equal(["caller"], flows);
        Assert.Equal("caller", Assert.Single(_memory.Stored).Flow);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_stores_a_loaded_value_in_the_async_flow_in_which_it_called_the_factory(
        bool canBeCancelled
    )
    {
        var flows = NoteFlowsOfWrites();
        var token = canBeCancelled ? Deadline.Token : CancellationToken.None;

        await Cache.GetOrCreateAsync("a1", Load, cancellationToken: token);
        await _shared.GetsAsync("a1");
        Assert.Equal(["factory"], flows);
        Assert.Equal("factory", Assert.Single(_memory.Stored).Flow);

        static ValueTask<string> Load(CancellationToken token)
        {
            Flow.Value = "factory";
            return new ValueTask<string>(Task.Run(() => "loaded", token));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_stores_a_value_of_the_second_level_in_the_async_flow_in_which_it_read_it(
        bool hasBuffers
    )
    {
        SharedLevel level = hasBuffers ? new MarkingBufferedLevel() : new MarkingLevel();
        var cache = (HybridCache)
            Registration("keyed").KeyedImplementationFactory!(new Given(_provider, _memory, level), "keyed");
        await cache.ChangeAsync("set");
        _memory.Remove("a1");

        Assert.Equal("new", await cache.GetAsync("a1", "loaded"));
        Assert.Equal([null, "read a1"], _memory.Stored.Select(stored => stored.Flow));
    }

    [Fact]
    public async Task A_caller_that_asks_again_after_a_load_does_not_join_that_load()
    {
        _shared.HoldWrites("a1", new TaskCompletionSource().Task);
        await Cache.GetAsync("a1", "first");

        _memory.Remove("a1");
        Assert.Equal("second", await Cache.GetAsync("a1", "second"));
    }

    [Fact]
    public async Task It_writes_other_bytes_for_each_write_of_the_same_value()
    {
        var written = new HashSet<string>();

        for (var write = 0; write < 2; write++)
        {
            await Cache.ChangeAsync("set");
            written.Add(Convert.ToHexString((await _shared.GetAsync("a1", Deadline.Token))!));
        }

        Assert.Equal(2, written.Count);
    }

    private ServiceDescriptor Registration(object? key) =>
        _services.Single(service =>
            service.ServiceType == typeof(HybridCache) && Equals(service.ServiceKey, key)
        );

    private List<string?> NoteFlowsOfWrites(Task? release = null)
    {
        var flows = new List<string?>();
        _shared.Writing = _ =>
        {
            flows.Add(Flow.Value);
            return release ?? Task.CompletedTask;
        };
        return flows;
    }

    private sealed class Given(IServiceProvider rest, IMemoryCache memory, IDistributedCache shared)
        : IServiceProvider
    {
        public List<Type> Asked { get; } = [];

        public object? GetService(Type serviceType)
        {
            Asked.Add(serviceType);
            return serviceType == typeof(IServiceProvider) ? this
                : serviceType == typeof(IMemoryCache) ? memory
                : serviceType == typeof(IDistributedCache) ? shared
                : rest.GetService(serviceType);
        }
    }

    private sealed class NotingMemory : IMemoryCache
    {
        private readonly MemoryCache _inner = new(Options.Create(new MemoryCacheOptions()));

        public List<(object Key, string? Flow)> Stored { get; } = [];

        public ICacheEntry CreateEntry(object key)
        {
            Stored.Add((key, Flow.Value));
            return _inner.CreateEntry(key);
        }

        public bool TryGetValue(object key, out object? value) => _inner.TryGetValue(key, out value);

        public void Remove(object key) => _inner.Remove(key);

        public void Dispose() => _inner.Dispose();
    }

    /// <summary>A second level that writes the key of each read to <c>Flow</c>. The caller sees that value, because the method is not async.</summary>
    private sealed class MarkingLevel : SharedLevel, IDistributedCache
    {
        public new Task<byte[]?> GetAsync(string key, CancellationToken token)
        {
            Flow.Value = $"read {key}";
            return base.GetAsync(key, token);
        }
    }

    private sealed class MarkingBufferedLevel : BufferedLevel, IBufferDistributedCache
    {
        public new ValueTask<bool> TryGetAsync(
            string key,
            System.Buffers.IBufferWriter<byte> destination,
            CancellationToken token
        )
        {
            Flow.Value = $"read {key}";
            return base.TryGetAsync(key, destination, token);
        }
    }
}
