using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Swim.Partitioning;

namespace Swim.Yarp;

/// <summary>The metadata of an endpoint that runs at the owner of a key.</summary>
/// <param name="Select">Returns the key of a request; null if it has none.</param>
/// <param name="RouteValue">The name of the route value that is the key; null if a function of the application selects it.</param>
/// <param name="IsRequired">Whether the key was set for a single endpoint, whose route must then have the value.</param>
internal sealed record OwnerKey(
    Func<HttpContext, KeyHash?> Select,
    string? RouteValue = null,
    bool IsRequired = false
)
{
    public static OwnerKey OfRouteValue(string name, bool isRequired) =>
        new(context => In(context.Request.RouteValues, name), name, isRequired);

    /// <summary>Returns the hash of a route value; null if there is no value of that name.</summary>
    public static KeyHash? In(RouteValueDictionary? values, string name) =>
        values?[name] is { } value
            ? HashOf(Convert.ToString(value, CultureInfo.InvariantCulture))
            : default(KeyHash?);

    public static bool IsOn(Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<OwnerKey>() is not null
        || endpoint.Metadata.GetMetadata<ForwardToOwnerAttribute>() is not null;

    /// <summary>The key of an endpoint. An attribute is closer to its action than a convention for all controllers, so it comes first.</summary>
    public static OwnerKey? Of(Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<ForwardToOwnerAttribute>() is { } attribute
            ? OfRouteValue(attribute.RouteValue, isRequired: false)
            : endpoint.Metadata.GetMetadata<OwnerKey>();

    // A bare null would be converted to a KeyHash, as if it were a string.
    public static KeyHash? HashOf(string? key) => key is null ? default(KeyHash?) : KeyHash.Of(key);
}
