using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>
/// Extension methods that map the cluster dashboard and its JSON endpoints into an ASP.NET Core application.
/// </summary>
public static class SwimEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Maps the dashboard page and its JSON endpoints for the member that is registered as
    /// <see cref="ISwimCluster"/>. Outside Development, the dashboard is closed until you require
    /// a policy or a role, or set a <see cref="SwimDashboardOptions.ControlToken"/>.
    /// </summary>
    /// <param name="endpoints">The application to map the dashboard into.</param>
    /// <param name="pattern">The path of the page, such as <c>/swim</c>; the JSON is below it.</param>
    /// <param name="options">The dashboard's options; null for a read-only dashboard.</param>
    /// <returns>
    /// A builder of conventions for the page and everything below it, such as <c>RequireAuthorization("operators")</c>.
    /// </returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bounds.</exception>
    /// <remarks>
    /// The JSON routes are below the page, such as <c>GET members</c>, <c>GET stream</c> (server-sent events)
    /// and <c>POST leave</c>. The package's README lists them all. The member is resolved when the application
    /// has started, and followed until the application stops. A request passes if the endpoints require
    /// a policy or a role, if it has the token, or if the member acknowledges the check <c>open-dashboard</c>. In
    /// Development, a member on loopback that has no token also admits this machine. Others get status 403.
    /// </remarks>
    public static IEndpointConventionBuilder MapSwim(
        this IEndpointRouteBuilder endpoints,
        string pattern = "/swim",
        SwimDashboardOptions? options = null
    ) => endpoints.MapSwim(pattern, RegisteredMember, options);

    /// <summary>Maps the dashboard page and its JSON endpoints for the given member.</summary>
    /// <param name="endpoints">The application to map the dashboard into.</param>
    /// <param name="pattern">The path of the page, such as <c>/swim</c>; the JSON is below it.</param>
    /// <param name="cluster">The member to show, for instance a <see cref="SwimNode"/>.</param>
    /// <param name="options">The dashboard's options; null for a read-only dashboard.</param>
    /// <inheritdoc cref="MapSwim(IEndpointRouteBuilder, string, SwimDashboardOptions)"/>
    public static IEndpointConventionBuilder MapSwim(
        this IEndpointRouteBuilder endpoints,
        string pattern,
        ISwimCluster cluster,
        SwimDashboardOptions? options = null
    )
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return endpoints.MapSwim(pattern, _ => cluster, options);
    }

    /// <summary>
    /// Maps the dashboard page and its JSON endpoints for a member that a callback resolves, for example a
    /// keyed service.
    /// </summary>
    /// <param name="endpoints">The application to map the dashboard into.</param>
    /// <param name="pattern">The path of the page, such as <c>/swim</c>; the JSON is below it.</param>
    /// <param name="resolve">Finds the member among the services. Called once, when the application has started.</param>
    /// <param name="options">The dashboard's options; null for a read-only dashboard.</param>
    /// <inheritdoc cref="MapSwim(IEndpointRouteBuilder, string, SwimDashboardOptions)"/>
    public static IEndpointConventionBuilder MapSwim(
        this IEndpointRouteBuilder endpoints,
        string pattern,
        Func<IServiceProvider, ISwimCluster> resolve,
        SwimDashboardOptions? options = null
    )
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        ArgumentNullException.ThrowIfNull(resolve);
        options ??= new SwimDashboardOptions();
        options.Validate();

        return new Dashboard(endpoints.ServiceProvider, resolve, options).Map(endpoints, pattern);
    }

    private static ISwimCluster RegisteredMember(IServiceProvider services) =>
        services.GetService<ISwimCluster>()
        ?? throw new InvalidOperationException(
            "MapSwim needs a member of a cluster. Call builder.Services.AddSwim(), or pass a member to MapSwim."
        );
}
