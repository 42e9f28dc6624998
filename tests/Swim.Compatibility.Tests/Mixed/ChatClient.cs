using Microsoft.AspNetCore.SignalR.Client;

namespace Swim.Compatibility.Tests.Mixed;

/// <summary>A user's connection to the hub of one shop. It answers a question of the hub with the name of that shop.</summary>
internal sealed class ChatClient : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _heard = [];
    private readonly HubConnection _hub;

    private ChatClient(Shop shop, Login login)
    {
        _hub = new HubConnectionBuilder()
            .WithUrl(new Uri(shop.Url, "/chat"), options => options.Headers["Cookie"] = login.Cookie)
            .Build();
        _hub.On<string>("said", _heard.Enqueue);
        _hub.On("who", () => shop.Name);
    }

    public string Id => _hub.ConnectionId!;

    public static async Task<ChatClient> ConnectAsync(Shop shop, Login login)
    {
        var client = new ChatClient(shop, login);
        await client._hub.StartAsync(Deadline.Token);

        // A client counts as connected slightly before the hub knows it, so it waits for the answer to a first call.
        await client.InvokeAsync("Join", client.Id, "connected");
        return client;
    }

    /// <summary>Calls a method of the hub, and returns its result if it has one.</summary>
    public Task<string?> InvokeAsync(string method, params string[] arguments) =>
        _hub.InvokeCoreAsync<string?>(method, [.. arguments], Deadline.Token).Within($"{method} returns");

    /// <summary>Waits until it has heard so many texts, and returns all that it has heard.</summary>
    public async Task<string[]> HearAsync(int count)
    {
        await Deadline.UntilAsync(
            () => _heard.Count >= count,
            () => $"the client hears {count} texts, and not only [{string.Join(", ", _heard)}]"
        );
        return [.. _heard];
    }

    public ValueTask DisposeAsync() => _hub.DisposeAsync();
}
