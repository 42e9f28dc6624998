using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Swim.Yarp;

/// <summary>
/// The SignalR connections whose negotiation a stopping instance has passed to another instance. A load balancer with sticky sessions sends their transports
/// to the stopping instance too. That instance forwards them until its member leaves, although it ends all other hub connections at once.
/// </summary>
internal sealed class PassedConnections(InstanceDirectory directory)
{
    private const int MaxConnections = 100_000;

    private readonly ConcurrentDictionary<string, bool> _tokens = [];

    /// <summary>Forwards a negotiation, and records the connection token of its answer.</summary>
    public async Task PassAsync(HttpContext context, Func<Task> forward)
    {
        // A compressed answer would hide the token.
        context.Request.Headers.AcceptEncoding = default;
        var answer = await NegotiationAnswer.CaptureAsync(context, forward).ConfigureAwait(false);

        if (NegotiationAnswer.StartOfToken(answer) is { } start && _tokens.Count < MaxConnections)
        {
            var rest = answer.AsSpan(start);
            _tokens[Encoding.ASCII.GetString(rest[..Math.Max(0, rest.IndexOf((byte)'"'))])] = true;
        }

        if (answer.Length > 0)
        {
            await context.Response.Body.WriteAsync(answer, context.RequestAborted).ConfigureAwait(false);
        }
    }

    /// <summary>Returns true if the request belongs to a passed connection, and then lets the request last until the member leaves.</summary>
    public bool TryAdmit(HttpContext context)
    {
        var isPassed =
            !directory.Leaving.IsCancellationRequested
            && _tokens.ContainsKey($"{context.Request.Query["id"]}");

        if (isPassed)
        {
            context.Features.Set(new LateStop(directory.Leaving));
        }

        return isPassed;
    }
}
