namespace Swim.Web.Tests.SignalR;

public enum Backplanes
{
    Redis,
    Both,
    Swim,
}

/// <summary>Three instances in the middle of a change of the backplane. The third has both.</summary>
public abstract class MixedServers(Backplanes first, Backplanes second) : ThreeServers, IAsyncLifetime
{
    public static bool HasSwim(HubServer server) => server.Services.GetService<ISwimCluster>() is not null;

    public static HubServer Create(Backplanes backplanes, RedisServer redis, HubServer? seed) =>
        new(signalR =>
        {
            if (backplanes != Backplanes.Swim)
            {
                signalR.AddStackExchangeRedis(redis.Address);
            }

            if (backplanes != Backplanes.Redis)
            {
                OnSwim(seed is null ? null : SeedOf(seed))(signalR);
            }

            if (backplanes == Backplanes.Both)
            {
                signalR.KeepBackplaneBesideSwim();
            }
        });

    public async ValueTask InitializeAsync()
    {
        if (RedisServer.IsInstalled)
        {
            var redis = await StartRedisAsync();

            foreach (var backplanes in new[] { first, second, Backplanes.Both })
            {
                Servers =
                [
                    .. Servers,
                    await Own(Create(backplanes, redis, Servers.FirstOrDefault(HasSwim))).StartAsync(),
                ];
            }
        }
    }
}
