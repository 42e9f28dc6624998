using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.SignalR;
using Swim.Web.Tests.SignalR;

namespace Swim.Web.Tests.Presence;

/// <summary>One instance of a web application with presence, a hub and Blazor Server, on a real server.</summary>
internal sealed class PresenceSite : TestWebHost
{
    /// <summary>No test lasts this long, so a leave that a test sees has not waited for it.</summary>
    public static readonly TimeSpan LongDelay = TimeSpan.FromMinutes(10);

    public PresenceSite(PresenceSite? seed = null, Action<SwimPresenceOptions>? configure = null)
    {
        Builder.Services.AddSingleton<IUserIdProvider, QueryUsers>();
        Builder.Services.AddSignalR();
        Builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        Builder.Services.AddRazorComponents().AddInteractiveServerComponents();
        Builder.Services.AddScoped<CircuitHandler, Editor>();
        AddMember(seed?.Cluster)
            .AddClusterPresence(options => options.LeaveDelay = TimeSpan.Zero)
            .AddClusterPresence(configure);
        Meters = Measure("swim.presence.");
        App.MapHub<RoomHub>("/chat");
        App.MapBlazorHub();
    }

    public Meters Meters { get; }

    public ISwimPresence Presence => Services.GetRequiredService<ISwimPresence>();

    /// <summary>Waits until this instance shows a user as expected, or not at all if the connections are null.</summary>
    public Task ShowsAsync(string user, int? connections, string? group = null, string? data = null)
    {
        var expected = connections is { } count ? new SwimPresentUser(user, count, data) : null;
        SwimPresentUser? shown = null;
        return Deadline.PollAsync(
            async () => (shown = await Presence.FindAsync(user, group, Deadline.Token)) == expected,
            () => $"the instance shows '{expected}' in '{group}', and not '{shown}'"
        );
    }

    internal sealed class RoomHub : Hub
    {
        public override Task OnConnectedAsync() =>
            Context.UserIdentifier == "banned" ? throw new HubException("It is banned.") : Task.CompletedTask;

        public string GetId() => Context.ConnectionId;

        public void Join(string group) => Context.GetSwimPresence()?.Join(group, "seated");
    }

    /// <summary>A circuit handler that uses presence as a component would, because a test without a browser cannot render a component.</summary>
    private sealed class Editor(SwimCircuitPresence presence) : CircuitHandler
    {
        public override Task OnCircuitOpenedAsync(Circuit circuit, CancellationToken cancellationToken)
        {
            presence.SetData("writing");
            presence.Join("document", "page 1");
            presence.Join("lobby");
            presence.Leave("lobby");
            return Task.CompletedTask;
        }
    }
}
