using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Text;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Caching;

/// <summary>Puts a cluster cache in the place of each of Microsoft's <see cref="HybridCache"/> registrations that has a service key.</summary>
internal sealed class KeyedCaches
{
    // Limits the keyed caches that are included automatically, because each uses one of the member's 256 message names. A further cache fails the start.
    private const int MaxTakenUnasked = 100;

    private readonly IServiceCollection _services;
    private readonly Dictionary<object, CacheRegistration> _taken = [];
    private readonly HashSet<object> _takenUnasked = [];
    private readonly HashSet<object> _ofOtherClasses = [];
    private bool _areOthersMeantToBeLocal;
    private bool _areAllMeantToBeShared;

    private KeyedCaches(IServiceCollection services) => _services = services;

    public static KeyedCaches Of(ISwimBuilder builder)
    {
        var services = builder.Services;
        var known = services.FirstOrDefault(service => service.ServiceType == typeof(KeyedCaches));

        if (known?.ImplementationInstance is not KeyedCaches caches)
        {
            caches = new KeyedCaches(services);
            services.AddSingleton(caches);
            OptionsWatch<MemoryDistributedCacheOptions>.AddTo(services);
            services.AddSingleton(_ => new CreatedCaches());
            services.AddSingleton<IPostConfigureOptions<HybridCacheOptions>>(provider =>
                provider.GetRequiredService<CreatedCaches>()
            );
            CacheRegistration.AddCheck(builder, caches.FindProblems);
            services.AddSingleton<IHostedService>(provider => new StartReport(caches, provider));
        }

        return caches;
    }

    /// <summary>Takes over the keyed caches that are registered so far, each under a topic that includes its key.</summary>
    public void AddAll(ISwimBuilder builder, ClusterCacheOptions options)
    {
        if (!options.IncludeKeyedCaches)
        {
            _areOthersMeantToBeLocal = true;
            return;
        }

        _areAllMeantToBeShared = true;
        _ofOtherClasses.UnionWith(
            Keys().Where(key => !_taken.ContainsKey(key) && MayWrapMicrosofts(Last(key)!))
        );

        foreach (var key in LeftOut().Where(key => key != KeyedService.AnyKey).Take(MaxTakenUnasked).ToList())
        {
            if (!_taken.ContainsKey(key) && !CacheRegistration.IsTaken(builder, TopicOf(options, key)))
            {
                Add(builder, key, options);
                _takenUnasked.Add(key);
            }
        }
    }

    /// <summary>Takes over the cache of a key, or gives it other options if that has been done.</summary>
    /// <exception cref="InvalidOperationException">The cache is not Microsoft's, or another one has its name.</exception>
    public void Add(ISwimBuilder builder, object key, ClusterCacheOptions options)
    {
        var topic = TopicOf(options, key);
        _takenUnasked.Remove(key);

        if (_taken.TryGetValue(key, out var registration))
        {
            registration.Change(builder, topic, options);
        }
        else
        {
            if (Last(key) is null)
            {
                _services.AddKeyedHybridCache(key);
            }

            if (!IsMicrosofts(Last(key)!))
            {
                throw CachingBuilderExtensions.OtherCache<HybridCache>(
                    nameof(CachingBuilderExtensions.AddKeyedClusterCache)
                );
            }

            registration = CacheRegistration.Add(builder, topic, options, services => Resolve(services, key));
            _taken[key] = registration;
        }

        if (Last(key) is { } inner && IsMicrosofts(inner))
        {
            Replace(inner, registration);
        }
    }

    private static bool IsMicrosofts(ServiceDescriptor service) =>
        service.KeyedImplementationFactory?.Target?.GetType().Assembly == typeof(HybridCacheOptions).Assembly;

    /// <summary>
    /// Whether another library's factory creates the cache, as for a wrapper. FusionCache's adapter is excepted, because it has its own backplane.
    /// </summary>
    private static bool MayWrapMicrosofts(ServiceDescriptor service) =>
        !IsMicrosofts(service)
        && service.KeyedImplementationFactory is { } factory
        && factory.Target?.GetType().Assembly.GetName().Name != "ZiggyCreatures.FusionCache";

    /// <summary>Returns the topic of a keyed cache. A key that does not fit into the name of a message is replaced by its hash.</summary>
    private static string TopicOf(ClusterCacheOptions options, object key)
    {
        var text = FormattableString.Invariant($"{key}");
        var topic = $"cache.{options.Name}/{text}";
        return topic.Length <= SharedItem.MaxKeyLength && Ascii.IsValid(text)
            ? topic
            : $"cache.{options.Name}/{XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(text)):x8}";
    }

    private static string AdviceFor(object key) =>
        key == KeyedService.AnyKey
            ? "Call AddKeyedClusterCache for each key that is used"
            : "Call AddKeyedClusterCache with this key, after AddKeyedHybridCache";

    /// <summary>Whether creating the service of a key creates Microsoft's cache of that key, which Swim has not taken over.</summary>
    private static bool WrapsMicrosofts(IServiceProvider services, object key)
    {
        try
        {
            using var scope = services.CreateScope();
            scope.ServiceProvider.GetRequiredKeyedService<HybridCache>(key);
        }
#pragma warning disable CA1031 // A wrapper may need a request, as for its tenant. Any real error recurs when the application uses it.
        catch (Exception)
#pragma warning restore CA1031
        {
            // The wrapper may have created its inner cache before it failed.
        }

        return services.GetRequiredService<CreatedCaches>().Has($"{key}");
    }

    /// <summary>Names the caches that the application has asked to share, and whose removals would stay local.</summary>
    private string? FindProblems(IServiceProvider services)
    {
        // The keys of AnyKey are unknown, so the application may have named all that it uses.
        var late = LeftOut()
            .Where(key =>
                _taken.ContainsKey(key)
                || (_areAllMeantToBeShared && (key != KeyedService.AnyKey || _taken.Count == 0))
            )
            .Select(key =>
                $"Removals from the HybridCache with the key {key} would not reach other instances. {AdviceFor(key)}."
            );
        var wrapped = Keys()
            .Where(key =>
                _areAllMeantToBeShared
                && !_taken.Keys.Any(taken => $"{taken}" == $"{key}")
                && MayWrapMicrosofts(Last(key)!)
                && WrapsMicrosofts(services, key)
            )
            .Select(key =>
                $"The HybridCache with the key {key} wraps a cache of AddKeyedHybridCache, whose removals would not reach other instances. Call AddClusterCache or AddKeyedClusterCache before you wrap that cache."
            );
        List<string> problems = [.. late, .. wrapped];

        return problems.Count == 0
            ? null
            : string.Join(
                '\n',
                problems.Append(
                    "To keep the keyed caches local that AddKeyedClusterCache does not name, set IncludeKeyedCaches to false."
                )
            );
    }

    private void Replace(ServiceDescriptor inner, CacheRegistration registration)
    {
        var key = inner.ServiceKey;
        _services.Remove(inner);
        _services.AddKeyedSingleton(key, Create);
        _services.AddKeyedSingleton<HybridCache>(key, (services, _) =>
            services.GetRequiredKeyedService<ClusterHybridCache>(key)
        );

        ClusterHybridCache Create(IServiceProvider services, object? _)
        {
            var backplane = registration.BackplaneOf(services);
            return backplane.Attach(
                new ClusterHybridCache(backplane, services, levels =>
                    (HybridCache)inner.KeyedImplementationFactory!(levels, key)
                )
            );
        }
    }

    private static void Resolve(IServiceProvider services, object key) =>
        services.GetRequiredKeyedService<ClusterHybridCache>(key);

    private ServiceDescriptor? Last(object key) =>
        _services.LastOrDefault(service =>
            service.ServiceType == typeof(HybridCache) && key.Equals(service.ServiceKey)
        );

    /// <summary>The keys under which the container gives out Microsoft's cache itself.</summary>
    private IEnumerable<object> LeftOut() => Keys().Where(key => IsMicrosofts(Last(key)!));

    private IEnumerable<object> Keys() =>
        _services
            .Where(service => service.ServiceType == typeof(HybridCache))
            .Select(service => service.ServiceKey)
            .OfType<object>()
            .Distinct();

    /// <summary>Notes which keyed caches of Microsoft's exist. Each reads the options that are named after its key when it is created.</summary>
    private sealed class CreatedCaches : IPostConfigureOptions<HybridCacheOptions>
    {
        private readonly ConcurrentDictionary<string, bool> _names = [];

        public bool Has(string key) => key.Length > 0 && _names.ContainsKey(key);

        public void PostConfigure(string? name, HybridCacheOptions options) => _names[name ?? ""] = true;
    }

    /// <summary>Logs the keyed caches that were included automatically, and warns of those that may have been left out by mistake.</summary>
    private sealed class StartReport(KeyedCaches caches, IServiceProvider services) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            var logger = CacheRegistration.LoggerOf(services);

            foreach (var key in caches._takenUnasked)
            {
                CacheLog.TakenUnasked(logger, key);
            }

            if (caches._areOthersMeantToBeLocal)
            {
                return Task.CompletedTask;
            }

            foreach (var key in caches._ofOtherClasses.Except(caches._taken.Keys))
            {
                CacheLog.MayBeLeftOut(logger, key);
            }

            foreach (var key in caches.LeftOut())
            {
                CacheLog.LeftOut(logger, $"{key}", AdviceFor(key));
            }

            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
