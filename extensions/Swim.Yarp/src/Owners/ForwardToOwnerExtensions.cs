using Microsoft.AspNetCore.Http;
using Swim.Partitioning;
using Swim.Yarp;

namespace Microsoft.AspNetCore.Builder;

/// <summary>
/// Makes endpoints run at the instance that owns the key of a request. Any other instance forwards the request there. The application needs
/// <c>AddSwim().AddOwnerForwarding()</c>.
/// </summary>
public static class ForwardToOwnerExtensions
{
    /// <summary>
    /// Runs each request at the owner of a route value, whose text is the key. In a group, an endpoint without that value runs at any instance.
    /// </summary>
    /// <param name="builder">An endpoint, a group, a hub or the controllers.</param>
    /// <param name="routeValue">The name of the route value, such as <c>id</c> for <c>/carts/{id}</c>.</param>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <returns>The builder.</returns>
    public static TBuilder ForwardToOwner<TBuilder>(this TBuilder builder, string routeValue)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(routeValue);
        return Add(builder, OwnerKey.OfRouteValue(routeValue, isRequired: builder is RouteHandlerBuilder));
    }

    /// <summary>Runs each request at the owner of the text that a function selects, such as the name of its user.</summary>
    /// <param name="builder">An endpoint, a group, a hub or the controllers.</param>
    /// <param name="selectKey">
    /// Returns the key, or null to run the request where it arrived. It runs after all middleware, at the first instance and again at the
    /// owner, so the middleware of both sees the request.
    /// </param>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <returns>The builder.</returns>
    public static TBuilder ForwardToOwner<TBuilder>(
        this TBuilder builder,
        Func<HttpContext, string?> selectKey
    )
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(selectKey);
        return Add(builder, new OwnerKey(context => OwnerKey.HashOf(selectKey(context))));
    }

    /// <summary>Runs each request at the owner of the number or GUID that a function selects.</summary>
    /// <inheritdoc cref="ForwardToOwner{TBuilder}(TBuilder, Func{HttpContext, string})"/>
    public static TBuilder ForwardToOwner<TBuilder>(
        this TBuilder builder,
        Func<HttpContext, KeyHash?> selectKey
    )
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(selectKey);
        return Add(builder, new OwnerKey(selectKey));
    }

    private static TBuilder Add<TBuilder>(TBuilder builder, OwnerKey key)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Add(endpoint =>
        {
            // Without the services, the metadata would be ignored, and every request would silently run where it arrived.
            ForwardingCluster.RequireOwners(endpoint.ApplicationServices);
            endpoint.Metadata.Add(key);
        });
        return builder;
    }
}
