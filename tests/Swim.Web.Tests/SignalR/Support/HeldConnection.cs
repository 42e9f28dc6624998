using System.Text.Json;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Swim.Web.Tests.SignalR;

/// <summary>A connection without a socket, whose writes complete only when the test reads them.</summary>
public sealed class HeldConnection : HubConnectionContext
{
    private readonly Channel<TaskCompletionSource> _writes = Channel.CreateUnbounded<TaskCompletionSource>();

    public HeldConnection(string user = "")
        : base(new DefaultConnectionContext(), new HubConnectionContextOptions(), NullLoggerFactory.Instance)
    {
        Protocol = new JsonHubProtocol();
        UserIdentifier = user;
    }

    public bool IsAborted { get; private set; }

    public bool HasMessage => _writes.Reader.Count > 0;

    public string? LastInvocationId { get; private set; }

    /// <summary>Completes when the server's backplane has registered the connection.</summary>
    public Task ConnectAsync(HubServer server) => server.Manager.OnConnectedAsync(this);

    public async Task ReadAsync(int count)
    {
        for (var read = 0; read < count; read++)
        {
            var write = await _writes.Reader.ReadAsync(Deadline.Token).AsTask().Within("a message arrives");
            write.SetResult();
        }
    }

    public override ValueTask WriteAsync(
        SerializedHubMessage message,
        CancellationToken cancellationToken = default
    )
    {
        // The last byte separates the messages of the protocol.
        var json = JsonElement.Parse(message.GetSerializedMessage(Protocol).Span[..^1]);
        LastInvocationId = json.TryGetProperty("invocationId", out var id) ? id.GetString() : null;
        var write = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _writes.Writer.TryWrite(write);
        return new ValueTask(write.Task);
    }

    public override void Abort() => IsAborted = true;
}
