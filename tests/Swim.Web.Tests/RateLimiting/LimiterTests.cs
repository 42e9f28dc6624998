using System.Threading.RateLimiting;
using Polly;
using Polly.RateLimiting;

namespace Swim.Web.Tests.RateLimiting;

/// <summary>The cluster's limiters as <see cref="RateLimiter"/>s, without the middleware.</summary>
public sealed class LimiterTests
{
    private static FixedWindowRateLimiterOptions Two =>
        new()
        {
            PermitLimit = 2,
            Window = TimeSpan.FromHours(1),
            QueueLimit = 2,
        };

    [Fact]
    public async Task The_pipelines_of_all_instances_share_one_limit()
    {
        await using var sites = new LimitedSites();
        await sites.StartAsync();
        var options = new SlidingWindowRateLimiterOptions
        {
            PermitLimit = 3,
            Window = TimeSpan.FromHours(1),
            SegmentsPerWindow = 6,
        };
        var pipelines = sites.All.ConvertAll(site =>
            new ResiliencePipelineBuilder()
                .AddRateLimiter(site.Services.GetSwimRateLimit("partner").CreateSlidingWindowLimiter(options))
                .Build()
        );

        await Assert.AllAsync(pipelines, async one => await one.ExecuteAsync(_ => default, Deadline.Token));
        var refusal = await Assert.ThrowsAsync<RateLimiterRejectedException>(async () =>
            await pipelines[0].ExecuteAsync(_ => default, Deadline.Token)
        );
        Assert.InRange(refusal.RetryAfter!.Value.TotalMinutes, 55, 60);
    }

    [Fact]
    public async Task A_waiting_request_ends_with_its_token_or_with_its_limiter()
    {
        await using var sites = new LimitedSites();
        await sites.StartAsync(1);
        using var cancellation = new CancellationTokenSource();
        var limiter = sites.All[0].Services.GetSwimRateLimit("two").CreateFixedWindowLimiter(Two);
        Assert.True(limiter.AttemptAcquire(2).IsAcquired);
        var cancelled = limiter.AcquireAsync(1, cancellation.Token).AsTask();
        var abandoned = limiter.AcquireAsync(1, Deadline.Token).AsTask();
        var statistics = limiter.GetStatistics()!;
        Assert.Equal(
            (0, 2, 1),
            (
                statistics.CurrentAvailablePermits,
                statistics.CurrentQueuedCount,
                statistics.TotalSuccessfulLeases
            )
        );

        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            cancelled.Within("the request is cancelled")
        );
        await limiter.DisposeAsync();
        Assert.False((await abandoned.Within("the request ends")).IsAcquired);
        Assert.Throws<ObjectDisposedException>(() => limiter.AttemptAcquire());
    }

    [Fact]
    public async Task A_lease_that_is_disposed_twice_releases_its_permit_once()
    {
        await using var sites = new LimitedSites();
        await sites.StartAsync(1);
        using var limiter = sites
            .All[0]
            .Services.GetSwimRateLimit("two")
            .CreateConcurrencyLimiter(new() { PermitLimit = 2 });
        using var kept = limiter.AttemptAcquire();
        var released = limiter.AttemptAcquire();
        released.Dispose();
        released.Dispose();

        Assert.False(limiter.AttemptAcquire(2).IsAcquired);
        Assert.True(limiter.AttemptAcquire().IsAcquired);
    }

    [Fact]
    public async Task A_partitioned_limiter_drops_its_partitions_and_the_counts_stay()
    {
        await using var sites = new LimitedSites();
        await sites.StartAsync(1);
        var limit = sites.All[0].Services.GetSwimRateLimit("two");
        var created = 0;
        using var limiter = PartitionedRateLimiter.Create<int, int>(key =>
            limit.GetFixedWindowLimiter(key, _ => ++created > 0 ? Two : null!)
        );
        Assert.True(limiter.AttemptAcquire(7, 2).IsAcquired);

        await Deadline.UntilAsync(
            () => !limiter.AttemptAcquire(7).IsAcquired && created > 1,
            () => "the partition is made again"
        );
    }

    [Fact]
    public async Task Mistakes_get_errors_that_say_what_to_write()
    {
        await using var bare = await TestHost.StartMemberAsync();
        await using var sites = new LimitedSites();
        await sites.StartAsync(1);
        var services = sites.All[0].Services;
        var limit = services.GetSwimRateLimit("two");

        AssertFails("AddClusterRateLimits()", () => bare.Services.GetSwimRateLimit("two"));
        AssertFails("from 1 to 64 characters", () => services.GetSwimRateLimit(""));
        AssertFails("Window must be more than zero", () =>
            limit.CreateFixedWindowLimiter(new() { PermitLimit = 1 })
        );
        AssertFails("PermitLimit must be more than zero", () => limit.CreateConcurrencyLimiter(new()));
        AssertFails("SegmentsPerWindow must be from 1 to 3600", () =>
            limit.CreateSlidingWindowLimiter(new() { PermitLimit = 1, Window = Two.Window })
        );
        AssertFails("permitCount", () => limit.CreateFixedWindowLimiter(Two).AttemptAcquire(3));
        AssertFails("override ToString", () =>
            limit.GetFixedWindowLimiter(new object(), _ => Two).Factory(new object())
        );
        AssertFails("into the partition key", () =>
            Enumerable.Range(0, 256).Select(i => services.GetSwimRateLimit($"{i}")).ToList()
        );
        AssertFails("OwnerTimeout must be", () =>
            new ServiceCollection().AddSwim().AddClusterRateLimits(one => one.OwnerTimeout = default)
        );

        var twice = new ServiceCollection();
        twice.AddSwim().AddClusterRateLimits().AddClusterRateLimits();
        AssertFails("Only one member", () => twice.AddSwim("other").AddClusterRateLimits());

        static void AssertFails(string advice, Func<object> mistake) =>
            Assert.Contains(advice, Assert.ThrowsAny<SystemException>(mistake).Message);
    }
}
