using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Swim.Partitioning;
using Yarp.ReverseProxy.Forwarder;

namespace Swim.Yarp;

/// <summary>One attempt to send a request to an owner. It writes the request for YARP, and notes how far it came.</summary>
internal sealed class HopAttempt(HopTicket ticket, HopRequest request) : HttpTransformer
{
    private static readonly HttpRequestOptionsKey<HopAttempt> OptionKey = new(nameof(HopAttempt));
    private static readonly UriCreationOptions Verbatim = new()
    {
        DangerousDisablePathAndQueryCanonicalization = true,
    };

    // YARP drops these, because a proxy usually has another name than its destination.
    private static readonly string[] SiteHeaders = [HeaderNames.StrictTransportSecurity, HeaderNames.AltSvc];

    private Hop? _hop;
    private volatile bool _wasSent;

    public HopRequest Request => request;

    /// <summary>Whether any of the request may have reached the owner.</summary>
    public bool WasSent => _wasSent;

    /// <summary>Why the owner has not run the request; null if it did not say so.</summary>
    public Refusal? Refusal { get; private set; }

    /// <summary>The key that the owner has named in its refusal.</summary>
    public KeyHash? RefusedKey { get; private set; }

    public static HopAttempt? Of(HttpRequestMessage message) =>
        message.Options.TryGetValue(OptionKey, out var attempt) ? attempt : null;

    /// <summary>
    /// Notes that the headers of the request are being written to a connection, and allows that only once. When a connection closes without a
    /// response, .NET sends a request without a body again by itself, although the server may have run it.
    /// </summary>
    public void NoteSending()
    {
        if (_wasSent)
        {
            throw new HttpRequestException(
                HttpRequestError.ResponseEnded,
                "The owner closed the connection without a response."
            );
        }

        _wasSent = true;
    }

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext,
        HttpRequestMessage proxyRequest,
        string destinationPrefix,
        CancellationToken cancellationToken
    )
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken)
            .ConfigureAwait(false);

        if (httpContext.Request.Headers.UpgradeInsecureRequests is { Count: > 0 } wish)
        {
            proxyRequest.Headers.TryAddWithoutValidation(HeaderNames.UpgradeInsecureRequests, $"{wish}");
        }

        _hop = Hop.Sign(ticket, proxyRequest.Method.Method, request.Arrived);
        proxyRequest.Headers.TryAddWithoutValidation(Hop.HeaderName, $"{_hop}");
        CountedHeader.Write(proxyRequest, httpContext, _hop, ticket.Signer);
        proxyRequest.Headers.Remove(HeaderNames.Expect);

        if (request is { IsWebSocket: false, Body.IsStreamed: true })
        {
            proxyRequest.Headers.ExpectContinue = true;
        }

        proxyRequest.RequestUri = new Uri(destinationPrefix + request.Arrived.Target, Verbatim);
        proxyRequest.Options.Set(OptionKey, this);
    }

    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext,
        HttpResponseMessage? proxyResponse,
        CancellationToken cancellationToken
    )
    {
        if (proxyResponse is null)
        {
            return false;
        }

        Refusal = _hop!.RefusalIn(proxyResponse);

        if (Refusal is not null)
        {
            RefusedKey = Hop.KeyIn(proxyResponse);
            return false;
        }

        await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken)
            .ConfigureAwait(false);

        foreach (var name in SiteHeaders)
        {
            if (proxyResponse.Headers.NonValidated.TryGetValues(name, out var values))
            {
                httpContext.Response.Headers[name] = values.ToArray();
            }
        }

        if (!request.IsWebSocket && proxyResponse.StatusCode != HttpStatusCode.SwitchingProtocols)
        {
            await FlushIfIdleAsync(httpContext.Response, proxyResponse, cancellationToken)
                .ConfigureAwait(false);
        }

        return true;
    }

    /// <summary>
    /// YARP sends the headers with the first byte of the body. An owner that has sent them alone has flushed them, as an event stream does,
    /// and its client may wait for them. A read of no bytes tells whether the body is there, and takes nothing from it.
    /// </summary>
    private static async ValueTask FlushIfIdleAsync(
        HttpResponse response,
        HttpResponseMessage from,
        CancellationToken cancellationToken
    )
    {
        var body = await from.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        Task arrival = body.ReadAsync(Memory<byte>.Empty, cancellationToken).AsTask();

        if (!arrival.IsCompleted)
        {
            await response.Body.FlushAsync(CancellationToken.None).ConfigureAwait(false);
        }

        // YARP answers an exception here by clearing the response, which has started. Its own read fails alike, and it handles that.
        await arrival.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}

/// <summary>What all attempts to forward one request have in common.</summary>
/// <param name="Context">The request.</param>
/// <param name="Arrived">How it arrived.</param>
/// <param name="Body">Its body; null if it has none.</param>
/// <param name="IsOfHub">Whether it is the poll, the event stream or the WebSocket of a hub's client.</param>
internal sealed record HopRequest(
    HttpContext Context,
    ArrivedRequest Arrived,
    ForwardedBody? Body,
    bool IsOfHub
)
{
    public bool IsWebSocket { get; } =
        Context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true }
            && Context.Request.Headers.Upgrade is [{ } protocol]
            && protocol.Equals("websocket", StringComparison.OrdinalIgnoreCase)
        || Context.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true };

    /// <summary>Whether it would keep this instance from stopping, because only the application at its other end closes it.</summary>
    public bool IsEndless => IsWebSocket || IsOfHub;
}
