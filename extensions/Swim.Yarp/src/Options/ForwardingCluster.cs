using Microsoft.Extensions.DependencyInjection;

namespace Swim.Yarp;

/// <summary>The cluster in which the application forwards requests.</summary>
/// <param name="Name">The name that was given to <c>AddSwim</c>; empty for none.</param>
internal sealed record ForwardingCluster(string Name)
{
    /// <summary>Whether the application has called <c>AddOwnerForwarding</c>, and not only <c>AddInstanceAffinity</c>.</summary>
    public bool HasOwners { get; set; }

    /// <summary>Gets a service of that cluster, such as its messenger.</summary>
    public static T Get<T>(IServiceProvider services)
        where T : notnull => services.GetRequiredKeyedService<T>(Of(services).Name);

    public static ForwardingCluster Of(IServiceProvider services) =>
        services.GetRequiredService<ForwardingCluster>();

    /// <exception cref="InvalidOperationException">The application does not forward requests to owners.</exception>
    public static void RequireOwners(IServiceProvider services)
    {
        if (services.GetService<ForwardingCluster>() is not { HasOwners: true })
        {
            throw new InvalidOperationException(
                "ForwardToOwner needs its services. Call builder.Services.AddSwim().AddOwnerForwarding()."
            );
        }
    }
}
