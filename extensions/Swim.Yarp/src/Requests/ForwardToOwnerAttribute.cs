using Microsoft.AspNetCore.Mvc.Filters;
using Swim.Yarp;

namespace Microsoft.AspNetCore.Mvc;

/// <summary>
/// Runs each request of a controller or an action at the instance that owns a route value, whose text is the key. An action without that
/// value runs at any instance. The application needs <c>AddSwim().AddOwnerForwarding()</c>.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ForwardToOwnerAttribute : Attribute, IResourceFilter
{
    /// <summary>Names the route value that is the key.</summary>
    /// <param name="routeValue">The name of the route value, such as <c>id</c> for <c>carts/{id}</c>.</param>
    public ForwardToOwnerAttribute(string routeValue)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(routeValue);
        RouteValue = routeValue;
    }

    /// <summary>The name of the route value that is the key.</summary>
    public string RouteValue { get; }

    // Without the services, the attribute would be ignored, and every request would silently run where it arrived.
    void IResourceFilter.OnResourceExecuting(ResourceExecutingContext context) =>
        ForwardingCluster.RequireOwners(context.HttpContext.RequestServices);

    void IResourceFilter.OnResourceExecuted(ResourceExecutedContext context) { }
}
