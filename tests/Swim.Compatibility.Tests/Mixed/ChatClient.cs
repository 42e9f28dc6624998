using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Http.Connections.Client;
using Microsoft.AspNetCore.SignalR.Client;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>A user's connection to the hub of one shop. It answers a question of the hub with the name of that shop.</summary>
internal sealed class ChatClient : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _heard = [];
    private readonly HubConnection _hub;

    private ChatClient(Shop shop, Login login, Shop? through)
    {
        _hub = new HubConnectionBuilder().WithUrl(new Uri(shop.Url, "/chat"), Configure).Build();
        _hub.On<string>("said", _heard.Enqueue);
        _hub.On("who", () => shop.Name);

        void Configure(HttpConnectionOptions options)
        {
            options.Headers["Cookie"] = login.Cookie;

            if (through is not null)
            {
                // A WebSocket does not pass the handler.
                options.Transports = HttpTransportType.LongPolling;
                options.HttpMessageHandlerFactory = inner => new PortRewriter(through.Url.Port, inner);
            }
        }
    }

    public string Id => _hub.ConnectionId!;

    /// <param name="shop">The instance at which the client negotiates.</param>
    /// <param name="login">Its user.</param>
    /// <param name="through">The instance that gets all further requests; null for the same one.</param>
    public static async Task<ChatClient> ConnectAsync(Shop shop, Login login, Shop? through = null)
    {
        var client = new ChatClient(shop, login, through);
        await client._hub.StartAsync(Deadline.Token);

        // A client counts as connected slightly before the hub knows the client, so this method waits for the answer to a first call.
        await client.InvokeAsync("Join", client.Id, "connected");
        return client;
    }

    /// <summary>Calls a method of the hub, and returns its result if it has one.</summary>
    public Task<string?> InvokeAsync(string method, params string[] arguments) =>
        _hub.InvokeCoreAsync<string?>(method, [.. arguments], Deadline.Token).Within($"{method} returns");

    /// <summary>Waits until the client has received <paramref name="count"/> texts, and returns all received texts.</summary>
    public async Task<string[]> HearAsync(int count)
    {
        await Deadline.UntilAsync(
            () => _heard.Count >= count,
            () => $"the client hears {count} texts, and not only [{string.Join(", ", _heard)}]"
        );
        return [.. _heard];
    }

    public ValueTask DisposeAsync() => _hub.DisposeAsync();

    private sealed class PortRewriter(int port, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            if (request.RequestUri!.AbsolutePath != "/chat/negotiate")
            {
                request.RequestUri = new UriBuilder(request.RequestUri) { Port = port }.Uri;
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}
