using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.ServiceDiscovery;
using Swim.Host;

namespace Swim.ServiceDiscovery;

/// <summary>
/// Extension methods that let <c>Microsoft.Extensions.ServiceDiscovery</c> find services among the members of
/// a cluster.
/// </summary>
public static class SwimServiceDiscoveryServiceCollectionExtensions
{
    /// <summary>
    /// Registers a service discovery provider that resolves a name such as <c>http://catalog</c> to the
    /// cluster members that announce that service.
    /// </summary>
    /// <remarks>
    /// The provider uses the cluster that <c>AddSwim</c> joins. Endpoints from the configuration take
    /// precedence, and a name that no member announces is left to later providers.
    /// </remarks>
    /// <param name="services">The service collection to add the provider to.</param>
    /// <returns>The service collection.</returns>
    public static IServiceCollection AddSwimServiceEndpointProvider(this IServiceCollection services) =>
        services.AddSwimServiceEndpointProvider(_ => { });

    /// <summary>
    /// Registers a service discovery provider that resolves names to the cluster members that announce them,
    /// with options set in code. See <see cref="AddSwimServiceEndpointProvider(IServiceCollection)"/>.
    /// </summary>
    /// <param name="services">The service collection to add the provider to.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The service collection.</returns>
    public static IServiceCollection AddSwimServiceEndpointProvider(
        this IServiceCollection services,
        Action<SwimServiceEndpointProviderOptions> configure
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);

        services.AddServiceDiscoveryCore();
        services
            .AddOptions<SwimServiceEndpointProviderOptions>()
            .Configure(configure)
            .Validate(
                options => options.Cluster is not null,
                "Cluster must not be null; the default one is empty."
            )
            .Validate(
                options => options.ShouldApplyHostNameMetadata is not null,
                "ShouldApplyHostNameMetadata must not be null."
            );
        services.TryAddSingleton(Directory);
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IServiceEndpointProviderFactory, SwimServiceEndpointProviderFactory>()
        );
        return services;
    }

    private static ServiceDirectory Directory(IServiceProvider services)
    {
        var name = services.GetRequiredService<IOptions<SwimServiceEndpointProviderOptions>>().Value.Cluster;
        var cluster = (
            name.Length == 0
                ? services.GetService<ISwimCluster>()
                : services.GetKeyedService<ISwimCluster>(name)
        )
            ?? throw new InvalidOperationException(
                name.Length == 0
                    ? "There is no cluster to find services in. Call services.AddSwim()."
                    : $"There is no cluster '{name}' to find services in. Call services.AddSwim(\"{name}\")."
            );

        var logger = services.GetRequiredService<ILoggerFactory>().CreateLogger("Swim.ServiceDiscovery");
        return new ServiceDirectory(cluster, cluster.CreateLogger(logger));
    }
}
