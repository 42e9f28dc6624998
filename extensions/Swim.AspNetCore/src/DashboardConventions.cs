using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Swim.AspNetCore;

/// <summary>
/// The result of <c>MapSwim</c>. Records the conventions that the application adds, so that their metadata is known before routing builds any endpoint.
/// </summary>
internal sealed class DashboardConventions(IEndpointConventionBuilder group, string pattern)
    : IEndpointConventionBuilder
{
    private readonly List<Action<EndpointBuilder>> _added = [];

    public void Add(Action<EndpointBuilder> convention)
    {
        group.Add(convention);
        _added.Add(convention);
    }

    public void Finally(Action<EndpointBuilder> finallyConvention)
    {
        group.Finally(finallyConvention);
        _added.Add(finallyConvention);
    }

    /// <summary>
    /// Builds a copy of the endpoint of the dashboard's page, with the given metadata first and then the conventions. Returns null unless all conventions are
    /// ASP.NET Core's own for authorization, because any other convention may run code of the application.
    /// </summary>
    public RouteEndpointBuilder? Preview(object metadata)
    {
        if (!_added.TrueForAll(IsOfAuthorization))
        {
            return null;
        }

        var page = new RouteEndpointBuilder(
            requestDelegate: null,
            RoutePatternFactory.Parse(pattern),
            order: 0
        )
        {
            Metadata = { metadata },
        };
        _added.ForEach(convention => convention(page));
        return page;
    }

    private static bool IsOfAuthorization(Action<EndpointBuilder> convention) =>
        convention.Target?.GetType().DeclaringType
        == typeof(AuthorizationEndpointConventionBuilderExtensions);
}
