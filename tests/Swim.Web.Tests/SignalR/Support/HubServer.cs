using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Swim.Web.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>One instance of a web application with two hubs, on a real server.</summary>
public sealed class HubServer : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, long> _counts = new();
    private readonly MeterListener _listener = new();
    private int _isDisposed;

    /// <param name="addBackplane">Adds the backplane, and any further services.</param>
    /// <param name="application">The application's name.</param>
    /// <param name="hasMessagePack">Whether the instance speaks MessagePack beside JSON.</param>
    public HubServer(
        Action<ISignalRServerBuilder> addBackplane,
        string application = "chat",
        bool hasMessagePack = true
    )
    {
        var builder = WebApplication.CreateEmptyBuilder(new() { ApplicationName = application });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddFakeLogging().SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddRouting().AddSingleton<IUserIdProvider, QueryUsers>();
        var signalR = builder.Services.AddSignalR(options => options.MaximumReceiveMessageSize = null);
        addBackplane(hasMessagePack ? signalR.AddMessagePackProtocol() : signalR);
        App = builder.Build();
        CountMeasurements();
        App.MapHub<ChatHub>("/chat", options => options.AllowStatefulReconnects = true);
        App.MapHub<OtherHub>("/other");
    }

    public WebApplication App { get; }

    public List<Instrument> Instruments { get; } = [];

    public string Url => App.Urls.Single();

    public IHubClients Clients => App.Services.GetRequiredService<IHubContext<ChatHub>>().Clients;

    public IGroupManager Groups => App.Services.GetRequiredService<IHubContext<ChatHub>>().Groups;

    public HubLifetimeManager<ChatHub> Manager =>
        App.Services.GetRequiredService<HubLifetimeManager<ChatHub>>();

    public ISwimCluster Cluster => App.Services.GetRequiredService<ISwimCluster>();

    /// <summary>The entries that the backplane has logged.</summary>
    public IReadOnlyList<FakeLogRecord> Log =>
        [
            .. App
                .Services.GetFakeLogCollector()
                .GetSnapshot()
                .Where(entry => entry.Category == "Swim.Web.SignalR.HubBackplane"),
        ];

    /// <summary>The sum of a counter, such as <c>messages.sent</c>, or <c>losses/gap</c> for one reason.</summary>
    public long Count(string name) => _counts.GetValueOrDefault($"swim.signalr.{name}");

    /// <summary>Waits until this instance has the routes of so many others, because until then it sends to them in any case.</summary>
    public Task WaitForTablesAsync(int count)
    {
        var peers = App.Services.GetRequiredService<HubPeers>();
        return Deadline.UntilAsync(
            () =>
                peers.AreTablesTrusted
                && peers.All.Length == count
                && peers.All.All(peer => peer.Routes.IsKnown),
            () => $"the tables of {count} peers are known"
        );
    }

    public async Task<HubServer> StartAsync()
    {
        await App.StartAsync(Deadline.Token);
        return this;
    }

    public ValueTask DisposeAsync() => EndAsync(stops: true);

    /// <summary>Disposes the application, and by choice stops it first.</summary>
    public async ValueTask EndAsync(bool stops)
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            await (stops ? App.StopAsync(Deadline.Token) : Task.CompletedTask);
            await App.DisposeAsync();
            _listener.Dispose();
        }
    }

    private void CountMeasurements()
    {
        var factory = App.Services.GetRequiredService<IMeterFactory>();
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (
                instrument.Meter.Scope == factory
                && instrument.Name.StartsWith("swim.signalr.", StringComparison.Ordinal)
            )
            {
                Instruments.Add(instrument);
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>(
            (instrument, value, tags, _) =>
            {
                var name = tags is [.., { Key: "swim.signalr.reason" } tag]
                    ? $"{instrument.Name}/{tag.Value}"
                    : instrument.Name;
                _counts.AddOrUpdate(name, value, (_, sum) => sum + value);
            }
        );
        _listener.Start();
    }
}
