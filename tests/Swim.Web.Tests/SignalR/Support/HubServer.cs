using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Swim.Web.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>One instance of a web application with two hubs, on a real server.</summary>
public sealed class HubServer : TestWebHost
{
    /// <param name="addBackplane">Adds the backplane, and any further services.</param>
    /// <param name="application">The application's name.</param>
    /// <param name="hasMessagePack">Whether the instance speaks MessagePack beside JSON.</param>
    public HubServer(
        Action<ISignalRServerBuilder> addBackplane,
        string application = "chat",
        bool hasMessagePack = true
    )
        : base(new WebApplicationOptions { ApplicationName = application })
    {
        Builder.Logging.SetMinimumLevel(LogLevel.Warning);
        Builder.Services.AddSingleton<IUserIdProvider, QueryUsers>();
        var signalR = Builder.Services.AddSignalR(options => options.MaximumReceiveMessageSize = null);
        addBackplane(hasMessagePack ? signalR.AddMessagePackProtocol() : signalR);
        Meters = Measure("swim.signalr.");
        App.MapHub<ChatHub>("/chat", options => options.AllowStatefulReconnects = true);
        App.MapHub<OtherHub>("/other");
    }

    public Meters Meters { get; }

    public IHubClients Clients => Services.GetRequiredService<IHubContext<ChatHub>>().Clients;

    public IGroupManager Groups => Services.GetRequiredService<IHubContext<ChatHub>>().Groups;

    public HubLifetimeManager<ChatHub> Manager => Services.GetRequiredService<HubLifetimeManager<ChatHub>>();

    /// <summary>The warnings and errors that the backplane has logged, including those that were still queued.</summary>
    public IReadOnlyList<FakeLogRecord> Warnings
    {
        get
        {
            Backplane.Driver.Member.FlushLogAsync().Wait(Deadline.Token);
            return Log.Of("Swim.Web.SignalR.HubBackplane");
        }
    }

    internal HubBackplane Backplane => Services.GetRequiredService<HubBackplane>();

    /// <summary>The sum of a counter, such as <c>messages.sent</c>, or <c>losses/gap</c> for one reason.</summary>
    public long Count(string name)
    {
        var parts = name.Split('/');
        return (long)Meters.Sum($"swim.signalr.{parts[0]}", parts.ElementAtOrDefault(1));
    }

    /// <summary>Waits until this instance has the routes of so many others, because until then it sends to them in any case.</summary>
    public Task WaitForTablesAsync(int count)
    {
        var peers = Backplane.Driver.Shared.Peers;
        return Deadline.UntilAsync(
            () =>
                peers.AreTablesTrusted
                && peers.All.Length == count
                && peers.All.All(peer => peer.Routes.IsKnown),
            () => $"the tables of {count} peers are known"
        );
    }

    public Task<HubServer> StartAsync() => this.StartedAsync();
}
