using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// Extension methods that register caches whose removals propagate to all instances of a service.
/// </summary>
public static class CachingBuilderExtensions
{
    /// <summary>
    /// Registers a <see cref="HybridCache"/> whose <c>RemoveAsync</c>, <c>RemoveByTagAsync</c> and
    /// <c>SetAsync</c> invalidate the entry on all instances.
    /// </summary>
    /// <remarks>
    /// Set options and serializers with <c>AddHybridCache</c> as usual, before or after this call. The method
    /// also applies to each cache that <c>AddKeyedHybridCache</c> registered before it, unless
    /// <see cref="ClusterCacheOptions.IncludeKeyedCaches"/> is false. A later keyed cache needs
    /// <see cref="AddKeyedClusterCache"/>, or the host fails to start.
    /// </remarks>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">
    /// The method was already called, or the service has a cache other than Microsoft's. Wrap the cache only
    /// after this call.
    /// </exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwim().AddClusterCache();
    /// </code>
    /// </example>
    public static ISwimBuilder AddClusterCache(
        this ISwimBuilder builder,
        Action<ClusterCacheOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = CacheRegistration.OptionsOf(configure);
        builder.Services.AddHybridCache();
        var inner = RemoveRegistration<HybridCache>(
            builder.Services,
            typeof(HybridCacheOptions),
            nameof(AddClusterCache)
        );

        ReplacedService<HybridCache>.Add(
            builder,
            $"cache.{options.Name}",
            options,
            (services, backplane) => new ClusterHybridCache(backplane, services, CreateInner),
            () => OtherCache<HybridCache>(nameof(AddClusterCache))
        );
        KeyedCaches.Of(builder).AddAll(builder, options);
        return builder;

        HybridCache CreateInner(IServiceProvider levels) =>
            (HybridCache)(
                inner.ImplementationFactory?.Invoke(levels)
                ?? ActivatorUtilities.CreateInstance(levels, inner.ImplementationType!)
            );
    }

    /// <summary>
    /// Registers a keyed <see cref="HybridCache"/> whose removals propagate to the caches with the same
    /// service key on all instances.
    /// </summary>
    /// <remarks>If you set the cache's options with <c>AddKeyedHybridCache</c>, call that first.</remarks>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="serviceKey">The key, whose <c>ToString()</c> must be the same at all instances.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">The service has a cache other than Microsoft's under this key.</exception>
    public static ISwimBuilder AddKeyedClusterCache(
        this ISwimBuilder builder,
        object serviceKey,
        Action<ClusterCacheOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(serviceKey);
        Bounds.Require(
            serviceKey != KeyedService.AnyKey,
            nameof(serviceKey),
            "must be one key, and not AnyKey"
        );
        KeyedCaches.Of(builder).Add(builder, serviceKey, CacheRegistration.OptionsOf(configure));
        return builder;
    }

    /// <summary>
    /// Registers an <see cref="IMemoryCache"/> whose <c>Remove</c> also removes the entry on all other
    /// instances, if its key is a string.
    /// </summary>
    /// <remarks>Set the cache's own options with <c>AddMemoryCache</c>.</remarks>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <param name="keyPrefix">
    /// Only keys with this prefix are removed on other instances, or cleared locally when removals may have
    /// been missed; empty for all keys.
    /// </param>
    /// <example>
    /// <code>
    /// builder.Services.AddSwim().AddClusterMemoryCache();
    /// </code>
    /// </example>
    /// <inheritdoc cref="AddClusterCache"/>
    public static ISwimBuilder AddClusterMemoryCache(
        this ISwimBuilder builder,
        Action<ClusterCacheOptions>? configure = null,
        string keyPrefix = ""
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(keyPrefix);
        var options = CacheRegistration.OptionsOf(configure);
        builder.Services.AddMemoryCache();
        RemoveRegistration<IMemoryCache>(
            builder.Services,
            typeof(MemoryCache),
            nameof(AddClusterMemoryCache)
        );

        ReplacedService<IMemoryCache>.Add(
            builder,
            $"memory-cache.{options.Name}",
            options,
            (services, backplane) =>
                new ClusterMemoryCache(
                    backplane,
                    new MemoryCache(services.GetRequiredService<IOptions<MemoryCacheOptions>>()),
                    keyPrefix
                ),
            () => OtherCache<IMemoryCache>(nameof(AddClusterMemoryCache))
        );
        return builder;
    }

    /// <summary>
    /// Connects an application's own cache to the other instances. Each text that one instance gives to
    /// <see cref="ISwimInvalidationPublisher{THandler}"/> reaches the handlers of the others.
    /// </summary>
    /// <remarks>
    /// Within <see cref="ClusterCacheOptions.MaxStaleTime"/>, each handler gets the text or is told to clear
    /// everything. A further cache needs its own handler class and <see cref="ClusterCacheOptions.Name"/>.
    /// </remarks>
    /// <param name="builder">The builder that <c>AddSwim</c> returned.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <typeparam name="THandler">The handler, which is registered as a singleton unless it is one already.</typeparam>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">An option is out of bounds; the message names it and its bound.</exception>
    /// <exception cref="InvalidOperationException">The method was already called for this handler or this name.</exception>
    /// <example>
    /// <code>
    /// builder.Services.AddSwim().AddClusterInvalidation&lt;CatalogCache&gt;();
    /// </code>
    /// </example>
    public static ISwimBuilder AddClusterInvalidation<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler
    >(this ISwimBuilder builder, Action<ClusterCacheOptions>? configure = null)
        where THandler : class, ISwimInvalidationHandler
    {
        ArgumentNullException.ThrowIfNull(builder);
        InvalidationRegistration<THandler>.Add(builder, CacheRegistration.OptionsOf(configure));
        return builder;
    }

    internal static InvalidOperationException OtherCache<TService>(string call) =>
        new(
            $"The service has another {typeof(TService).Name} than Microsoft's. Add it to the cluster once, and register no other. To wrap the cache, call {call} first, and give your wrapper the cache of that registration when you create it."
        );

    /// <summary>Removes the registration of a cache, which must come from the library that has this type.</summary>
    private static ServiceDescriptor RemoveRegistration<TService>(
        IServiceCollection services,
        Type library,
        string call
    )
    {
        var known = services.Last(service =>
            service.ServiceType == typeof(TService) && !service.IsKeyedService
        );

        if (
            (known.ImplementationType ?? known.ImplementationFactory?.Target?.GetType())?.Assembly
            != library.Assembly
        )
        {
            throw OtherCache<TService>(call);
        }

        services.Remove(known);
        return known;
    }
}
