using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Swim.Yarp;

/// <summary>
/// The transport features of one forwarded request. Kestrel's own object for these features is the connection between the instances, so a cast would reveal
/// the forwarding instance's address, and all clients of that connection would share its persistent state.
/// </summary>
internal sealed class ForwardedTransport(ConnectionContext connection)
    : IConnectionIdFeature,
        IConnectionLifetimeFeature,
        IConnectionTransportFeature,
        IMemoryPoolFeature,
        IPersistentStateFeature
{
    public required string ConnectionId { get; set; }

    public CancellationToken ConnectionClosed { get; set; } = connection.ConnectionClosed;

    public IDuplexPipe Transport { get; set; } = connection.Transport;

    public MemoryPool<byte> MemoryPool =>
        connection.Features.GetRequiredFeature<IMemoryPoolFeature>().MemoryPool;

    public IDictionary<object, object?> State => field ??= new Dictionary<object, object?>();

    public static void Install(HttpContext context)
    {
        if (context.Features.Get<IConnectionIdFeature>() is ConnectionContext connection)
        {
            var transport = new ForwardedTransport(connection) { ConnectionId = context.Connection.Id };
            context.Features.Set<IConnectionIdFeature>(transport);
            context.Features.Set<IConnectionLifetimeFeature>(transport);
            context.Features.Set<IConnectionTransportFeature>(transport);
            context.Features.Set<IMemoryPoolFeature>(transport);
            context.Features.Set<IPersistentStateFeature>(transport);
        }
    }

    public void Abort() => connection.Abort();
}
