using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace Swim.Caching;

/// <summary>
/// Puts the backplane, and wrappers of the memory and the locker, into FusionCache's builder. The wrappers go in when the cache is built,
/// because the user may choose a memory or a locker after the backplane.
/// </summary>
internal sealed class CacheSetup(IFusionCacheBuilder builder)
{
    private bool _hasWrapped;

    public FusionBackplane BackplaneOf(IServiceProvider services) =>
        services.GetRequiredKeyedService<FusionBackplane>(this);

    public void Install()
    {
        Func<IServiceProvider, IFusionCacheBackplane> create = BackplaneOf;
        builder.WithBackplane(create);
        builder.SetupOptionsAction += options =>
        {
            // A later call may have chosen another backplane, or none.
            if (!_hasWrapped && (builder.UseRegisteredBackplane || builder.BackplaneFactory == create))
            {
                _hasWrapped = true;
                builder.WithBackplane(create);
                Wrap(options);
            }
        };
    }

    private static Func<IServiceProvider, T?> Chosen<T>(
        bool isRegistered,
        object? key,
        Func<IServiceProvider, T>? create,
        T? given,
        bool isRequired
    )
        where T : class =>
        services =>
        {
            var chosen =
                !isRegistered ? create?.Invoke(services) ?? given
                : key is null ? services.GetService<T>()
                : services.GetKeyedService<T>(key);
            return chosen is null && isRequired
                ? throw new InvalidOperationException(
                    $"The FusionCache was told to use an {typeof(T).Name}, but the service has none."
                )
                : chosen;
        };

    /// <summary>
    /// Returns the chosen memory, or null if the cache needs its own. The memory of AddClusterMemoryCache is not used, because it would send each removal
    /// again.
    /// </summary>
    private static MemoryCache? Shareable(IMemoryCache? chosen) =>
        chosen switch
        {
            null or ClusterMemoryCache => null,
            MemoryCache memory => memory,
            _ => throw new InvalidOperationException(
                $"WithSwimBackplane cannot clear a {chosen.GetType().Name}. Give the FusionCache a MemoryCache, or no memory."
            ),
        };

    private void Wrap(FusionCacheOptions options)
    {
        var memoryOf = Chosen(
            builder.UseRegisteredMemoryCache,
            builder.MemoryCacheServiceKey,
            builder.MemoryCacheFactory,
            builder.MemoryCache,
            builder.ThrowIfMissingMemoryCache
        );
        var lockerOf = Chosen(
            builder.UseRegisteredMemoryLocker,
            builder.MemoryLockerServiceKey,
            builder.MemoryLockerFactory,
            builder.MemoryLocker,
            builder.ThrowIfMissingMemoryLocker
        );

        builder.WithMemoryCache(services =>
            CreateMemory(BackplaneOf(services), Shareable(memoryOf(services)), options)
        );
        builder.WithMemoryLocker(services => new LoadLocker(
            lockerOf(services) ?? new KeyLocker(),
            BackplaneOf(services).Loads
        ));
        Action<IServiceProvider, IFusionCache> serve = (services, cache) =>
            BackplaneOf(services).Serve(cache);
        builder.PostSetupAction = serve + builder.PostSetupAction;
    }

    /// <summary>Adjusts the options and creates the memory. The options are final at this point, and the cache has not copied them yet.</summary>
    private FusionMemory CreateMemory(
        FusionBackplane backplane,
        MemoryCache? shared,
        FusionCacheOptions options
    )
    {
        // Subscribing takes no time, and a cache that is used before it has subscribed would miss messages.
        options.WaitForInitialBackplaneSubscribe = true;

        // FusionCache assumes that any memory it is given is shared, and would warn that keys may collide.
        if (shared is null && !SharesKeysElsewhere())
        {
            options.MissingCacheKeyPrefixWarningLogLevel = LogLevel.None;
        }

        return backplane.CreateMemory(shared, options);
    }

    private bool SharesKeysElsewhere() =>
        builder
            is not {
                UseRegisteredDistributedCache: false,
                DistributedCache: null,
                DistributedCacheFactory: null,
                UseRegisteredDistributedLocker: false,
                DistributedLocker: null,
                DistributedLockerFactory: null,
            };
}
