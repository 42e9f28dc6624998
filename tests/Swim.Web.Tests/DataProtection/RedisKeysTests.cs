using Microsoft.AspNetCore.DataProtection;
using StackExchange.Redis;

namespace Swim.Web.Tests.DataProtection;

/// <summary>The steps of <c>docs/moving-from-redis.md</c> for logins, with Microsoft's repository on a real Redis.</summary>
[Trait("Tier", "Long")]
public sealed class RedisKeysTests : IAsyncDisposable
{
    private readonly Folder _folder = new();
    private readonly List<LoginSite> _running = [];
    private readonly Dictionary<string, string> _logins = [];
    private RedisServer? _server;
    private ConnectionMultiplexer? _redis;

    public async ValueTask DisposeAsync()
    {
        foreach (var site in _running)
        {
            await site.DisposeAsync();
        }

        _redis?.Dispose();
        _server?.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Rolling_deployments_from_Redis_to_Swim_and_back_keep_all_logins()
    {
        Needs.Redis();
        _server = await RedisServer.StartAsync();
        _redis = await ConnectionMultiplexer.ConnectAsync(_server.Address);

        // Without a name of its own, the application is called like its content root, which ends with a separator.
        var root = Directory.CreateDirectory(_folder["app"]).FullName + Path.DirectorySeparatorChar;
        var onRedis = new SiteSetup
        {
            ContentRoot = root,
            UsesSwim = false,
            Protection = builder => builder.PersistKeysToStackExchangeRedis(_redis, "keys"),
        };
        var onSwim = new SiteSetup
        {
            ContentRoot = root,
            Protection = builder => builder.SetApplicationName(root),
        };
        var onBoth = onSwim with { Protection = onSwim.Protection + onRedis.Protection };

        await RollAsync(onRedis);
        await RollAsync(onBoth);
        await RollAsync(onSwim);

        // Redis is gone by now, and the ring has made its next key.
        await _redis.GetDatabase().KeyDeleteAsync("keys");
        _running[0].CreateKey();
        await RollAsync(onSwim);

        await RollAsync(onBoth);
        await RollAsync(onRedis);

        Assert.Equal(2, await _redis.GetDatabase().ListLengthAsync("keys"));
    }

    /// <summary>Replaces two instances one at a time. After each start, all instances must accept all logins so far.</summary>
    private async Task RollAsync(SiteSetup setup)
    {
        for (var i = 0; i < 2; i++)
        {
            var seed = _running.FindLast(site => site.Services.GetService<ISwimCluster>() is not null);
            _running.Add(await LoginSite.StartAsync(setup with { Seed = seed }));

            foreach (var site in _running)
            {
                var user = $"user{_logins.Count}";
                _logins.Add(user, await site.LogInAsync(user));
            }

            foreach (var (site, login) in _running.SelectMany(site => _logins.Select(login => (site, login))))
            {
                Assert.Equal(login.Key, await site.UserOfAsync(login.Value));
            }

            Assert.Empty(setup.UsesSwim ? _running[^1].Problems.Concat(_running[^1].Findings) : []);

            if (_running.Count > 2)
            {
                await _running[0].DisposeAsync();
                _running.RemoveAt(0);
            }
        }
    }
}
