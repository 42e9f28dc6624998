using Microsoft.AspNetCore.Routing;
using Swim.Host;
using Swim.Partitioning;
using Swim.Yarp;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the forwarding of HTTP requests to the owners of their keys.</summary>
public static class OwnerForwardingBuilderExtensions
{
    /// <summary>
    /// Lets endpoints that have <c>ForwardToOwner</c> run at the instance that owns the request's key. It includes <c>AddOwnership()</c>,
    /// which you can call too for its options. Every instance that owns keys needs this call.
    /// </summary>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults. They are checked when the host starts.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="InvalidOperationException">The application forwards requests in another cluster already.</exception>
    public static ISwimBuilder AddOwnerForwarding(
        this ISwimBuilder builder,
        Action<OwnerForwardingOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var cluster = ForwardingServices.Add(builder, configure);

        if (!cluster.HasOwners)
        {
            cluster.HasOwners = true;
            builder.Services.AddSingleton<OwnerGate>();
            builder.Services.AddSingleton<MatcherPolicy, ForwardingPolicy>();
            builder.AddOwnership();
        }

        return builder;
    }
}
