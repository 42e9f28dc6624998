using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR;

namespace Swim.Web.Tests.SignalR;

/// <summary>A client that does not read holds up no other. The slow client is a bare WebSocket, because SignalR's client always reads.</summary>
[Trait("Tier", "Slow")]
public sealed class SlowClientTests : HubFarm
{
    // Together the messages exceed what the sockets and pipes of a connection can hold.
    private const int Count = 150;

    private static readonly string Padding = new('x', 100_000);

    [Fact]
    public async Task A_client_that_pauses_holds_up_no_other_and_then_gets_everything_in_order()
    {
        var sender = await StartAsync();
        var server = await StartAsync(sender);
        using var slow = await ConnectSlowAsync(server);

        await SendToAllAsync(sender, await ConnectAsync(server));

        for (var i = 0; i < Count; i++)
        {
            Assert.Equal(
                $"{i}{Padding}",
                (await ReadAsync(slow, type: 1)).GetProperty("arguments")[0].GetString()
            );
        }
    }

    [Fact]
    public async Task A_client_that_falls_too_far_behind_is_disconnected_and_reported()
    {
        var server = await StartAsync(configure: options => options.MaxClientBacklogBytes = 1 << 20);
        using var slow = await ConnectSlowAsync(server);

        await SendToAllAsync(server, await ConnectAsync(server));

        Assert.Equal(204, Assert.Single(server.Warnings).Id.Id);
        Assert.True(server.Count("losses/slow_client") > 0);
        await Assert.ThrowsAsync<WebSocketException>(() => ReadAsync(slow, type: 0));
    }

    private static async Task SendToAllAsync(HubServer sender, HubClient healthy)
    {
        for (var i = 0; i < Count; i++)
        {
            await sender.Clients.All.SendAsync("Text", $"{i}{Padding}", Deadline.Token).Within("the send");
            await healthy.ExpectAsync($"{i}{Padding}");
        }
    }

    private static async Task<SlowSocket> ConnectSlowAsync(HubServer server)
    {
        var slow = new SlowSocket();
        await slow.Socket.ConnectAsync(new Uri($"ws{server.Url["http".Length..]}/chat"), Deadline.Token);
        const string Opening =
            "{\"protocol\":\"json\",\"version\":1}\u001e{\"type\":1,\"invocationId\":\"1\",\"target\":\"GetId\",\"arguments\":[]}\u001e";
        await slow.Socket.SendAsync(
            Encoding.UTF8.GetBytes(Opening),
            WebSocketMessageType.Text,
            true,
            Deadline.Token
        );
        await ReadAsync(slow, type: 3);
        return slow;
    }

    /// <summary>Skips to the next hub message of a type. It throws a <see cref="WebSocketException"/> at the end of the connection.</summary>
    private static async Task<JsonElement> ReadAsync(SlowSocket slow, int type)
    {
        var buffer = new byte[64 << 10];

        while (true)
        {
            if (slow.Unread.IndexOf((byte)0x1e) is >= 0 and var end)
            {
                var message = JsonSerializer.Deserialize<JsonElement>([.. slow.Unread[..end]]);
                slow.Unread.RemoveRange(0, end + 1);

                if (message.TryGetProperty("type", out var found) && found.GetInt32() == type)
                {
                    return message;
                }
            }
            else
            {
                var read = await slow.Socket.ReceiveAsync(buffer, Deadline.TokenFor(Deadline.Generous));
                slow.Unread.AddRange(
                    read.CloseStatus is null ? buffer.AsSpan(0, read.Count) : throw new WebSocketException()
                );
            }
        }
    }

    private sealed class SlowSocket : IDisposable
    {
        public ClientWebSocket Socket { get; } = new();

        public List<byte> Unread { get; } = [];

        public void Dispose() => Socket.Dispose();
    }
}
