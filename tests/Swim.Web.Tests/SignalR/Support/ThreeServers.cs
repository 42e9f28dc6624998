namespace Swim.Web.Tests.SignalR;

/// <summary>Three instances of one application, which the tests of a class share.</summary>
public abstract class ThreeServers : HubFarm
{
    public IReadOnlyList<HubServer> Servers { get; protected set; } = [];
}

public sealed class ThreeServersOnSwim : ThreeServers, IAsyncLifetime
{
    public async ValueTask InitializeAsync()
    {
        var first = await StartAsync();
        Servers = [first, await StartAsync(first), await StartAsync(first)];
    }
}

public sealed class ThreeServersOnRedis : ThreeServers, IAsyncLifetime
{
    public async ValueTask InitializeAsync()
    {
        if (RedisServer.IsInstalled)
        {
            var redis = await StartRedisAsync();
            Servers = [await StartOnAsync(redis), await StartOnAsync(redis), await StartOnAsync(redis)];
        }

        Task<HubServer> StartOnAsync(RedisServer redis) =>
            Own(new HubServer(signalR => signalR.AddStackExchangeRedis(redis.Address))).StartAsync();
    }
}
