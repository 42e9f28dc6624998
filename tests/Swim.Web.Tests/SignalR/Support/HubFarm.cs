using Microsoft.AspNetCore.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>The servers and clients of a test, which it disposes in reverse order.</summary>
public class HubFarm : IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _owned = [];
    private RedisServer? _redis;

    /// <summary>Adds a member on a free port of the loopback address, and Swim's backplane.</summary>
    public static Action<ISignalRServerBuilder> OnSwim(
        string? seed,
        Action<SwimSignalROptions>? configure = null
    ) =>
        signalR =>
        {
            signalR.Services.AddSwim(options => Isolate(options, seed));
            signalR.AddSwim(options => configure?.Invoke(options));
        };

    public static void Isolate(SwimOptions options, string? seed)
    {
        TestHost.OnLoopback(options);
        options.DrainTime = TimeSpan.Zero;

        if (seed is not null)
        {
            options.Seeds.Add(seed);
        }
    }

    public static string SeedOf(HubServer server) => server.Cluster.LocalEndPoint.ToString();

    public T Own<T>(T owned)
        where T : IAsyncDisposable
    {
        lock (_owned)
        {
            _owned.Push(owned);
        }

        return owned;
    }

    /// <summary>Starts the farm's Redis. It outlives the servers, because Microsoft's backplane unsubscribes when it is disposed, and throws if that fails.</summary>
    public async Task<RedisServer> StartRedisAsync() => _redis ??= await RedisServer.StartAsync();

    /// <summary>Starts an instance with Swim's backplane. It does not wait for the join, because an application need not either.</summary>
    public Task<HubServer> StartAsync(
        HubServer? seed = null,
        Action<SwimSignalROptions>? configure = null,
        string application = "chat",
        bool hasMessagePack = true
    ) =>
        Own(new HubServer(OnSwim(seed is null ? null : SeedOf(seed), configure), application, hasMessagePack))
            .StartAsync();

    public async Task<HubClient> ConnectAsync(
        HubServer server,
        string protocol = HubClient.Json,
        string user = "",
        string hub = "chat"
    ) => Own(await HubClient.ConnectAsync(server.Url, protocol, user, hub));

    public virtual async ValueTask DisposeAsync()
    {
        while (_owned.TryPop(out var owned))
        {
            await owned.DisposeAsync();
        }

        _redis?.Dispose();
        GC.SuppressFinalize(this);
    }
}
