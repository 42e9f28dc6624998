using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Net.Http.Headers;
using Swim.Host;

namespace Swim.Yarp;

/// <summary>The feature of a request that is forwarded outside the application's pipeline.</summary>
/// <param name="Request">The request as it arrived.</param>
/// <param name="Pipeline">All middleware of the application.</param>
/// <param name="Endpoint">Its endpoint, whose metadata may name a policy for CORS; null to let routing find it.</param>
internal sealed record OutsidePipeline(ArrivedRequest Request, RequestDelegate Pipeline, Endpoint? Endpoint);

/// <summary>
/// Finds the CORS headers for Swim's own answer to a request that has left the pipeline. Without them a browser reports a network error, and
/// hides whether the request may have run.
/// <para>
/// Only the application's middleware knows the CORS policy, and a context cannot pass through the pipeline twice. So the pipeline gets the preflight that a
/// browser would send for the request. A preflight has no effects by the rules of HTTP, and its endpoint does nothing. This class is its response.
/// </para>
/// </summary>
internal sealed class CorsPreflight : HttpResponseFeature
{
    private static readonly string[] Copied =
    [
        HeaderNames.AccessControlAllowOrigin,
        HeaderNames.AccessControlAllowCredentials,
        HeaderNames.Vary,
    ];

    private readonly Stack<Func<Task>> _starting = [];
    private readonly Stack<Func<Task>> _completed = [];

    /// <summary>Whether a context is such a preflight, which middleware may have routed anew.</summary>
    public static bool Is(HttpContext context) => context.Features.Get<CorsPreflight>() is not null;

    /// <summary>
    /// Adds the CORS headers to the response. Does nothing for a request without an origin or within the pipeline, or if no client can get the headers.
    /// </summary>
    public static async Task AddHeadersAsync(HttpContext context)
    {
        if (
            context.Request.Headers.Origin.Count == 0
            || context.Features.Get<OutsidePipeline>() is not { } outside
            || context.Response.HasStarted
            || context.RequestAborted.IsCancellationRequested
        )
        {
            return;
        }

        var preflight = new CorsPreflight();
        var scope = context.RequestServices.CreateAsyncScope();

        await using (scope.ConfigureAwait(false))
        {
            var asking = preflight.CreateContext(context, outside);
            asking.RequestServices = scope.ServiceProvider;
            await preflight.RunAsync(asking, outside.Pipeline).ConfigureAwait(false);
        }

        if (preflight.Headers.AccessControlAllowOrigin.Count > 0)
        {
            Array.ForEach(Copied, name => context.Response.Headers[name] = preflight.Headers[name]);
            context.Response.Headers.AccessControlExposeHeaders = HeaderNames.RetryAfter;
        }
    }

    public override void OnStarting(Func<object, Task> callback, object state) =>
        _starting.Push(() => callback(state));

    public override void OnCompleted(Func<object, Task> callback, object state) =>
        _completed.Push(() => callback(state));

    private DefaultHttpContext CreateContext(HttpContext original, OutsidePipeline outside)
    {
        var arrived = outside.Request;
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(arrived.AsPreflight());
        features.Set<IHttpResponseFeature>(this);
        features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(Stream.Null));
        features.Set(this);

        var context = new DefaultHttpContext(features)
        {
            RequestAborted = original.RequestAborted,
            Request = { RouteValues = new(original.Request.RouteValues) },
            Connection =
            {
                RemoteIpAddress = arrived.ClientAddress,
                RemotePort = arrived.ClientPort,
                LocalIpAddress = arrived.Local?.Address,
                LocalPort = arrived.Local?.Port ?? 0,
            },
        };

        // Routing keeps an endpoint that is already set.
        context.SetEndpoint(outside.Endpoint?.With(_ => Task.CompletedTask, outside.Endpoint.Metadata));
        return context;
    }

    /// <summary>
    /// Runs the preflight and ignores exceptions of the middleware, because they must not replace Swim's answer, which then only lacks the headers.
    /// </summary>
    private async Task RunAsync(HttpContext context, RequestDelegate pipeline)
    {
        await Pool.Run(() => pipeline(context)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        while (_starting.TryPop(out var callback) || _completed.TryPop(out callback))
        {
            await Pool.Run(callback).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
