namespace Swim.Caching.Tests.Simulated;

/// <summary>R21.7: an operator clears a cache with an event.</summary>
public sealed class CacheEventTests : CacheTest
{
    [Fact]
    public void An_event_with_the_name_of_the_cache_clears_all_memories()
    {
        var caches = Form(2);
        caches[0].Machine.Publish(VirtualCache.Topic);
        Read(2);

        Assert.All(caches, cache => Assert.Equal("Requested", ClearingsOf(cache)));
    }

    [Fact]
    public void Missed_events_clear_nothing()
    {
        var cache = Form(2)[0];
        cache.Inject(keeper => keeper.Received(new ClusterEvent("", default, default, 0, Missed: 1)));

        Assert.Equal("", ClearingsOf(cache));
    }
}
