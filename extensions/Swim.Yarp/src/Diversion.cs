using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>
/// Takes a client's request through the application's pipeline, and lets that give it back, so that <see cref="ArrivalFilter"/> forwards it.
/// <para>
/// Routing can give a request back before the rest of the middleware has seen it. If that middleware is needed after all, the request enters
/// the pipeline a second time. It then passes all middleware, and is always given back in place of its endpoint.
/// </para>
/// </summary>
internal sealed class Diversion
{
    private readonly HttpContext _context;
    private readonly RequestDelegate _pipeline;
    private readonly IHttpResponseTrailersFeature? _trailers;
    private ResponseGate _gate;
    private KeyValuePair<string, StringValues>[] _corsHeaders = [];

    /// <summary>Is called before any other middleware.</summary>
    public Diversion(HttpContext context, RequestDelegate pipeline)
    {
        _context = context;
        _pipeline = pipeline;
        _trailers = context.Features.Get<IHttpResponseTrailersFeature>();
        _gate = new ResponseGate(context.Features);
        Request = new ArrivedRequest(context);
        context.Features.Set(this);
        context.Features.Set(new CountedLimits());
    }

    public ArrivedRequest Request { get; }

    /// <summary>The other instance that has the state of the client; null if there is none.</summary>
    public Destination? Home { get; init; }

    /// <summary>Where the request is to go; null unless the pipeline has given it back.</summary>
    public Destination? Destination { get; private set; }

    /// <summary>Whether the request has come as far as its endpoint.</summary>
    public bool HasPassedMiddleware { get; set; }

    /// <summary>Whether the request is in the pipeline for the second time.</summary>
    public bool IsSecondPass { get; private set; }

    /// <summary>Runs the pipeline. If that gives the request back, the request and the response are afterwards as they were before.</summary>
    public async Task RunAsync()
    {
        _gate.Install();
        Request.Body?.Install();
        await _pipeline(_context).ConfigureAwait(false);

        if (!_gate.IsClosed)
        {
            return;
        }

        _gate.Remove();
        _context.Features.Set(_trailers);
        _trailers?.Trailers.Clear();
        _corsHeaders = TakeCorsHeaders();
        Request.Restore();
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

    /// <summary>Lets the middleware that routing has skipped check the request. Returns false if that middleware has answered it.</summary>
    public async Task<bool> TryPassMiddlewareAsync()
    {
        PrepareSecondPass();
        await RunAsync().ConfigureAwait(false);
        _context.Response.StatusCode = _gate.IsClosed
            ? StatusCodes.Status200OK
            : _context.Response.StatusCode;
        return _gate.IsClosed;
    }

    /// <summary>
    /// Gives Swim's own answer to a request that was given back the headers of the application's CORS middleware. A browser would otherwise
    /// report a network error, and hide whether the request may have run. Only the pipeline knows the policy, so it runs if it has not yet.
    /// </summary>
    public async Task AddCorsHeadersAsync()
    {
        if (Destination is null || _context.Request.Headers.Origin.Count == 0)
        {
            return;
        }

        if (!HasPassedMiddleware)
        {
            PrepareSecondPass();
            _gate.Close();
            await RunAsync().ConfigureAwait(false);
        }

        var headers = _context.Response.Headers;
        Array.ForEach(_corsHeaders, headers.Add);
        await _gate.RunDroppedCallbacksAsync().ConfigureAwait(false);
        Array.ForEach(TakeCorsHeaders(), headers.Add);
    }

    private void PrepareSecondPass()
    {
        IsSecondPass = true;
        _gate = new ResponseGate(_context.Features);
        _context.Response.StatusCode = StatusCodes.Status200OK;
        Request.Rewind();
    }

    /// <summary>Clears the headers of the response, and returns those of CORS.</summary>
    private KeyValuePair<string, StringValues>[] TakeCorsHeaders()
    {
        var headers = _context.Response.Headers;
        KeyValuePair<string, StringValues>[] cors = [.. headers.Where(header => IsOfCors(header.Key))];
        headers.Clear();
        return cors;

        static bool IsOfCors(string name) =>
            name.StartsWith("Access-Control-", StringComparison.OrdinalIgnoreCase)
            || name.Equals(HeaderNames.Vary, StringComparison.OrdinalIgnoreCase);
    }
}
