using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.AspNetCore;
using Swim.Host;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Extension methods that keep requests from an instance until it has joined its cluster.</summary>
public static class SwimApplicationBuilderExtensions
{
    // UseRouting sets this property of its builder. The routing that a WebApplication adds by itself does not.
    private const string RoutingProperty = "__EndpointRouteBuilder";

    /// <summary>
    /// Adds middleware that holds each request until this instance has joined its cluster. After ten seconds, it answers 503 without
    /// passing the request to the application.
    /// </summary>
    /// <remarks>
    /// Use it behind a proxy that asks no health check, such as nginx. Call it before your other middleware, but after <c>UsePathBase</c> and
    /// <c>UseRouting</c> if you call them. The endpoints of <c>MapHealthChecks</c> and <c>MapSwim</c> always pass. An instance that knows why it cannot join, as with a wrong
    /// key, answers 503 at once. Once the instance has joined, all requests pass, also during a partition or a shutdown.
    /// </remarks>
    /// <param name="app">The application.</param>
    /// <param name="cluster">The name given to <c>AddSwim</c>; empty for the default one.</param>
    /// <returns>The application.</returns>
    /// <exception cref="InvalidOperationException">The application has not added that member.</exception>
    public static IApplicationBuilder UseSwimReadiness(this IApplicationBuilder app, string cluster = "")
    {
        ArgumentNullException.ThrowIfNull(app);
        ArgumentNullException.ThrowIfNull(cluster);
        var member = app.ApplicationServices.GetOwnCluster(cluster);
        var lifetime = app.ApplicationServices.GetRequiredService<IHostApplicationLifetime>();
        var followsRouting = app.Properties.ContainsKey(RoutingProperty);

        return app.Use(next =>
            followsRouting || !app.Properties.ContainsKey(RoutingProperty)
                ? new ReadinessGate(next, member, lifetime.ApplicationStopping).HandleAsync
                : throw new InvalidOperationException(
                    "Call UseSwimReadiness after UseRouting. Before routing, it cannot recognize the health checks, and would refuse them too."
                )
        );
    }
}
