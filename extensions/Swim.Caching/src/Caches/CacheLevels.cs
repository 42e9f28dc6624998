using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Swim.Host;

namespace Swim.Caching;

/// <summary>
/// Microsoft's <c>HybridCache</c> with its first level (a private memory) and its second level (the distributed cache). That cache cannot clear only its
/// first level, nor forget the tags that it has read, so a clearing replaces this whole object. The cache resolves its levels from this provider, and all
/// other services from the container.
/// </summary>
#pragma warning disable CA1001 // Loads may still write to a memory that was replaced, and it holds nothing but its entries.
internal sealed class CacheLevels : IKeyedServiceProvider
#pragma warning restore CA1001
{
    private readonly IServiceProvider _services;
    private readonly Backplane _backplane;
    private readonly RecentWrites _writes;
    private readonly FirstLevel _first;

    /// <param name="services">The container.</param>
    /// <param name="create">Creates Microsoft's cache from the services that it is given.</param>
    /// <param name="backplane">The backplane of the cache.</param>
    /// <param name="writes">The writes to the second level, which outlast these levels.</param>
    public CacheLevels(
        IServiceProvider services,
        Func<IServiceProvider, HybridCache> create,
        Backplane backplane,
        RecentWrites writes
    )
    {
        _services = services;
        _backplane = backplane;
        _writes = writes;
        var options = services.GetRequiredService<IOptions<MemoryCacheOptions>>().Value;
        var memory = new MemoryCache(MemoryClock.AddTo(options));
        _first = new FirstLevel(backplane, memory);
        Cache = create(this);
    }

    public HybridCache Cache { get; }

    public GuardedMemory Memory => _first.Guarded;

    public bool HasSecondLevel { get; private set; }

    /// <summary>The class of a second level that other instances do not seem to share.</summary>
    public Type? DoubtfulSecondLevel { get; private set; }

    public object? GetService(Type serviceType) =>
        serviceType == typeof(IServiceProvider) ? this
        : serviceType == typeof(IMemoryCache) ? _first
        : serviceType == typeof(IDistributedCache) ? Wrap(_services.GetService<IDistributedCache>())
        : _services.GetService(serviceType);

    public object? GetKeyedService(Type serviceType, object? serviceKey) =>
        serviceType == typeof(IDistributedCache)
            ? Wrap(_services.GetKeyedService<IDistributedCache>(serviceKey))
            : ((IKeyedServiceProvider)_services).GetKeyedService(serviceType, serviceKey);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        serviceType == typeof(IDistributedCache)
            ? Wrap(_services.GetRequiredKeyedService<IDistributedCache>(serviceKey)) ?? (object)EmptyLevel()
            : _services.GetRequiredKeyedService(serviceType, serviceKey);

    /// <summary>A second level that stores nothing, for a cache that insists on having one.</summary>
    private static MemoryDistributedCache EmptyLevel() =>
        new(Options.Create(new MemoryDistributedCacheOptions { SizeLimit = 0 }));

    /// <summary>
    /// Wraps the distributed cache. Returns null if there is none, or if it is in this instance's memory, where it would keep what others have removed.
    /// </summary>
    private SecondLevel? Wrap(IDistributedCache? shared)
    {
        if (shared is null || shared.GetType() == typeof(MemoryDistributedCache))
        {
            return null;
        }

        HasSecondLevel = true;
        DoubtfulSecondLevel = OptionsWatch<MemoryDistributedCacheOptions>.SeemsWrappedBy(shared, _services)
            ? shared.GetType()
            : null;
        return shared is IBufferDistributedCache buffered
            ? new BufferedSecondLevel(buffered, _backplane.Removals, _writes)
            : new SecondLevel(shared, _backplane.Removals, _writes);
    }
}
