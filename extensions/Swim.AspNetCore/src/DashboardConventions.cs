using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Swim.AspNetCore;

/// <summary>The result of <c>MapSwim</c>. It remembers the conventions that it gets, so that their metadata is known before routing builds any endpoint.</summary>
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
    /// Applies the conventions to a copy of the dashboard's page, after this metadata. Returns null unless they all are ASP.NET Core's own for
    /// authorization, because any other may run code of the application.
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
