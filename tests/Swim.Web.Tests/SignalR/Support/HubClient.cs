using System.Threading.Channels;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;

namespace Swim.Web.Tests.SignalR;

/// <summary>A real SignalR client, which collects the texts that it gets.</summary>
public sealed class HubClient : IAsyncDisposable
{
    public const string Json = "json";
    public const string MsgPack = "messagepack";

    private readonly Channel<string> _texts = Channel.CreateUnbounded<string>();

    private HubClient(HubConnection connection)
    {
        Connection = connection;
        connection.On<string>("Text", text => _texts.Writer.TryWrite(text));
    }

    public HubConnection Connection { get; }

    public string Id { get; private set; } = "";

    public static async Task<HubClient> ConnectAsync(
        string url,
        string protocol = Json,
        string user = "",
        string hub = "chat",
        HttpTransportType transport = HttpTransportType.WebSockets,
        bool isStateful = false
    )
    {
        var builder = new HubConnectionBuilder().WithUrl($"{url}/{hub}?user={user}", options =>
        {
            options.Transports = transport;
            options.UseStatefulReconnect = isStateful;
            options.SkipNegotiation = transport == HttpTransportType.WebSockets && !isStateful;
        });
        var client = new HubClient(
            (protocol == MsgPack ? builder.AddMessagePackProtocol() : builder).Build()
        );
        await client.Connection.StartAsync(Deadline.Token);
        client.Id = await client.Connection.InvokeAsync<string>(nameof(ChatHub.GetId), Deadline.Token);
        return client;
    }

    public Task JoinAsync(string group) =>
        Connection.InvokeAsync(nameof(ChatHub.Join), group, Deadline.Token);

    public Task<string> NextAsync() =>
        _texts.Reader.ReadAsync(Deadline.Token).AsTask().Within($"a text for {Id}");

    /// <summary>Asserts that these are the next texts, in this order.</summary>
    public async Task ExpectAsync(params IEnumerable<string> texts)
    {
        foreach (var text in texts)
        {
            Assert.Equal(text, await NextAsync());
        }
    }

    /// <summary>Makes the client never answer the question <c>Ask</c>. The task completes when it is asked.</summary>
    public Task NeverAnswer()
    {
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Connection.On<string, string>("Ask", _ =>
        {
            asked.TrySetResult();
            return new TaskCompletionSource<string>().Task;
        });
        return asked.Task;
    }

    public ValueTask DisposeAsync() => Connection.DisposeAsync();
}
