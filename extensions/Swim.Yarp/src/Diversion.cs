using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>Lets the application's pipeline give a client's request back, so that <see cref="ArrivalFilter"/> forwards it.</summary>
internal sealed class Diversion
{
    private readonly HttpContext _context;
    private readonly IHttpResponseTrailersFeature? _trailers;
    private readonly ResponseGate _gate;

    private Diversion(HttpContext context)
    {
        _context = context;
        _trailers = context.Features.Get<IHttpResponseTrailersFeature>();
        _gate = new ResponseGate(context.Features);
        Request = new ArrivedRequest(context);
    }

    public ArrivedRequest Request { get; }

    /// <summary>Where the request is to go; null if it is answered here.</summary>
    public Destination? Destination { get; private set; }

    /// <summary>Is called before any other middleware.</summary>
    public static Diversion Prepare(HttpContext context)
    {
        var diversion = new Diversion(context);
        context.Features.Set(diversion);
        context.Features.Set(new CountedLimits());
        diversion._gate.Install();
        diversion.Request.Body?.Install();
        return diversion;
    }

    /// <summary>
    /// Is called in place of an endpoint. The middleware that has run so far sees an empty response with the status 421, which no cache
    /// keeps. Whatever it still writes is dropped.
    /// </summary>
    public async Task BeginAsync(Destination destination)
    {
        if (Request.Body is { } body)
        {
            await body.RecoverAsync().ConfigureAwait(false);
        }

        _context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        _context.Features.Get<IStatusCodePagesFeature>()?.Enabled = false;
        _gate.Close();
        Destination = destination;
    }

    /// <summary>Makes the request and the response as they were before the pipeline ran.</summary>
    public void Restore()
    {
        _gate.Remove();
        _context.Features.Set(_trailers);
        _trailers?.Trailers.Clear();
        _context.Response.Headers.Clear();
        Request.Restore();
    }
}
