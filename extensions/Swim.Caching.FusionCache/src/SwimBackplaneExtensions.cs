using System.IO.Hashing;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Swim.Host;
using ZiggyCreatures.Caching.Fusion;

namespace Swim.Caching;

/// <summary>
/// Extension methods that give FusionCache a backplane on the Swim cluster, so that it needs no server such
/// as Redis.
/// </summary>
public static class SwimBackplaneExtensions
{
    private const int MaxTopicLength = 80;

    /// <summary>
    /// Uses the Swim cluster as this cache's backplane, which propagates its changes to the caches with the
    /// same name on all instances.
    /// </summary>
    /// <remarks>
    /// Call <c>AddSwim</c> before or after this method. The backplane replaces one that is already
    /// registered. The in-memory cache is cleared when messages may have been lost.
    /// </remarks>
    /// <param name="builder">The builder that <c>AddFusionCache</c> returned.</param>
    /// <param name="configure">
    /// Sets the options; null for the defaults. <see cref="ClusterCacheOptions.WaitForAllInstances"/> makes only those callers wait whose
    /// entry options have <see cref="FusionCacheEntryOptions.AllowBackgroundBackplaneOperations"/> off.
    /// </param>
    /// <param name="cluster">The name that was given to <c>AddSwim</c>; empty for the default cluster.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">
    /// The method was already called for a cache of this name.
    /// </exception>
    public static IFusionCacheBuilder WithSwimBackplane(
        this IFusionCacheBuilder builder,
        Action<ClusterCacheOptions>? configure = null,
        string cluster = ""
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(cluster);
        var options = CacheRegistration.OptionsOf(configure);
        var setup = new CacheSetup(builder);
        var member = new Member(builder.Services, cluster);
        var registration = CacheRegistration.Add(
            member,
            TopicOf(options.Name, builder.CacheName),
            options,
            services => setup.BackplaneOf(services)
        );

        builder.Services.AddKeyedSingleton(setup, (services, _) =>
        {
            RequireMember(services, cluster);
            var backplane = registration.BackplaneOf(services);
            return backplane.Attach(new FusionBackplane(backplane));
        });
        setup.Install();

        if (builder.CacheName == FusionCacheOptions.DefaultCacheName)
        {
            var own = DefaultCaches(builder.Services).LastOrDefault();
            CacheRegistration.AddCheck(member, _ => FindReplacement(builder.Services, own));
        }

        return builder;
    }

    private static IEnumerable<ServiceDescriptor> DefaultCaches(IServiceCollection services) =>
        services.Where(service =>
            service.ServiceType == typeof(IFusionCache)
            && !service.IsKeyedService
            && service.ImplementationFactory?.Method.Module.Assembly == typeof(IFusionCache).Assembly
        );

    /// <summary>Each call of <c>AddFusionCache</c> registers a new cache, and the container gives out the last.</summary>
    private static string? FindReplacement(IServiceCollection services, ServiceDescriptor? own) =>
        DefaultCaches(services).SkipWhile(cache => cache != own).Skip(1).Any()
            ? "A later call of AddFusionCache has replaced the cache that has WithSwimBackplane, so removals would not reach other instances. Call AddFusionCache once, or give each cache its own name."
            : null;

    private static void RequireMember(IServiceProvider services, string cluster)
    {
        if (
            services
                .GetService<IServiceProviderIsKeyedService>()
                ?.IsKeyedService(typeof(ISwimCluster), cluster) == false
        )
        {
            var argument = cluster is "" ? "" : $"\"{cluster}\"";
            throw new InvalidOperationException(
                $"WithSwimBackplane needs a member of the cluster. Call services.AddSwim({argument}) too."
            );
        }
    }

    /// <summary>Returns the topic of a cache. Names that do not fit into the name of a message are replaced by their hash.</summary>
    private static string TopicOf(string name, string cacheName)
    {
        var names = cacheName == FusionCacheOptions.DefaultCacheName ? name : $"{name}/{cacheName}";
        var topic = $"fusion-cache.{names}";
        return topic.Length <= MaxTopicLength && Ascii.IsValid(topic)
            ? topic
            : $"fusion-cache.{XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(names)):x16}";
    }

    private sealed record Member(IServiceCollection Services, string Name) : ISwimBuilder;
}
