using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Partitioning;

namespace Swim.Yarp;

/// <summary>
/// Runs before each endpoint with a key, and decides whether the request runs here, goes to the owner or is refused. A forwarded request is never forwarded
/// again, so it cannot loop: it is refused, and the instance that forwarded it tries again.
/// </summary>
internal sealed class OwnerGate(
    IServiceProvider services,
    GatewayRole role,
    RetryWaits waits,
    ForwardingTelemetry telemetry,
    IOptions<OwnerForwardingOptions> options
)
{
    // The key in HttpContext.Items of the first endpoint for which a request came here.
    private static readonly object FirstEndpoint = new();

    private readonly IOwnership _ownership = ForwardingCluster.Get<IOwnership>(services);

    // Resolved lazily, because these services run the application's ConfigureHandler, which an instance that forwards nothing does not need.
    private RequestForwarder Forwarder => field ??= services.GetRequiredService<RequestForwarder>();
    private HopClient Client => field ??= services.GetRequiredService<HopClient>();

    /// <summary>
    /// Whether the request is for another owner and can leave the pipeline at routing, before the rest of the middleware has seen it.
    /// <para>
    /// By default, the answer is false at a gateway, and at an instance with its own certificate, because only its middleware can ask the client for a certificate after the
    /// handshake. The answer is also false if the owner could not authorize the request by the client's connection.
    /// </para>
    /// </summary>
    public async ValueTask<bool> IsForAnotherAsync(HttpContext context, KeyHash key) =>
        context.Features.Get<Diversion>() is { } diversion
        && !context.Items.ContainsKey(FirstEndpoint)
        && !Endpoints.IsErrorPage(context)
        && _ownership.Current is var map
        && map.OwnerOf(key) is { } owner
        && !map.IsMine(key)
        && !(options.Value.ForwardAfterMiddleware ?? (role.IsGateway || Client.HasCertificate))
        && await Forwarder.CanJudgeAsync(owner, diversion.Request).ConfigureAwait(false);

    /// <summary>Runs in place of the endpoint, after all middleware.</summary>
    public Task HandleAsync(HttpContext context, KeyHash? key, RequestDelegate local)
    {
        if (CorsPreflight.Is(context))
        {
            return Task.CompletedTask;
        }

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
        || Endpoints.IsErrorPage(context);

    /// <summary>
    /// Forwards the request to the key's owner. While the key has no owner, the request waits here, because this instance may become the owner.
    /// </summary>
    private async Task DivertAsync(HttpContext context, Destination.Owner destination, RequestDelegate local)
    {
        for (var map = _ownership.Current; !map.IsMine(destination.Key); map = _ownership.Current)
        {
            if (map.OwnerOf(destination.Key) is not null)
            {
                if (await TryForwardAsync(context, destination).ConfigureAwait(false))
                {
                    return;
                }

                break;
            }

            if (
                !await waits
                    .TryWaitAsync(context, destination.Retries, Obstacle.NoOwner, map)
                    .ConfigureAwait(false)
            )
            {
                return;
            }
        }

        telemetry.Ended(Outcome.Local);
        await RunAsync(context, local).ConfigureAwait(false);
    }

    /// <summary>Returns false if this instance has become the owner meanwhile.</summary>
    private async Task<bool> TryForwardAsync(HttpContext context, Destination destination)
    {
        if (options.Value.ForwardAfterMiddleware == true)
        {
            return await Forwarder.TryForwardFromEndpointAsync(context, destination).ConfigureAwait(false);
        }

        var diversion = context.Features.GetRequiredFeature<Diversion>();
        diversion.HasPassedMiddleware = true;
        await diversion.BeginAsync(destination, context.GetEndpoint()).ConfigureAwait(false);
        return true;
    }
}
