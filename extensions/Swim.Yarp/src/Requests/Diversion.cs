using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>
/// Runs a client's request through the application's pipeline. An endpoint can give the request back unanswered, so that <see cref="ArrivalFilter"/> forwards
/// it.
/// </summary>
internal sealed class Diversion(HttpContext context, RequestDelegate pipeline)
{
    private readonly IHttpResponseTrailersFeature? _trailers =
        context.Features.Get<IHttpResponseTrailersFeature>();
    private readonly ResponseGate _gate = new(context.Features);

    public ArrivedRequest Request { get; } = new(context);

    /// <summary>The other instance that has the state of the client; null if there is none.</summary>
    public Destination? Home { get; init; }

    /// <summary>Where the request is to go; null unless the pipeline has given it back.</summary>
    public Destination? Destination { get; private set; }

    /// <summary>The endpoint in whose place the request was given back.</summary>
    public Endpoint? Endpoint { get; private set; }

    /// <summary>Whether the request has come as far as its endpoint.</summary>
    public bool HasPassedMiddleware { get; set; }

    /// <summary>Runs the pipeline. If the pipeline gives the request back, the request and the response are restored to their state on arrival.</summary>
    public async Task RunAsync()
    {
        context.Features.Set(this);
        context.Features.Set(new RequestFlags());
        _gate.Install();
        Request.Body?.Install();
        await pipeline(context).ConfigureAwait(false);

        if (Destination is null)
        {
            return;
        }

        _gate.Remove();
        context.Features.Set(_trailers);
        _trailers?.Trailers.Clear();
        context.Response.Headers.Clear();
        Request.Restore();
    }

    /// <summary>
    /// Gives the request back to be forwarded, and is called in place of an endpoint. The middleware that has run so far sees an empty response with the
    /// status 421, which no cache keeps. Whatever that middleware still writes is dropped.
    /// </summary>
    public async Task BeginAsync(Destination destination, Endpoint? endpoint)
    {
        if (Request.Body is { } body)
        {
            await body.RecoverAsync().ConfigureAwait(false);
        }

        context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        context.Features.Get<IStatusCodePagesFeature>()?.Enabled = false;
        _gate.Close();
        Destination = destination;
        Endpoint = endpoint;
    }
}
