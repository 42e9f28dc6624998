using System.Diagnostics.Metrics;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Swim.Web.Tests.RateLimiting.Differential;

/// <summary>Each row of the manual's table of differences is true: a few calls get the two results that it states.</summary>
public sealed class ListedDifferenceTests
{
    private static readonly LimitShape Window = new(LimiterKind.FixedWindow, 3)
    {
        Period = TimeSpan.FromMinutes(1),
    };
    private static readonly LimitShape Concurrency = new(LimiterKind.Concurrency, 1);

    // Each example runs once with Microsoft's limiters and once with Swim's.
    private static readonly Dictionary<
        string,
        (Func<Side, Task<object?>> Run, object? Microsoft, object? Swim)
    > Examples = new()
    {
        [Difference.Attempts] = (AttemptBlocksAsync, false, true),
        [Difference.FreePermits] = (Plain(FreePermitsElsewhere), 0L, 3L),
        [Difference.Totals] = (Plain(TotalOfAnotherKey), 0L, 1L),
        [Difference.Keys] = (SecondSpellingAsync, false, true),
        [Difference.Queues] = (Plain(QueuedAtTwoInstances), 1L, 2L),
        [Difference.Cancellation] = (Plain(QueuedBehindCancelled), 1L, 0L),
        [Difference.CancelledQuestion] = (Plain(CancelledRequestHasCounted), false, true),
        [Difference.IdleTime] = (Plain(IsIdleWhileAnotherInstanceHasUsedIt), false, true),
        [Difference.ZeroPermits] = (Plain(ZeroPermitsEndAtOnce), false, true),
        [Difference.WindowStart] = (Plain(GrantedAMinuteAfterCreation), true, false),
        [Difference.ManualRefills] = (Plain(RefillsWithoutBeingAsked), false, true),
        [Difference.FullBucket] = (Plain(TokensAfterABurst), 2L, 0L),
        [Difference.Metadata] = (Plain(RefusalOfAWindowHasAReason), false, true),
        [Difference.ConcurrencyRefusal] = (GrantedWhenTheReleaseComesLateAsync, false, true),
        [Difference.PartitionLife] = (Plain(UsedPartitionIsIdle), false, true),
        [Difference.Disposal] = (Plain(DisposedLimiterHasStatistics), false, true),
        [Difference.Segments] = (Plain(TakesManySegments), true, false),
        [Difference.RefusedRequests] = (side => CountedByGlobalLimiterAsync(side, limit: 3), 7L, 5L),
        [Difference.MiddlewareMetrics] = (CountsRequestsWithoutAPolicyAsync, false, true),
    };

    public static TheoryData<string> Rows => [.. Examples.Keys];

    [Fact]
    public void Each_row_has_an_example() => Assert.Equal(Examples.Keys.Order(), Difference.Listed.Order());

    [Theory, MemberData(nameof(Rows))]
    [Trait("Tier", "Slow")]
    public async Task The_example_of_a_row_shows_its_difference(string row)
    {
        var (run, microsoft, swim) = Examples[row];
        Assert.Equal(microsoft, await run(new Side(isSwim: false)));
        Assert.Equal(swim, await run(new Side(isSwim: true)));
    }

    private static Func<Side, Task<object?>> Plain<T>(Func<Side, T> run) =>
        side => Task.FromResult<object?>(run(side));

    private static long Free(RateLimiter limiter) => limiter.GetStatistics()!.CurrentAvailablePermits;

    private static void Queue(RateLimiter limiter, int permits, CancellationToken? token = null) =>
        _ = limiter.AcquireAsync(permits, token ?? Deadline.Token).AsTask();

    private static async Task<object?> AttemptBlocksAsync(Side side)
    {
        var attempt = side.Members.BeginAttempt(side.Pair(Window).Other);
        var blocks = !attempt.IsCompleted;
        side.Members.Run(0.1);
        Assert.True((await attempt.Within("the attempt ends")).IsAcquired);
        return blocks;
    }

    private static long FreePermitsElsewhere(Side side)
    {
        var (owner, other) = side.Pair(Window);
        owner.AttemptAcquire(3);
        return Free(other);
    }

    private static long TotalOfAnotherKey(Side side)
    {
        var limiter = side.Pair(Window).Owner;
        var unused = Window.Create(side.Limit, "another key");
        var before = unused.GetStatistics()!.TotalSuccessfulLeases;
        limiter.AttemptAcquire();
        return unused.GetStatistics()!.TotalSuccessfulLeases - before;
    }

    private static async Task<object?> SecondSpellingAsync(Side side)
    {
        await using var limiter = PartitionedRateLimiter.Create<string, string>(
            name => Window.Partition(side.Limit, name),
            StringComparer.OrdinalIgnoreCase
        );
        var spent = await side.Members.AcquireAsync(Window.Partition(side.Limit, "anna").Factory("anna"), 3);
        Assert.True(spent.IsAcquired);

        // Microsoft's limiter keeps the count in its partition, and Swim's does not.
        if (side.Limit is null)
        {
            limiter.AttemptAcquire("anna", 3);
        }

        var second = limiter.AcquireAsync("Anna", 1, Deadline.Token).AsTask();
        side.Members.Run(0.1);
        return (await second.Within("the second login ends")).IsAcquired;
    }

    private static long QueuedAtTwoInstances(Side side)
    {
        var (owner, other) = side.Pair(Window with { QueueLimit = 1 });
        owner.AttemptAcquire(3);
        Queue(owner, 1);
        Queue(other, 1);
        side.Members.Run(0.1);
        return new[] { owner, other }.Distinct().Sum(one => one.GetStatistics()!.CurrentQueuedCount);
    }

    private static long QueuedBehindCancelled(Side side)
    {
        var limiter = side.Pair(Window with { QueueLimit = 4 }).Owner;
        using var cancellation = new CancellationTokenSource();
        limiter.AttemptAcquire(2);
        Queue(limiter, 3, cancellation.Token);
        Queue(limiter, 1);
        cancellation.Cancel();
        side.Members.Run(0.01);
        return limiter.GetStatistics()!.CurrentQueuedCount;
    }

    private static bool CancelledRequestHasCounted(Side side)
    {
        var (owner, other) = side.Pair(Window);
        using var cancellation = new CancellationTokenSource();
        var request = other.AcquireAsync(1, cancellation.Token).AsTask();
        cancellation.Cancel();
        side.Members.Run(0.1);
        return !request.IsCompletedSuccessfully && Free(owner) < Window.Limit;
    }

    private static bool IsIdleWhileAnotherInstanceHasUsedIt(Side side)
    {
        var (owner, other) = side.Pair(Window);
        owner.AttemptAcquire(3);
        return other.IdleDuration.HasValue;
    }

    private static bool ZeroPermitsEndAtOnce(Side side)
    {
        var limiter = side.Pair(Window).Owner;
        limiter.AttemptAcquire(3);
        return limiter.AcquireAsync(0, Deadline.Token).AsTask().IsCompleted;
    }

    private static bool GrantedAMinuteAfterCreation(Side side)
    {
        var limiter = side.Pair(Window).Owner;
        side.Members.Run(30);
        limiter.AttemptAcquire(3);
        side.Members.Run(31);
        OriginalClock.Pass(limiter, Window.Period);
        return limiter.AttemptAcquire().IsAcquired;
    }

    private static bool RefillsWithoutBeingAsked(Side side)
    {
        var limiter = side.Pair(Window with { AutoReplenishment = false }).Owner;
        limiter.AttemptAcquire(3);
        side.Members.Run(61);
        return limiter.AttemptAcquire().IsAcquired;
    }

    /// <summary>The bucket gets a token in every four seconds. It is full for eight seconds, and is then emptied.</summary>
    private static long TokensAfterABurst(Side side)
    {
        var shape = new LimitShape(LimiterKind.TokenBucket, 3)
        {
            Period = TimeSpan.FromSeconds(8),
            AutoReplenishment = false,
        };
        var limiter = side.Pair(shape).Owner;
        side.Members.Run(8);
        OriginalClock.Pass(limiter, shape.Period);
        limiter.AttemptAcquire(3);
        side.Members.Run(0.1);
        OriginalClock.Pass(limiter, shape.Period + TimeSpan.FromSeconds(0.1));
        return Free(limiter);
    }

    private static bool RefusalOfAWindowHasAReason(Side side)
    {
        var limiter = side.Pair(Window).Owner;
        limiter.AttemptAcquire(3);
        side.Members.Run(30.5);
        var refusal = limiter.AttemptAcquire();
        Assert.True(refusal.TryGetMetadata(MetadataName.RetryAfter, out var wait));

        // Microsoft's time depends on the real clock.
        if (side.Limit is not null)
        {
            Assert.Equal(30.0, wait.TotalSeconds);
        }

        return refusal.TryGetMetadata(MetadataName.ReasonPhrase, out _);
    }

    private static async Task<object?> GrantedWhenTheReleaseComesLateAsync(Side side)
    {
        var (owner, other) = side.Pair(Concurrency);
        var held = await side.Members.AcquireAsync(other);
        var next = owner.AcquireAsync(1, Deadline.Token).AsTask();
        held.Dispose();
        side.Members.Run(0.1);
        return (await next.Within("the next request ends")).IsAcquired;
    }

    private static bool UsedPartitionIsIdle(Side side)
    {
        var key = side.Members.KeyOfFirstMember(Window);
        var limiter = Window.Partition(side.Limit, key).Factory(key);
        limiter.AttemptAcquire();
        return limiter.IdleDuration.HasValue;
    }

    private static bool DisposedLimiterHasStatistics(Side side)
    {
        var limiter = side.Pair(Window).Owner;
        limiter.Dispose();
        return Record.Exception(limiter.GetStatistics) is null;
    }

    private static bool TakesManySegments(Side side)
    {
        var options = new SlidingWindowRateLimiterOptions
        {
            PermitLimit = 1,
            Window = TimeSpan.FromDays(1),
            SegmentsPerWindow = 3_601,
        };
        return Record.Exception(() =>
            side.Limit?.CreateSlidingWindowLimiter(options) ?? new SlidingWindowRateLimiter(options)
        )
            is null;
    }

    /// <summary>Sends five requests through a global limiter of Microsoft's to a policy, and returns how many the global limiter has counted.</summary>
    private static async Task<object?> CountedByGlobalLimiterAsync(Side side, int limit)
    {
        await using var global = PartitionedRateLimiter.Create<HttpContext, string>(_ =>
            new LimitShape(LimiterKind.FixedWindow, 100).Partition(null, "")
        );
        await using var sites = new LimitedSites
        {
            Limits = limits =>
                limits
                    .AddPolicy("policy", context =>
                        new LimitShape(LimiterKind.FixedWindow, limit).Partition(
                            side.Limit is null ? null : context.GetSwimRateLimit("policy"),
                            ""
                        )
                    )
                    .GlobalLimiter = global,
            Map = app => app.MapGet("/", () => "").RequireRateLimiting("policy"),
        };
        await (side.Limit is null ? sites.StartWithoutSwimAsync() : sites.StartAsync(2));
        Assert.Equal(limit, await sites.GrantedAsync("/", 5));
        return global.GetStatistics(new DefaultHttpContext())!.TotalSuccessfulLeases;
    }

    private static async Task<object?> CountsRequestsWithoutAPolicyAsync(Side side)
    {
        await using var sites = new LimitedSites { Map = app => app.MapGet("/", () => { }) };
        await (side.Limit is null ? sites.StartWithoutSwimAsync() : sites.StartAsync(1));
        var factory = sites.All[0].Services.GetRequiredService<IMeterFactory>();
        using var requests = new Microsoft.Extensions.Diagnostics.Metrics.Testing.MetricCollector<long>(
            factory,
            "Microsoft.AspNetCore.RateLimiting",
            "aspnetcore.rate_limiting.requests"
        );
        await sites.GrantedAsync("/", 1);
        return requests.GetMeasurementSnapshot().Count > 0;
    }

    /// <summary>Microsoft's limiters or Swim's, of which the latter are on two members.</summary>
    private sealed class Side(bool isSwim)
    {
        public VirtualLimiters Members { get; } = new(2);

        /// <summary>The limit at the first member; null for Microsoft's limiters.</summary>
        public SwimRateLimit? Limit => isSwim ? Members.Limits[0] : null;

        /// <summary>Returns the limiter of one key at its owner and at another member. Microsoft's is one limiter for both.</summary>
        public (RateLimiter Owner, RateLimiter Other) Pair(LimitShape shape)
        {
            var key = Members.KeyOfFirstMember(shape);
            var owner = shape.Create(Limit, key);
            return (owner, isSwim ? shape.Create(Members.Limits[1], key) : owner);
        }
    }
}
