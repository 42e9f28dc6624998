using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Internal;
using Microsoft.Extensions.Time.Testing;
using Swim.Host;

namespace Swim.Caching.Tests;

/// <summary>A read of the cache asks the clock once, and the memory reuses that value. The tests call such a value a reading.</summary>
public sealed class MemoryClockTests
{
    private static readonly DateTimeOffset LongAgo = DateTimeOffset.UnixEpoch;

    [Fact]
    public void A_reading_serves_once()
    {
        var clock = new MemoryClock();

        ReadingThread.Current.Begin(TimeProvider.System, LongAgo.UtcTicks);

        Assert.Equal(LongAgo, clock.UtcNow);
        Assert.True(clock.UtcNow > LongAgo);
    }

    [Fact]
    public void A_reading_of_another_clock_than_the_systems_is_not_used()
    {
        ReadingThread.Current.Begin(new FakeTimeProvider(), LongAgo.UtcTicks);

        Assert.True(new MemoryClock().UtcNow > LongAgo);
    }

    [Fact]
    public async Task A_value_is_stored_with_the_time_after_its_load()
    {
        var builder = new HostApplicationBuilder(
            new HostApplicationBuilderSettings { DisableDefaults = true }
        );
        builder.Services.AddSwim().AddClusterCache(options => options.MaxStaleTime = TimeSpan.FromHours(1));
        using var host = builder.Build();
        var cache = host.Services.GetRequiredService<HybridCache>();

        await cache.GetOrCreateAsync("key", LoadForLong, cancellationToken: CancellationToken.None);
        var value = await cache.GetOrCreateAsync(
            "key",
            _ => ValueTask.FromResult("second"),
            cancellationToken: CancellationToken.None
        );

        Assert.Equal("first", value);

        // A read that skips the memory leaves its cached clock reading unused, and the load may then take any time.
        static ValueTask<string> LoadForLong(CancellationToken stop)
        {
            ReadingThread.Current.Begin(TimeProvider.System, LongAgo.UtcTicks);
            return ValueTask.FromResult("first");
        }
    }

    [Fact]
    public void The_memory_keeps_all_options_of_the_service()
    {
        var defaults = new MemoryCacheOptions();
        var options = new MemoryCacheOptions
        {
            CompactionPercentage = 0.5,
            ExpirationScanFrequency = TimeSpan.FromSeconds(7),
            Name = "shop",
            SizeLimit = 9,
            TrackLinkedCacheEntries = true,
            TrackStatistics = true,
        };

        var properties = typeof(MemoryCacheOptions)
            .GetProperties()
            .Where(property =>
                property.Name is not nameof(options.Clock)
                && !property.IsDefined(typeof(ObsoleteAttribute), inherit: false)
            );

        var copy = MemoryClock.AddTo(options);

        Assert.All(properties, property =>
            Assert.NotEqual(property.GetValue(defaults), property.GetValue(copy))
        );
        Assert.All(properties, property => Assert.Equal(property.GetValue(options), property.GetValue(copy)));
    }

    [Fact]
    public void A_clock_that_the_service_has_set_stays()
    {
        var clock = new SystemClock();

        Assert.Same(clock, MemoryClock.AddTo(new MemoryCacheOptions { Clock = clock }).Clock);
    }
}
