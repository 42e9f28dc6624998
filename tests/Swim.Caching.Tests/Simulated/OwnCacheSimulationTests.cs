namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.8: an application's own caches in the fault simulation, with handlers that sometimes throw or hang.</summary>
public sealed class OwnCacheSimulationTests()
    : SimulationTests(new(run => new CacheWorkload(run) { HasOwnCaches = true }), FixedSeeds.OwnCaches);
