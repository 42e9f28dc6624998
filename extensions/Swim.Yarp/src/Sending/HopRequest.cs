using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Hosting;

namespace Swim.Yarp;

/// <summary>A request feature whose token, instead of the application's stop, ends a forwarded request that would otherwise never end.</summary>
internal sealed record LateStop(CancellationToken Token);

/// <summary>What all attempts to forward one request have in common.</summary>
/// <param name="Arrived">The request as it arrived.</param>
/// <param name="IsOfHub">Whether the request is the poll, the event stream or the WebSocket of a hub's client.</param>
/// <param name="IsInPipeline">Whether the request is forwarded in place of its endpoint, while this instance's middleware waits for the answer.</param>
internal sealed record HopRequest(
    HttpContext Context,
    ArrivedRequest Arrived,
    bool IsOfHub,
    bool IsInPipeline
)
{
    /// <summary>Its body; null if it has none, or before its first attempt.</summary>
    public ForwardedBody? Body { get; private set; }

    public bool IsWebSocket { get; } =
        Context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true }
            && Context.Request.Headers.Upgrade is [{ } protocol]
            && protocol.Equals("websocket", StringComparison.OrdinalIgnoreCase)
        || Context.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true };

    /// <summary>Whether the request would keep this instance from stopping, because only the application at its other end closes it.</summary>
    public bool IsEndless => IsWebSocket || IsOfHub;

    /// <summary>Returns the token that ends the request if the request <see cref="IsEndless"/>.</summary>
    public CancellationToken StopOf(IHostApplicationLifetime lifetime) =>
        Context.Features.Get<LateStop>()?.Token ?? lifetime.ApplicationStopping;

    /// <summary>Makes the body ready for the first attempt.</summary>
    /// <exception cref="InvalidOperationException">The application has consumed the body.</exception>
    public async ValueTask PrepareBodyAsync()
    {
        if (Body is null && Arrived.Body is { } recorded)
        {
            // The owner applies its limit, which its endpoint may lift. A request that can still run here keeps the limit.
            if (
                !IsInPipeline
                && Context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit
            )
            {
                limit.MaxRequestBodySize = null;
            }

            Body = await ForwardedBody.PrepareAsync(recorded, Arrived.ContentLength).ConfigureAwait(false);
            Body.TryRewind();
        }
    }
}
