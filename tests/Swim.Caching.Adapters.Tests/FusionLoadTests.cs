using ZiggyCreatures.Caching.Fusion;

namespace Swim.Caching.Adapters.Tests;

/// <summary>Without a second level, FusionCache's message about a load stays local, and its message about a change does not.</summary>
[Trait("Tier", "Slow")]
public sealed class FusionLoadTests : IAsyncLifetime
{
    private readonly Instances _instances = new();
    private IFusionCache _writer = null!;
    private IFusionCache _reader = null!;

    public async ValueTask InitializeAsync()
    {
        _writer = await StartAsync();
        _reader = await StartAsync();
        await _reader.HearsAsync(_writer);
        await _reader.GetAsync("a1", "old");

        async Task<IFusionCache> StartAsync() =>
            (
                await _instances.StartAsync(swim =>
                    swim.AddCache()
                        .WithSwimBackplane(Instances.NeverExpire)
                        .WithOptions(options => options.EnableSyncEventHandlersExecution = true)
                )
            ).Cache();
    }

    public ValueTask DisposeAsync() => _instances.DisposeAsync();

    [Fact]
    public async Task R21_1_No_kind_of_load_evicts_the_entry_of_another_instance()
    {
        using var published = new SemaphoreSlim(0);
        _writer.Events.Backplane.MessagePublished += (_, one) =>
            _ = one.Message.CacheKey == "a1" ? published.Release() : 0;

        Func<Task>[] loads =
        [
            () => _writer.GetOrSetAsync("a1", _ => Task.FromResult("async"), token: Deadline.Token).AsTask(),
            () => Task.FromResult(_writer.GetOrSet("a1", _ => "sync", token: Deadline.Token)),
            () => _writer.GetOrSetAsync("a1", "value", token: Deadline.Token).AsTask(),
            RefreshEagerlyAsync,
        ];

        foreach (var load in loads)
        {
            await _writer.RemoveAsync("a1", _writer.Quiet(), Deadline.Token);
            await load();
            await published.WaitAsync(Deadline.Token);
            await _reader.HearsAsync(_writer);
            Assert.Equal("old", await _reader.PeekAsync("a1"));
        }

        async Task RefreshEagerlyAsync()
        {
            await _writer.SetAsync("a1", "due", _writer.Quiet().SetEagerRefresh(1e-7f), Deadline.Token);
            await Instances.UntilAsync(
                async () =>
                    await _writer.GetOrSetAsync("a1", _ => Task.FromResult("eager"), token: Deadline.Token)
                    == "eager",
                "the value is refreshed"
            );
        }
    }

    [Fact]
    public async Task R21_1_A_forced_refresh_evicts_the_entry_of_another_instance()
    {
        var forced = _writer.CreateEntryOptions(options => options.SkipMemoryCacheRead = true);
        await _writer.GetOrSetAsync("a1", "new", forced, token: Deadline.Token);

        await _reader.LoadsAsync("a1", "new");
    }

    [Fact]
    public async Task R21_1_A_Set_during_a_load_is_a_change_even_if_its_message_follows_that_load()
    {
        var pause = new Pause();
        var load = _writer.GetOrSetAsync("a1", _ => pause.HoldAsync("old"), token: Deadline.Token).AsTask();
        await pause.ReachedAsync();
        var stores = 0;

        // This runs within the Set, after it has stored its value and before it publishes.
        _writer.Events.Memory.Set += (_, one) =>
        {
            if (one.Key == "a1" && Interlocked.Increment(ref stores) == 1)
            {
                pause.End();
                load.Wait(Deadline.Token);
            }
        };
        await _writer.SetAsync("a1", "new", token: Deadline.Token);

        await _reader.LoadsAsync("a1", "new");
        await _writer.LoadsAsync("a1", "new");
    }
}
