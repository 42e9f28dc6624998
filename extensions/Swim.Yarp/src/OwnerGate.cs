using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Partitioning;

namespace Swim.Yarp;

/// <summary>
/// Stands before each endpoint with a key, and decides whether the request runs here, goes to the owner or is refused. A forwarded request is
/// never forwarded again, so it cannot loop: it is refused, and its first instance tries again.
/// </summary>
internal sealed class OwnerGate(IServiceProvider services, RetryWaits waits, ForwardingTelemetry telemetry)
{
    // The key in HttpContext.Items of the first endpoint for which a request came here.
    private static readonly object FirstEndpoint = new();

    private readonly IOwnership _ownership = ForwardingCluster.Get<IOwnership>(services);

    /// <summary>Whether routing can give a request back at once, before the rest of the middleware has seen it.</summary>
    public bool IsForAnother(HttpContext context, KeyHash key) =>
        context.Features.Get<Diversion>() is not null
        && !context.Items.ContainsKey(FirstEndpoint)
        && !IsErrorPage(context)
        && _ownership.Current is var map
        && map.OwnerOf(key) is not null
        && !map.IsMine(key);

    /// <summary>Runs in place of the endpoint, after all middleware.</summary>
    public Task HandleAsync(HttpContext context, KeyHash? key, RequestDelegate local)
    {
        if (key is not { } hash || IsRoutedAgain(context, local))
        {
            return RunAsync(context, local);
        }

        context.Items[FirstEndpoint] = local;
        var hop = context.Features.Get<Hop>();

        if (_ownership.IsMine(hash))
        {
            telemetry.Ended(hop is null ? Outcome.Local : Outcome.Received);
            return RunAsync(context, local);
        }

        if (hop is null)
        {
            return DivertAsync(context, new Destination.Owner(hash), local);
        }

        telemetry.Refused(Refusal.NotOwner, context.Connection.RemoteIpAddress);
        return Hop.RefuseAsync(context.Response, hop, Refusal.NotOwner, hash);
    }

    private static Task RunAsync(HttpContext context, RequestDelegate local)
    {
        context.Features.Get<Diversion>()?.Request.Body?.Release();
        return local(context);
    }

    /// <summary>
    /// Whether middleware has sent a request through routing again. Its first endpoint may have run, so it must be neither forwarded nor refused.
    /// </summary>
    private static bool IsRoutedAgain(HttpContext context, RequestDelegate local) =>
        (context.Items.TryGetValue(FirstEndpoint, out var first) && !local.Equals(first))
        || IsErrorPage(context);

    private static bool IsErrorPage(HttpContext context) =>
        context.Features.Get<IStatusCodeReExecuteFeature>() is not null
        || context.Features.Get<IExceptionHandlerFeature>() is not null;

    /// <summary>While the key has no owner, the request waits here, because this instance may become the owner.</summary>
    private async Task DivertAsync(HttpContext context, Destination.Owner destination, RequestDelegate local)
    {
        for (var map = _ownership.Current; !map.IsMine(destination.Key); map = _ownership.Current)
        {
            if (map.OwnerOf(destination.Key) is not null)
            {
                await context
                    .Features.GetRequiredFeature<Diversion>()
                    .BeginAsync(destination)
                    .ConfigureAwait(false);
                return;
            }

            if (
                !await waits
                    .TryWaitAsync(context, destination.Patience, Obstacle.NoOwner, map)
                    .ConfigureAwait(false)
            )
            {
                return;
            }
        }

        telemetry.Ended(Outcome.Local);
        await RunAsync(context, local).ConfigureAwait(false);
    }
}
