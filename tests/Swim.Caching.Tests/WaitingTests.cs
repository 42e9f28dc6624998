using System.Diagnostics;

namespace Swim.Caching.Tests;

/// <summary>R21.5 and R21.6: with <c>WaitForAllInstances</c>, no read that begins after a change has completed returns the old value.</summary>
public sealed class WaitingTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Slow")]
    public Task No_old_value_is_read_in_300_rounds(bool hasSecondLevel)
    {
        var shared = new SharedLevel
        {
            Reading = YieldAsync,
            Writing = YieldAsync,
            Removing = YieldAsync,
        };
        return PlayAsync(300, new Setup { Shared = hasSecondLevel ? shared : null });

        static Task YieldAsync(string key) => Task.Run(() => { });
    }

    [Fact]
    [Trait("Tier", "Long")]
    public Task No_old_value_is_read_in_10000_rounds() => PlayAsync(10_000, new Setup());

    [Fact]
    [Trait("Tier", "Long")]
    public async Task No_old_value_is_read_in_10000_rounds_with_Redis()
    {
        Needs.Redis();
        using var redis = await RedisServer.StartAsync();
        await PlayAsync(10_000, new Setup { Redis = redis });
    }

    [Theory]
    [InlineData("key", true)]
    [InlineData("key", false)]
    [InlineData("a", false)]
    [Trait("Tier", "Slow")]
    public async Task A_removal_waits_for_repairs_and_then_removes_the_copies(string how, bool isOwnWrite)
    {
        var shared = new SharedLevel();
        var setup = new Setup { Shared = shared, WaitsForAll = true };
        await using var remover = await Instance.StartAsync(null, setup);
        await using var other = await Instance.StartAsync(remover, setup);
        var write = new TaskCompletionSource();
        shared.HoldWrites("a1", write.Task);
        await (isOwnWrite ? remover : other).GetAsync("a1", "old");

        var removing = remover.Cache.ChangeAsync(how).AsTask();
        await other.AppliesAsync(1);

        // No event shows that the removal keeps waiting. A slow machine can only hide a fault here, and cannot fail the test.
        await Assert.ThrowsAsync<TimeoutException>(() =>
            removing.WaitAsync(TimeSpan.FromMilliseconds(200), Deadline.Token)
        );

        write.SetResult();
        await removing.Within("the removal ends");
        Assert.False(shared.Has("a1"));
        Assert.True(other.Sum("swim.cache.removals.applied") >= 2, "The copies are removed.");
    }

    [Fact]
    public async Task An_instance_uses_neither_its_memory_nor_an_earlier_load_before_it_has_caught_up()
    {
        await using var only = new Instance(null, new() { WaitsForAll = true });
        await only.GetAsync("a1", "first");
        Assert.Equal("second", await only.GetAsync("a1", "second"));

        var source = new TaskCompletionSource<string>();
        _ = only.Cache.GetAsync("a2", () => source.Task);
        var late = only.GetAsync("a2", "new");
        source.SetResult("old");
        Assert.Equal("new", await late);
    }

    /// <summary>Ten prices change side by side, each for a tenth of the rounds, while three instances keep reading them.</summary>
    private static async Task PlayAsync(int rounds, Setup setup)
    {
        setup = setup with { WaitsForAll = true };
        await using var first = await Instance.StartAsync(null, setup);
        await using var second = await Instance.StartAsync(first, setup);
        await using var third = await Instance.StartAsync(first, setup);
        await Instance.KnowEachOtherAsync(second, third);
        HybridCache[] caches = [first.Cache, second.Cache, third.Cache];
        var prices = Enumerable.Range(0, 10).Select(number => new Price($"price{number}")).ToList();

        var token = Deadline.TokenFor(TimeSpan.FromMinutes(8));
        var watch = Stopwatch.StartNew();
        var changes = Task.WhenAll(
            prices.Select(price =>
                Task.Run(() => price.ChangeAsync(caches, rounds / prices.Count, token), token)
            )
        );
        var readers = Array.ConvertAll(caches, cache =>
            Task.Run(() => KeepReadingAsync(cache, prices, changes, token), token)
        );
        await changes;

        var reads = await Task.WhenAll(readers).Within("the readers end");
        Assert.Empty(first.Warnings.Concat(second.Warnings).Concat(third.Warnings));
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{rounds / watch.Elapsed.TotalSeconds:F0} rounds a second, beside {reads.Sum()} reads"
        );
    }

    private static async Task<long> KeepReadingAsync(
        HybridCache cache,
        List<Price> prices,
        Task changes,
        CancellationToken token
    )
    {
        var passes = 0L;

        while (!changes.IsCompleted)
        {
            // Microsoft's cache loads in another way if the caller can cancel.
            var cancel = ++passes % 2 == 0 ? CancellationToken.None : token;
            await Task.WhenAll(prices.Select(price => price.ReadAsync(cache, cancel)));

            // Readers that never rest would take all cores from the other tests.
            await Task.Delay(1, token);
        }

        return passes * prices.Count;
    }

    /// <summary>A value whose key is also its tag.</summary>
    private sealed class Price(string key)
    {
        private volatile int _source;

        // The last version whose change has completed.
        private volatile int _completed;

        /// <summary>In each round one instance changes the value, by key, by setting it or by tag, and another one reads it.</summary>
        public async Task ChangeAsync(HybridCache[] caches, int rounds, CancellationToken token)
        {
            for (var round = 1; round <= rounds; round++)
            {
                var writer = caches[round % 3];
                _source = round;
                var change = (round / 6 % 3) switch
                {
                    0 => writer.RemoveAsync(key, token),
                    1 => writer.SetAsync(key, round, tags: [key], cancellationToken: token),
                    _ => writer.RemoveByTagAsync(key, token),
                };
                await change;
                _completed = round;
                await ReadAsync(caches[(round + 1 + (round % 2)) % 3], token);
            }
        }

        public async Task ReadAsync(HybridCache cache, CancellationToken token)
        {
            var completed = _completed;
            var version = await cache.GetOrCreateAsync(key, LoadAsync, null, [key], token);
            Assert.True(
                version >= completed,
                $"Version {version} was read after the change to {completed} had completed."
            );
        }

        private async ValueTask<int> LoadAsync(CancellationToken token)
        {
            var version = _source;
            await Task.Yield();
            return version;
        }
    }
}
