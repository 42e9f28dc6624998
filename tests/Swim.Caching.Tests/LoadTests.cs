using System.Runtime.CompilerServices;
using Microsoft.Extensions.Time.Testing;

namespace Swim.Caching.Tests;

/// <summary>R21.1: a loaded value is kept unless it was removed during its load, and no caller gets a value that was removed before it asked.</summary>
public sealed class LoadTests
{
    [Fact]
    public async Task Slow_loads_beside_unrelated_removals_are_cached()
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        var source = new TaskCompletionSource<string>();
        var keys = Enumerable.Range(0, 20).Select(number => $"a{number}").ToList();
        var loads = keys.ConvertAll(key => second.Cache.GetAsync(key, () => source.Task));

        var unrelated = Enumerable.Range(0, 1000).Select(number => $"b{number}").ToList();
        await first.Cache.RemoveAsync(unrelated, Deadline.Token);
        await first.Cache.RemoveByTagAsync(unrelated, Deadline.Token);
        await second.Cache.RemoveAsync(unrelated, Deadline.Token);
        await second.AppliesAsync(2000);
        source.SetResult("loaded");
        await Task.WhenAll(loads).Within("the loads end");

        Assert.DoesNotContain("again", await Task.WhenAll(keys.Select(key => second.GetAsync(key, "again"))));
    }

    [Theory]
    [InlineData("key", true)]
    [InlineData("key", false)]
    [InlineData("set", true)]
    [InlineData("a", true)]
    [InlineData("a", false)]
    [InlineData("*", false)]
    public async Task A_value_that_is_removed_while_it_is_loaded_is_kept_in_no_level(string how, bool isHere)
    {
        var shared = new SharedLevel();
        await using var reader = await Instance.StartAsync(null, new() { Shared = shared });
        await using var other = isHere ? null : await Instance.StartAsync(reader, new() { Shared = shared });
        var source = new TaskCompletionSource<string>();
        var load = reader.Cache.GetAsync("a1", () => source.Task);

        await (other ?? reader).Cache.ChangeAsync(how);
        await reader.AppliesAsync(isHere ? 0 : 1);
        await Task.Run(() => source.SetResult("old"), Deadline.Token);

        Assert.Equal("old", await load.Within("the load ends"));
        Assert.Equal(how == "set" ? 1 : 0, shared.Written.Count(key => key == "a1"));
        Assert.Equal("new", await reader.GetAsync("a1", "new"));
    }

    [Theory]
    [InlineData("key")]
    [InlineData("a")]
    [InlineData("*")]
    public async Task A_caller_that_joins_an_outdated_load_gets_the_new_value(string how)
    {
        await using var first = await Instance.StartAsync();
        await using var second = await Instance.StartAsync(first);
        var source = new TaskCompletionSource<string>();
        var early = second.Cache.GetAsync("a1", () => source.Task);

        await first.Cache.ChangeAsync(how);
        await second.AppliesAsync(1);
        var late = second.GetAsync("a1", "new");
        source.SetResult("old");

        Assert.Equal("old", await early.Within("the first load ends"));
        Assert.Equal("new", await late);
    }

    [Fact]
    public async Task A_caller_that_joins_an_outdated_load_gets_the_new_value_after_the_removal_is_forgotten()
    {
        await using var only = new Instance();
        var source = new TaskCompletionSource<string>();
        _ = only.Cache.GetAsync("a1", () => source.Task);
        await only.Cache.ChangeAsync("key");

        for (var number = 0; number < 140_000; number++)
        {
            only.Backplane.Removals.Note(Removal.OfKey($"b{number}"));
        }

        var late = only.GetAsync("a1", "new");
        source.SetResult("old");
        Assert.Equal("new", await late);
    }

    [Fact]
    public async Task Callers_of_a_key_that_was_removed_earlier_share_one_load()
    {
        await using var only = await Instance.StartAsync();
        await only.Cache.ChangeAsync("key");
        var source = new TaskCompletionSource<string>();
        Task<string>[] callers =
        [
            only.Cache.GetAsync("a1", () => source.Task),
            only.GetAsync("a1", "second"),
        ];

        source.SetResult("first");
        Assert.Equal(["first", "first"], await Task.WhenAll(callers).Within("the load ends"));
    }

    [Fact]
    public async Task A_load_that_reads_another_key_caches_both()
    {
        await using var only = await Instance.StartAsync();
        await only.Cache.GetAsync("a1", () => only.GetAsync("b1", "loaded")).Within("the loads end");

        Assert.Equal("loaded", await only.GetAsync("a1", "again"));
        Assert.Equal("loaded", await only.GetAsync("b1", "again"));
    }

    [Fact]
    public async Task A_load_keeps_the_tags_that_it_began_with()
    {
        await using var only = await Instance.StartAsync();
        var source = new TaskCompletionSource<string>();
        List<string> tags = ["a"];
        var load = only.Cache.GetOrCreateAsync(
            "a1",
            async _ => await source.Task,
            null,
            tags,
            CancellationToken.None
        );

        tags.Clear();
        await only.Cache.ChangeAsync("a");
        source.SetResult("old");
        await load.AsTask().Within("the load ends");
        Assert.Equal("new", await only.GetAsync("a1", "new"));
    }

    [Fact]
    public async Task A_value_that_is_set_stays_in_the_memory_of_its_instance()
    {
        await using var only = await Instance.StartAsync();
        await only.Cache.ChangeAsync("set");
        Assert.Equal("new", await only.GetAsync("a1", "loaded"));
    }

    /// <summary>R21.2: the member has not started, so nothing is confirmed.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_read_clears_a_memory_that_has_expired(bool isHybrid)
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var setup = new Setup
        {
            MaxStaleTime = TimeSpan.FromSeconds(10),
            Before = swim => swim.Services.AddSingleton<TimeProvider>(clock),
        };
        await using var only = new Instance(null, setup);
        await ReadAsync("old");

        clock.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal("old", await ReadAsync("new"));
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("new", await ReadAsync("new"));

        async Task<string?> ReadAsync(string value) =>
            isHybrid ? await only.GetAsync("a1", value) : only.Memory.GetOrCreate("a1", _ => value);
    }

    /// <summary>R21.2: the member has not started, so nothing is confirmed. A price is the second at which it was loaded.</summary>
    [Fact]
    public async Task A_value_that_a_factory_takes_from_another_entry_expires_with_that_one()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var setup = new Setup
        {
            MaxStaleTime = TimeSpan.FromSeconds(10),
            Before = swim => swim.Services.AddSingleton<TimeProvider>(clock),
        };
        await using var only = new Instance(null, setup);

        for (var second = 0; second < 40; second++)
        {
            for (var key = 0; key < 20; key++)
            {
                Assert.InRange(second - await PriceAsync(key, second), 0, 10);
                Assert.InRange(second - await PageAsync(key, second), 0, 10);
            }

            clock.Advance(TimeSpan.FromSeconds(1));
        }

        ValueTask<int> PriceAsync(int key, int second) =>
            only.Cache.GetOrCreateAsync(
                $"price:{key}",
                _ => ValueTask.FromResult(second),
                cancellationToken: Deadline.Token
            );

        ValueTask<int> PageAsync(int key, int second) =>
            only.Cache.GetOrCreateAsync(
                $"page:{key}",
                _ => PriceAsync(key, second),
                cancellationToken: Deadline.Token
            );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_thread_does_not_keep_the_state_of_its_last_read(bool isCancelled)
    {
        await using var only = await Instance.StartAsync();
        await only.GetAsync("a1", "cached");

        var state = Read();
        GC.Collect();

        Assert.False(state.IsAlive);

        [MethodImpl(MethodImplOptions.NoInlining)]
        WeakReference Read()
        {
            var own = new object();
            var failure = Record.Exception(() =>
                only
                    .Cache.GetOrCreateAsync(
                        "a1",
                        own,
                        static (_, _) => ValueTask.FromResult("loaded"),
                        cancellationToken: new(isCancelled)
                    )
                    .AsTask()
                    .GetAwaiter()
                    .GetResult()
            );
            Assert.Equal(isCancelled, failure is OperationCanceledException);
            return new WeakReference(own);
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_hit_does_not_allocate()
    {
        await using var only = await Instance.StartAsync();
        var cache = only.Cache;
        var memory = only.Memory;
        await only.GetAsync("a1", "cached");
        memory.Set("a1", "cached");

        // Generic code of .NET allocates until the runtime has optimized it.
        await Deadline.UntilAsync(
            () => BytesOfHits() == 0,
            () => $"1,000 hits allocate nothing, and not {BytesOfHits()} bytes"
        );

        long BytesOfHits()
        {
            var hits = 0;
            var before = GC.GetAllocatedBytesForCurrentThread();

            for (var read = 0; read < 1000; read++)
            {
                var result = cache.GetOrCreateAsync(
                    "a1",
                    0,
                    static (_, _) => ValueTask.FromResult("loaded"),
                    cancellationToken: CancellationToken.None
                );
                hits +=
                    result is { IsCompleted: true, Result: "cached" } && memory.TryGetValue("a1", out _)
                        ? 1
                        : 0;
            }

            var bytes = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.Equal(1000, hits);
            return bytes;
        }
    }
}
