using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Swim.Host;

namespace Swim.AspNetCore;

/// <summary>Tells whether authorization names the readers of a dashboard. Without a policy or a role, it admits every customer who has a login.</summary>
internal static class Readers
{
    /// <summary>Whether an item of an endpoint's metadata has a policy or a role. A fallback policy is not in the metadata, so it does not count.</summary>
    public static bool AreNamedBy(object metadata) =>
        metadata
            is AuthorizationPolicy
                or IAuthorizeData { Policy.Length: > 0 }
                or IAuthorizeData { Roles.Length: > 0 }
        || (metadata is IAuthorizationRequirementData data && data.GetRequirements().Any());

    /// <summary>Refuses an endpoint whose authorization would admit nobody to the dashboard, although it seems to admit all logins.</summary>
    /// <exception cref="InvalidOperationException">The endpoint has such authorization.</exception>
    public static void RequireNamed(EndpointBuilder endpoint, IServiceProvider services)
    {
        if (
            endpoint.Metadata.Any(item => item is IAuthorizeData)
            && !endpoint.Metadata.Any(item => item is IAllowAnonymous || AreNamedBy(item))
            && !services
                .GetKeyedServices<MemberSettings>(KeyedService.AnyKey)
                .Any(member => member.Node.Acknowledges(ProductionCheck.OpenDashboard))
        )
        {
            throw new InvalidOperationException(
                "MapSwim or its route group has RequireAuthorization() without a policy or a role, which would show the dashboard to every user who has a login. "
                    + "Add .RequireAuthorization(POLICY) to MapSwim with a policy for operators, or set SwimDashboardOptions.ControlToken. "
                    + "If every login may read it, write .RequireAuthorization(policy => policy.RequireAuthenticatedUser())."
            );
        }
    }
}
