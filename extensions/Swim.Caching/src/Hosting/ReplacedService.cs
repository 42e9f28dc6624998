using Microsoft.Extensions.DependencyInjection;
using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// A cache of Swim that replaces a service of Microsoft's. The application may wrap that service afterwards, so the class that the container returns does not
/// tell whether Swim's cache is in use. The cache is in use if creating the service has resolved the cache.
/// </summary>
/// <typeparam name="TService">The type under which the application gets the cache.</typeparam>
internal sealed class ReplacedService<TService>
    where TService : class
{
    private volatile bool _wasAskedFor;

    /// <summary>Registers the cache with its backplane.</summary>
    /// <param name="create">Creates the cache, once for each container.</param>
    /// <param name="unused">Returns the error for a host whose service does not use the cache.</param>
    public static CacheRegistration Add<TCache>(
        ISwimBuilder builder,
        string topic,
        ClusterCacheOptions options,
        Func<IServiceProvider, Backplane, TCache> create,
        Func<InvalidOperationException> unused
    )
        where TCache : class, TService, ILocalCache
    {
        var registration = CacheRegistration.Add(builder, topic, options, RequireUse);
        builder.Services.AddSingleton(_ => new ReplacedService<TService>());
        builder.Services.AddSingleton(services =>
        {
            var backplane = registration.BackplaneOf(services);
            return backplane.Attach(create(services, backplane));
        });

        // A wrapper may call this factory any number of times, so the cache has a registration of its own.
        builder.Services.AddSingleton<TService>(services =>
        {
            Of(services)._wasAskedFor = true;
            return services.GetRequiredService<TCache>();
        });
        return registration;

        void RequireUse(IServiceProvider services)
        {
            services.GetRequiredService<TCache>();

            if (TryCreateService(services) && !Of(services)._wasAskedFor)
            {
                throw unused();
            }
        }
    }

    private static ReplacedService<TService> Of(IServiceProvider services) =>
        services.GetRequiredService<ReplacedService<TService>>();

    private static bool TryCreateService(IServiceProvider services)
    {
        try
        {
            using var scope = services.CreateScope();
            scope.ServiceProvider.GetRequiredService<TService>();
            return true;
        }
#pragma warning disable CA1031 // A wrapper may need a request, as for its tenant. Any real error recurs when the application uses it.
        catch (Exception)
#pragma warning restore CA1031
        {
            return false;
        }
    }
}
