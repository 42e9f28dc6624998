using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Host;
using Swim.TestKit;
using Swim.Web;

namespace Swim.Benchmarks.Presence;

internal sealed record PresenceSetup(string Key, string? Seed, bool HasPresence);

/// <summary>Has an instance track <c>Count</c> users, numbered from <c>From</c>, and asks for the state of the instance.</summary>
internal sealed record PresenceCommand(int From = 0, int Count = 0, bool Collects = false);

/// <param name="Member">The address of its member.</param>
/// <param name="Users">The users who are online.</param>
/// <param name="Leaves">The leaves that it has reported, from all groups.</param>
/// <param name="Resets">How often its reader was too slow, and so may have missed a leave.</param>
/// <param name="HeapBytes">The size of its heap.</param>
internal sealed record PresenceState(string Member, int Users, int Leaves, int Resets, long HeapBytes);

/// <summary>One process of the presence benchmark. Each user is also in one of 1,000 groups, with 16 bytes of data.</summary>
internal sealed class PresenceServer(WebApplication app)
{
    private const string Data = "status=available";

    private readonly List<ISwimPresenceHandle> _handles = [];
    private int _leaves;
    private int _resets = -1;

    private ISwimPresence? Presence => app.Services.GetService<ISwimPresence>();

    public static async Task<int> RunAsync()
    {
        if (CommandLoop.ReadSetup<PresenceSetup>() is not { } setup)
        {
            return 0;
        }

        var builder = WebApplication.CreateSlimBuilder(["--Urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Configuration["Swim:Bind"] = "127.0.0.1:0";
        builder.Configuration["Swim:Keys"] = setup.Key;
        builder.Configuration["Swim:Seeds"] = setup.Seed;
        builder.Configuration["Swim:AcknowledgedChecks"] = "no-key,no-seeds";
        builder.Services.AddSingleton<IUserIdProvider, QueryUsers>().AddSignalR();
        var swim = builder.Services.AddSwim();

        if (setup.HasPresence)
        {
            swim.AddClusterPresence();
        }

        await using var app = builder.Build();
        app.MapHub<RoomHub>("/rooms");
        await app.StartAsync();
        var server = new PresenceServer(app);
        var watching = server.WatchAsync();
        await CommandLoop.RunAsync<PresenceCommand>(app.Urls.First(), server.CarryOutAsync);

        // SignalR too ends its connections as soon as the host begins to stop.
        server._handles.ForEach(handle => handle.Dispose());
        await app.StopAsync();
        await watching;
        return 0;
    }

    /// <summary>Returns the name of a user, which has the 36 characters of a GUID.</summary>
    public static string UserOf(int number) => $"{new Guid(number * 7919, 0, 0, new byte[8])}";

    public static string RoomOf(int number) => $"room-{number % 1000}";

    private async Task WatchAsync()
    {
        await foreach (var change in Presence?.WatchAllAsync() ?? AsyncEnumerable.Empty<SwimPresenceChange>())
        {
            _leaves += change.Kind == SwimPresenceChangeKind.Left ? 1 : 0;
            _resets += change.Kind == SwimPresenceChangeKind.Reset ? 1 : 0;
        }
    }

    private async Task<object> CarryOutAsync(PresenceCommand command)
    {
        var presence = Presence;

        foreach (var number in Enumerable.Range(command.From, command.Count))
        {
            _handles.Add(presence!.Track(UserOf(number)));
            _handles[^1].Join(RoomOf(number), Data);
        }

        return new PresenceState(
            $"{app.Services.GetRequiredService<ISwimCluster>().Identity.EndPoint}",
            presence is null ? 0 : await presence.CountAsync(),
            _leaves,
            Math.Max(0, _resets),
            command.Collects ? ManagedHeap.MeasureLiveBytes() : 0
        );
    }

    internal sealed class RoomHub : Hub
    {
        public void Join(string room) => Context.GetSwimPresence()!.Join(room, Data);
    }

    private sealed class QueryUsers : IUserIdProvider
    {
        public string? GetUserId(HubConnectionContext connection) =>
            connection.GetHttpContext()!.Request.Query["user"];
    }
}
