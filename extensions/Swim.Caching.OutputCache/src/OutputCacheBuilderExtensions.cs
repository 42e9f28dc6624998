using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;
using Swim.Host;

namespace Swim.Caching;

/// <summary>Extension methods that propagate output cache evictions to all instances of a service.</summary>
public static class OutputCacheBuilderExtensions
{
    /// <summary>
    /// Registers in-memory output caching whose <see cref="IOutputCacheStore.EvictByTagAsync"/> evicts the
    /// entries on all instances.
    /// </summary>
    /// <remarks>Set options and policies with <c>AddOutputCache</c>, before or after this call.</remarks>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">
    /// The method was already called, or the service has another store than Microsoft's memory store. If that
    /// store is added later, the start of the host throws this.
    /// </exception>
    public static ISwimBuilder AddClusterOutputCache(
        this ISwimBuilder builder,
        Action<ClusterCacheOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = CacheRegistration.OptionsOf(configure);
        var createMemory = ReplaceMemoryStore(builder.Services);
        var registration = ReplacedService<IOutputCacheStore>.Add(
            builder,
            $"output-cache.{options.Name}",
            options,
            (services, backplane) =>
                new ClusterOutputStore(backplane, () => (IOutputCacheStore)createMemory(services)),
            OtherStore
        );
        builder
            .Services.AddOptions<OutputCacheOptions>()
            .Configure<IServiceProvider>(
                (output, services) =>
                    output.AddBasePolicy(new RenderPolicy(registration.BackplaneOf(services)))
            );
        return builder;
    }

    private static Func<IServiceProvider, object> ReplaceMemoryStore(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(ClusterOutputStore)))
        {
            throw new InvalidOperationException(
                "A service has one output cache, so call AddClusterOutputCache once."
            );
        }

        services.AddOutputCache();
        var known = services.Last(service =>
            service.ServiceType == typeof(IOutputCacheStore) && !service.IsKeyedService
        );

        if (known.ImplementationFactory?.Method.Module.Assembly != typeof(OutputCacheOptions).Assembly)
        {
            throw OtherStore();
        }

        services.Remove(known);
        return known.ImplementationFactory;
    }

    private static InvalidOperationException OtherStore() =>
        new(
            "The service has another IOutputCacheStore than Microsoft's memory store. A shared store, such as Redis, already evicts "
                + "for all instances. Remove either that store or the call of AddClusterOutputCache. To wrap the memory store, "
                + "call AddClusterOutputCache first, and give your wrapper the store of that registration when you create it."
        );
}
