using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;
using Swim.Benchmarks.Messages;
using Swim.Host;
using Swim.TestKit;

namespace Swim.Benchmarks.SignalR;

/// <summary>A hub whose clients join groups.</summary>
internal sealed class NewsHub : Hub
{
    public Task Join(string[] groups) =>
        Task.WhenAll(groups.Select(group => Groups.AddToGroupAsync(Context.ConnectionId, group)));
}

/// <summary>
/// A web application with one hub. Member 0 sends through its hub context, and every other member has a real client on a WebSocket.
/// The two systems differ only in the call that adds the backplane.
/// </summary>
internal sealed class HubCarrier : ICarrier
{
    public const string All = "all";
    public const string Group = "group";

    private const string Method = "News";
    private const int OtherGroups = 1000;

    // Limits the sends that are not acknowledged yet. A sender that awaited each send would measure only the round trip to Redis.
    private const int SendsInFlight = 256;

    // Neither backplane slows a sender down for a client, so the sender stays within this many bytes of the slowest.
    private const int WindowBytes = 2 << 20;

    private readonly WebApplication _app;
    private readonly RedisServer? _redis;
    private readonly ProgressBoard _board;
    private readonly Queue<Task> _sends = [];
    private HubConnection? _client;
    private IClientProxy? _target;
    private byte[] _payload = [];
    private long _sent;
    private long _readByAll;

    private HubCarrier(Setup setup, WebApplication app, RedisServer? redis, int port)
    {
        _app = app;
        _redis = redis;
        _board = new ProgressBoard(port, setup);
        Address = $"{port}";
    }

    /// <summary>The port of Redis, or that of member 0.</summary>
    public string Address { get; }

    public static async Task<ICarrier> StartAsync(Setup setup, Receiver receiver)
    {
        var redis =
            setup.Index == 0 && setup.Variant == Variant.Redis ? await RedisServer.StartAsync() : null;

        try
        {
            var port = setup.FirstAddress is { } first
                ? int.Parse(first, CultureInfo.InvariantCulture)
                : redis?.Port;
            var app = Build(setup, port);
            await app.StartAsync();
            port ??= app.Services.GetRequiredService<ISwimCluster>().LocalEndPoint.Port;
            var carrier = new HubCarrier(setup, app, redis, port.Value);

            if (setup.Index > 0)
            {
                await carrier.ConnectAsync(setup.Index, receiver);
            }

            return carrier;
        }
        catch
        {
            redis?.Dispose();
            throw;
        }
    }

    // Returns at once, because each client has joined its groups before its member answers for the first time.
    public Task WaitUntilReadyAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Begin(Load load)
    {
        var clients = _app.Services.GetRequiredService<IHubContext<NewsHub>>().Clients;
        _target = load.Work == All ? clients.All : clients.Group(Group);
        _payload = new byte[load.Bytes];
    }

    public ValueTask PublishAsync(long number, int bytes)
    {
        WaitForRoom(Math.Max(2, WindowBytes / bytes));
        _sent++;
        _sends.Enqueue(_target!.SendAsync(Method, Payload.Fill(_payload, number)));
        return _sends.Count < SendsInFlight ? default : new ValueTask(_sends.Dequeue());
    }

    public Task<ReadOnlyMemory<byte>> CallAsync(int member, byte[] payload) =>
        throw new NotSupportedException("The works of this benchmark make no calls.");

    public async ValueTask DisposeAsync()
    {
        using var redis = _redis;

        if (_client is not null)
        {
            await _client.DisposeAsync();
        }

        try
        {
            await _app.DisposeAsync();
        }
        catch (RedisException)
        {
            // All members end together, so member 0 may have stopped Redis before this one has unsubscribed.
        }

        _board.Dispose();
    }

    private static WebApplication Build(Setup setup, int? port)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var signalR = builder.Services.AddRouting().AddSignalR();

        if (setup.Variant == Variant.Redis)
        {
            signalR.AddStackExchangeRedis($"127.0.0.1:{port}");
        }
        else
        {
            builder.Services.AddSwim(Configure);
            signalR.AddSwim();
        }

        var app = builder.Build();
        app.MapHub<NewsHub>("/news");
        return app;

        void Configure(SwimOptions options)
        {
            options.Bind = "127.0.0.1:0";
            options.AcknowledgedChecks.Add("no-key");
            options.AcknowledgedChecks.Add("no-seeds");

            if (port is not null)
            {
                options.Seeds.Add($"127.0.0.1:{port}");
            }

            if (setup.Key is not null)
            {
                options.Keys.Add(setup.Key);
            }
        }
    }

    private async Task ConnectAsync(int member, Receiver receiver)
    {
        var received = 0L;
        _client = new HubConnectionBuilder()
            .WithUrl($"{_app.Urls.Single()}/news", HttpTransportType.WebSockets)
            .Build();
        _client.On<byte[]>(Method, payload =>
        {
            receiver.Take(payload);
            _board.Write(member, ++received);
        });
        await _client.StartAsync();
        string[] groups = [Group, .. Enumerable.Range(0, OtherGroups).Select(i => $"{member}/{i}")];
        await _client.InvokeAsync(nameof(NewsHub.Join), groups);
    }

    /// <summary>
    /// Waits until the slowest client is within the window. The wait ends after <see cref="Receiver.Patience"/>, because a client that has lost
    /// messages never catches up.
    /// </summary>
    private void WaitForRoom(int window)
    {
        if (_sent - _readByAll < window)
        {
            return;
        }

        var deadline = Environment.TickCount64 + Receiver.Patience.TotalMilliseconds;

        while (_sent - (_readByAll = _board.Slowest) >= window)
        {
            if (Environment.TickCount64 > deadline)
            {
                throw new BenchmarkException("A client has stopped receiving.");
            }

            Thread.Sleep(1);
        }
    }
}
