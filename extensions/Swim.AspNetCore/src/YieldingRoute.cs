using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.AspNetCore.Routing.Template;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.AspNetCore;

/// <summary>
/// A route of the dashboard that yields to the application's, because programs may have used its path before the dashboard did.
/// <para>
/// The application gets a request if one of its routes spells out the path's first word, such as <c>tags</c>. A route that only has a
/// parameter there, such as a catch-all or a fallback, would take every request and leave the dashboard without its pages. It therefore
/// gets only what the dashboard would refuse anyway, which is a POST without the control header.
/// </para>
/// <para>
/// The route is mapped twice. The first endpoint has the usual order, and a constraint rejects the requests that the application should get. The second
/// endpoint comes last, and answers if the application's route refuses the request after all, for example because it is for another host.
/// </para>
/// </summary>
internal sealed class YieldingRoute(string word, bool isLastResort) : IRouteConstraint
{
    private const int LastOrder = int.MaxValue;

    public static void Map(
        IEndpointRouteBuilder endpoints,
        string path,
        string[] methods,
        RequestDelegate handle
    )
    {
        var word = path.Split('/')[0];
        MapWith(new YieldingRoute(word, isLastResort: false));
        MapWith(new YieldingRoute(word, isLastResort: true)).WithOrder(LastOrder);

        IEndpointConventionBuilder MapWith(YieldingRoute constraint)
        {
            var policies = new RouteValueDictionary { [nameof(YieldingRoute)] = constraint };
            var pattern = RoutePatternFactory.Parse(path, defaults: null, policies);
            return endpoints.Map(pattern, handle).WithMetadata(new HttpMethodMetadata(methods), constraint);
        }
    }

    public bool Match(
        HttpContext? httpContext,
        IRouter? route,
        string routeKey,
        RouteValueDictionary values,
        RouteDirection routeDirection
    )
    {
        if (httpContext is null || routeDirection != RouteDirection.IncomingRequest)
        {
            return true;
        }

        var request = httpContext.Request;
        var all = httpContext.RequestServices.GetRequiredService<EndpointDataSource>().Endpoints;
        return !all.OfType<RouteEndpoint>().Any(other => YieldsTo(other, request));
    }

    private static bool IsSame(object? one, object? other) =>
        string.Equals($"{one}", $"{other}", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the method and the path fit. The endpoint's constraints are left to the router.</summary>
    private static bool Fits(RouteEndpoint endpoint, HttpRequest request)
    {
        var methods = endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? [];

        if (methods.Count > 0 && !methods.Contains(request.Method, StringComparer.OrdinalIgnoreCase))
        {
            return false;
        }

        var pattern = endpoint.RoutePattern;
        var matcher = new TemplateMatcher(new RouteTemplate(pattern), new(pattern.Defaults));
        var values = new RouteValueDictionary();
        return matcher.TryMatch(request.Path, values)
            && pattern.RequiredValues.All(required => IsSame(required.Value, values[required.Key]));
    }

    private bool YieldsTo(RouteEndpoint other, HttpRequest request)
    {
        var wouldBeRefused =
            HttpMethods.IsPost(request.Method) && !request.Headers.ContainsKey(Protection.ControlHeader);

        // A fallback has the last order too, so the order alone does not put it before the second endpoint.
        var hasClaim = isLastResort
            ? wouldBeRefused && other.Order == LastOrder
            : wouldBeRefused || SpellsOutWord(other.RoutePattern);
        return hasClaim && other.Metadata.GetMetadata<YieldingRoute>() is null && Fits(other, request);
    }

    /// <summary>
    /// Whether a route has the word as a literal segment, or as the required value of a parameter, as a controller's conventional route does.
    /// </summary>
    private bool SpellsOutWord(RoutePattern pattern) =>
        pattern.RequiredValues.Values.Any(value => IsSame(value, word))
        || pattern.PathSegments.Any(segment =>
            segment.Parts is [RoutePatternLiteralPart literal] && IsSame(literal.Content, word)
        );
}
