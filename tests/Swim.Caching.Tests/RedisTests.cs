using System.Collections.Concurrent;

namespace Swim.Caching.Tests;

/// <summary>R21.6 with a real Redis as the second level.</summary>
[Trait("Tier", "Long")]
public sealed class RedisTests : IAsyncLifetime
{
    private RedisServer? _redis;

    private static ParallelOptions Concurrently =>
        new() { MaxDegreeOfParallelism = 50, CancellationToken = Deadline.Token };

    public async ValueTask InitializeAsync()
    {
        Needs.Redis();
        _redis = await RedisServer.StartAsync();
    }

    public ValueTask DisposeAsync()
    {
        _redis?.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_value_that_is_set_after_a_look_up_without_writes_reaches_Redis()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(first);
        Assert.Null(await first.Cache.LookUpAsync("a1"));

        await first.Cache.ChangeAsync("set");
        await second.AppliesAsync(1);
        Assert.Equal("new", await second.GetAsync("a1", "loaded"));
    }

    [Fact]
    public async Task A_newcomer_takes_from_Redis_what_is_valid_and_nothing_whose_tag_was_removed()
    {
        await using var first = await StartAsync();
        var keys = Enumerable.Range(0, 200).Select(number => $"{(char)('\u0100' + number)}1").ToList();

        foreach (var key in keys)
        {
            await first.Cache.SetAsync(key, "old", tags: [key[..1]], cancellationToken: Deadline.Token);
        }

        await first.Cache.RemoveByTagAsync(keys.Take(100).Select(key => key[..1]), Deadline.Token);
        await using var newcomer = await StartAsync();

        var values = await Task.WhenAll(keys.Select(key => newcomer.GetAsync(key, "new")));
        Assert.Equal([.. Enumerable.Repeat("new", 100), .. Enumerable.Repeat("old", 100)], values);
    }

    [Fact]
    public async Task A_removal_of_5000_keys_drops_nothing_else()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(first);
        var keys = Enumerable.Range(0, 5000).Select(number => $"a{number}").ToList();
        await Task.WhenAll(keys.Append("kept").Select(key => second.GetAsync(key, "old")));

        await first.Cache.RemoveAsync(keys, Deadline.Token);
        await second.AppliesAsync(keys.Count);
        await Parallel.ForEachAsync(keys, Concurrently, async (key, _) =>
            await second.LoadsAsync(key, "new")
        );

        Assert.Equal("old", await second.GetAsync("kept", "new"));
        Assert.Equal(0, second.Sum("swim.cache.clearings"));
    }

    /// <summary>The delays only imitate users, and no result depends on their length.</summary>
    [Theory]
    [InlineData("key")]
    [InlineData("set")]
    [InlineData("tag")]
    public async Task No_key_stays_old_that_is_written_twice_within_60_ms_while_it_is_read(string how)
    {
        await using var writer = await StartAsync();
        await using var reader = await StartAsync(writer);
        var source = new ConcurrentDictionary<string, string>();
        var keys = Enumerable.Range(0, 600).Select(number => $"{(char)('\u0100' + number)}1").ToList();

        await Parallel.ForEachAsync(keys.Index(), Concurrently, async (one, token) =>
        {
            var writing = WriteTwiceAsync(one.Item, TimeSpan.FromMilliseconds(one.Index % 60), token);

            while (!writing.IsCompleted)
            {
                await reader.Cache.GetAsync(one.Item, () => LoadAsync(one.Item, one.Index % 7));
                await Task.Delay(1, token);
            }

            await writing;
        });

        // A look-up writes nothing, so only repairs can take old values out of Redis and the memories.
        await using var apart = await StartAsync();
        var deadline = Deadline.TokenFor(Deadline.Generous);

        foreach (
            var (key, one) in from key in keys
            from one in new[] { apart, reader, writer }
            select (key, one)
        )
        {
            while (await one.Cache.LookUpAsync(key) is "0" or "1")
            {
                Assert.False(deadline.IsCancellationRequested, $"{key} stays old.");
            }
        }

        async Task<string> LoadAsync(string key, int milliseconds)
        {
            var value = source.GetValueOrDefault(key, "0");
            await Task.Delay(milliseconds, CancellationToken.None);
            return value;
        }

        async Task WriteTwiceAsync(string key, TimeSpan pause, CancellationToken token)
        {
            foreach (var value in new[] { "1", "2" })
            {
                await Task.Delay(pause, token);
                source[key] = value;
                await (
                    how switch
                    {
                        "key" => writer.Cache.RemoveAsync(key, token),
                        "set" => writer.Cache.SetAsync(
                            key,
                            value,
                            tags: [key[..1]],
                            cancellationToken: token
                        ),
                        _ => writer.Cache.RemoveByTagAsync(key[..1], token),
                    }
                );
            }
        }
    }

    private Task<Instance> StartAsync(Instance? seed = null) =>
        Instance.StartAsync(seed, new() { Redis = _redis });
}
