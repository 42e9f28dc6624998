using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Swim.Partitioning;
using Yarp.ReverseProxy.Forwarder;

namespace Swim.Yarp;

/// <summary>One attempt to send a request to an owner. It writes the request for YARP, and records whether the request was sent or refused.</summary>
/// <param name="ticket">The owner's ticket.</param>
/// <param name="connection">The client's connection.</param>
internal sealed class HopAttempt(HopTicket ticket, HopRequest request, ClientConnection connection)
    : HttpTransformer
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
        await CopyHeadersAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken)
            .ConfigureAwait(false);

        // YARP chooses the method of a WebSocket by the version of HTTP.
        if (request is { IsInPipeline: true, IsWebSocket: false })
        {
            proxyRequest.Method = HttpMethod.Parse(request.Arrived.Method);
        }

        _hop = Hop.Sign(ticket, proxyRequest.Method.Method, request.Arrived);
        proxyRequest.Headers.TryAddWithoutValidation(Hop.HeaderName, $"{_hop}");
        CountedHeader.Write(proxyRequest, httpContext, _hop, ticket.Signer);
        connection.Write(proxyRequest, _hop, ticket.Signer);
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

        if (request.IsInPipeline)
        {
            // Middleware may have set a response header at both instances. The local value is removed, because YARP would append the owner's to it.
            foreach (
                var (name, _) in proxyResponse.Headers.NonValidated.Concat(
                    proxyResponse.Content.Headers.NonValidated
                )
            )
            {
                httpContext.Response.Headers.Remove(name);
            }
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
    /// Lets YARP copy the headers that a proxy may pass on. YARP reads them from the request, so the headers as they arrived are swapped in for the call.
    /// </summary>
    private async ValueTask CopyHeadersAsync(
        HttpContext context,
        HttpRequestMessage proxyRequest,
        string destinationPrefix,
        CancellationToken cancellationToken
    )
    {
        var feature = context.Features.GetRequiredFeature<IHttpRequestFeature>();
        var current = feature.Headers;
        feature.Headers = request.IsInPipeline ? request.Arrived.CopyHeaders() : current;

        try
        {
            await base.TransformRequestAsync(context, proxyRequest, destinationPrefix, cancellationToken)
                .ConfigureAwait(false);

            if (feature.Headers.UpgradeInsecureRequests is { Count: > 0 } wish)
            {
                proxyRequest.Headers.TryAddWithoutValidation(HeaderNames.UpgradeInsecureRequests, $"{wish}");
            }
        }
        finally
        {
            feature.Headers = current;
        }
    }

    /// <summary>
    /// Flushes the response's headers if the body has not begun. YARP would send them only with the first byte of the body, but the client of an event stream
    /// may wait for them. A read of zero bytes tells whether the body has begun, and consumes nothing.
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

        // YARP would answer an exception here by clearing the response, which has started. YARP's own read fails too, and YARP handles that failure.
        await arrival.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
