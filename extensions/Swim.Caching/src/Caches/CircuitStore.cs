using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Swim.Caching;

/// <summary>
/// Microsoft's cache over a memory that is never cleared, for the circuits that Blazor persists in the service's <see cref="HybridCache"/>.
/// Without a second level, such an entry is the only copy: nothing can load it again, and no other instance can make it old.
/// </summary>
#pragma warning disable CA1001 // The memory holds nothing but its entries.
internal sealed class CircuitStore : IKeyedServiceProvider
#pragma warning restore CA1001
{
    // The tag that Blazor passes with each read and write of a circuit. Blazor's constant is not public.
    private const string Tag = "Microsoft.AspNetCore.Components.Server.PersistedCircuitState";

    private readonly CacheLevels _levels;
    private readonly MemoryCache _memory;

    /// <param name="levels">Levels without a second level, which supply all services except the memory.</param>
    /// <param name="create">Creates Microsoft's cache from the services that it is given.</param>
    public CircuitStore(CacheLevels levels, Func<IServiceProvider, HybridCache> create)
    {
        _levels = levels;
        _memory = new MemoryCache(levels.GetRequiredService<IOptions<MemoryCacheOptions>>());
        Cache = create(this);
    }

    public HybridCache Cache { get; }

    /// <summary>Whether the tags are those of a Blazor circuit. The check enumerates nothing, because every read makes it.</summary>
    public static bool IsCircuit(IEnumerable<string>? tags) => tags is string[] and [Tag];

    public void Remove(in Removal removal)
    {
        if (removal.Kind != RemovalKind.Tag)
        {
            _memory.Remove(removal.Name);
        }
        else if (removal.Name is Tag or "*")
        {
            // Microsoft's cache would remember each removed tag permanently.
            _memory.Clear();
        }
    }

    public object? GetService(Type serviceType) =>
        serviceType == typeof(IServiceProvider) ? this
        : serviceType == typeof(IMemoryCache) ? _memory
        : _levels.GetService(serviceType);

    public object? GetKeyedService(Type serviceType, object? serviceKey) =>
        _levels.GetKeyedService(serviceType, serviceKey);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        _levels.GetRequiredKeyedService(serviceType, serviceKey);
}
