using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace Swim.Caching.Adapters.Tests;

/// <summary>FusionCache behaves the same with Swim's backplane and with its own on a real Redis. The two differ in one line.</summary>
[Trait("Tier", "Long")]
public sealed class BackplaneParityTests : IAsyncDisposable
{
    private readonly Instances _instances = new();
    private RedisServer? _redis;

    public static TheoryData<string> Backplanes => ["swim", "redis"];

    public static MatrixTheoryData<string, bool> BackplanesAndFlag => new(["swim", "redis"], [false, true]);

    public static MatrixTheoryData<string, bool, bool> BackplanesAndFlags =>
        new(["swim", "redis"], [false, true], [false, true]);

    [Theory]
    [MemberData(nameof(BackplanesAndFlags))]
    public async Task Each_change_reaches_the_entries_that_it_names_and_no_others(
        string backplane,
        bool hasSecondLevel,
        bool isSync
    )
    {
        var (writer, reader) = await PairAsync(backplane, hasSecondLevel ? new SharedLevel() : null);
        var token = Deadline.Token;
        (Action Sync, Func<ValueTask> Async, string Keys)[] changes =
        [
            (() => writer.Remove("a1", token: token), () => writer.RemoveAsync("a1", token: token), "a1"),
            (() => writer.Expire("a2", token: token), () => writer.ExpireAsync("a2", token: token), "a2"),
            (() => writer.Set("b1", "2", token: token), () => writer.SetAsync("b1", "2", token: token), "b1"),
            (
                () => writer.RemoveByTag("a", token: token),
                () => writer.RemoveByTagAsync("a", token: token),
                "a1 a2"
            ),
            (() => writer.Clear(true, token: token), () => writer.ClearAsync(true, token: token), "a1 a2 b1"),
            (
                () => writer.Clear(false, token: token),
                () => writer.ClearAsync(false, token: token),
                "a1 a2 b1"
            ),
        ];
        var expected = new Dictionary<string, string>
        {
            ["a1"] = "old",
            ["a2"] = "old",
            ["b1"] = "old",
        };
        await Task.WhenAll(expected.Keys.Select(key => reader.GetAsync(key, "old")));

        foreach (var (round, change) in changes.Index())
        {
            await (isSync ? Task.Run(change.Sync, token) : change.Async().AsTask());

            foreach (var key in change.Keys.Split(' '))
            {
                expected[key] = $"{round}";
                await reader.LoadsAsync(key, $"{round}");
            }

            foreach (var (key, value) in expected)
            {
                Assert.Equal(value, await reader.GetAsync(key, value == $"{round}" ? value : "lost"));
            }
        }
    }

    [Theory]
    [MemberData(nameof(Backplanes))]
    public async Task A_value_that_was_set_or_loaded_elsewhere_comes_from_the_second_level(string backplane)
    {
        var (writer, reader) = await PairAsync(backplane, new SharedLevel());
        await reader.GetAsync("a1", "old");

        await writer.SetAsync("a1", "set", token: Deadline.Token);
        await Instances.UntilAsync(
            async () => await reader.GetAsync("a1", "lost") == "set",
            "the value that was set arrives"
        );

        var fresh = writer.CreateEntryOptions(options =>
            options.SkipMemoryCacheRead = options.SkipDistributedCacheRead = true
        );
        await writer.GetOrSetAsync("a1", _ => Task.FromResult("loaded"), fresh, Deadline.Token);
        await Instances.UntilAsync(
            async () => await reader.GetAsync("a1", "lost") == "loaded",
            "the value that was loaded arrives"
        );
    }

    [Theory]
    [MemberData(nameof(BackplanesAndFlag))]
    public async Task Fail_safe_has_an_expired_value_and_no_removed_one(string backplane, bool isRemoved)
    {
        var (writer, reader) = await PairAsync(backplane);
        var failSafe = reader.Quiet().SetFailSafe(true);
        var options = writer.CreateEntryOptions().SetFailSafe(true);
        await reader.SetAsync("a1", "old", failSafe, Deadline.Token);

        await (
            isRemoved
                ? writer.RemoveAsync("a1", options, Deadline.Token)
                : writer.ExpireAsync("a1", options, Deadline.Token)
        );
        await Instances.UntilAsync(
            async () => await reader.PeekAsync("a1") is null,
            "the value is no longer fresh"
        );

        var value = await reader.GetOrSetAsync<string>(
            "a1",
            (_, _) => throw new IOException(),
            "none",
            failSafe,
            token: Deadline.Token
        );
        Assert.Equal(isRemoved ? "none" : "old", value);
    }

    [Theory]
    [MemberData(nameof(Backplanes))]
    public async Task A_message_arrives_with_its_action_source_and_timestamp(string backplane)
    {
        var (writer, reader) = await PairAsync(backplane);
        var sent = new TaskCompletionSource<BackplaneMessage>();
        var received = new TaskCompletionSource<BackplaneMessage>();
        writer.Events.Backplane.MessagePublished += (_, one) =>
            _ = one.Message.CacheKey == "ä1" && sent.TrySetResult(one.Message);
        reader.Events.Backplane.MessageReceived += (_, one) =>
            _ = one.Message.CacheKey == "ä1" && received.TrySetResult(one.Message);

        await writer.SetAsync("ä1", 1, token: Deadline.Token);
        Assert.Equivalent(await sent.Task.Within("it is sent"), await received.Task.Within("it is received"));
    }

    [Theory]
    [MemberData(nameof(Backplanes))]
    public async Task Caches_of_other_names_or_channel_prefixes_stay_apart(string backplane)
    {
        var longName = new string('ü', 100);
        var writer = await StartAsync(backplane, swim =>
            [swim.AddCache(), swim.AddCache(name: "b"), swim.AddCache(name: longName)]
        );
        var reader = await StartAsync(backplane, swim =>
            [swim.AddCache(), swim.AddCache(name: "b"), swim.AddCache(name: longName)]
        );
        var staging = await StartAsync(backplane, swim =>
            [swim.AddCache(name: longName).WithOptions(options => options.BackplaneChannelPrefix = "staging")]
        );
        await reader.Cache(longName).HearsAsync(writer.Cache(longName));
        IFusionCache[] others = [reader.Cache(), reader.Cache("b"), staging.Cache(longName)];
        await Task.WhenAll(
            others.Append(reader.Cache(longName)).Select(cache => cache.GetAsync("a1", "old"))
        );

        await writer.Cache(longName).RemoveAsync("a1", token: Deadline.Token);
        await reader.Cache(longName).LoadsAsync("a1", "new");
        await reader.Cache("b").HearsAsync(writer.Cache("b"));

        Assert.Equal(
            ["old", "old", "old"],
            await Task.WhenAll(others.Select(cache => cache.GetAsync("a1", "new")))
        );
    }

    [Theory]
    [MemberData(nameof(Backplanes))]
    public async Task Callers_of_one_key_share_one_factory(string backplane)
    {
        var cache = (await StartAsync(backplane, swim => [swim.AddCache()])).Cache();
        var pause = new Pause();
        var first = cache.GetOrSetAsync("a1", _ => pause.HoldAsync("first"), token: Deadline.Token).AsTask();
        await pause.ReachedAsync();

        var impatient = cache.Quiet();
        impatient.SkipMemoryCacheWrite = true;
        impatient.MemoryLockTimeout = TimeSpan.FromMilliseconds(1);
        Assert.Equal(
            "own",
            await cache.GetOrSetAsync("a1", _ => Task.FromResult("own"), impatient, Deadline.Token)
        );

        var second = cache.GetAsync("a1", "second");
        var third = Task.Run(() => cache.GetOrSet("a1", _ => "third", token: Deadline.Token));
        pause.End();

        Assert.Equal(
            ["first", "first", "first"],
            await Task.WhenAll(first, second, third).Within("the callers return")
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _instances.DisposeAsync();
        _redis?.Dispose();
    }

    private async Task<(IFusionCache Writer, IFusionCache Reader)> PairAsync(
        string backplane,
        SharedLevel? shared = null
    )
    {
        var writer = (await StartAsync(backplane, swim => [swim.AddCache(shared)])).Cache();
        var reader = (await StartAsync(backplane, swim => [swim.AddCache(shared)])).Cache();
        await reader.HearsAsync(writer);
        return (writer, reader);
    }

    private async Task<TestWebHost> StartAsync(
        string backplane,
        Func<ISwimBuilder, IFusionCacheBuilder[]> add
    )
    {
        if (backplane == "redis")
        {
            Needs.Redis();
            _redis ??= await RedisServer.StartAsync();
        }

        return await _instances.StartAsync(swim =>
        {
            foreach (var cache in add(swim))
            {
                _ = _redis is null
                    ? cache.WithSwimBackplane(Instances.NeverExpire)
                    : cache.WithStackExchangeRedisBackplane(options =>
                        options.Configuration = _redis.Address
                    );
            }
        });
    }
}
