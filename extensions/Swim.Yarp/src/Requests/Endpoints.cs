using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Swim.Yarp;

/// <summary>What the policies that replace endpoints have in common.</summary>
internal static class Endpoints
{
    /// <summary>Stands for the endpoint of a request that names its instance, and is therefore forwarded before routing.</summary>
    public static Endpoint Unrouted { get; } = new(null, null, "the state of a client");

    /// <summary>Returns a copy of the endpoint with the same route and name, and with the given handler and metadata.</summary>
    public static Endpoint With(
        this Endpoint endpoint,
        RequestDelegate handle,
        EndpointMetadataCollection metadata
    ) =>
        endpoint is RouteEndpoint route
            ? new RouteEndpoint(handle, route.RoutePattern, route.Order, metadata, route.DisplayName)
            : new Endpoint(handle, metadata, endpoint.DisplayName);

    /// <summary>Whether middleware has routed the request again, to the page for an exception or a status code.</summary>
    public static bool IsErrorPage(HttpContext context) =>
        context.Features.Get<IStatusCodeReExecuteFeature>() is not null
        || context.Features.Get<IExceptionHandlerFeature>() is not null;
}
