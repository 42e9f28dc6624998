using System.Threading.RateLimiting;
using Swim.Web.Tests.RateLimiting.Differential;

namespace Swim.Web.Tests.RateLimiting;

/// <summary>R27.5, R27.8, R27.10, R27.12: what a limiter that replaces one of Microsoft's says about itself, and the errors for likely mistakes.</summary>
public sealed class ConvertedLimiterTests
{
    private static readonly FixedWindowRateLimiterOptions Three = new()
    {
        PermitLimit = 3,
        Window = TimeSpan.FromHours(1),
    };
    private static readonly LimitShape Window = new(LimiterKind.FixedWindow, 3)
    {
        Period = TimeSpan.FromMinutes(1),
    };

    [Fact]
    public async Task R27_12_A_total_without_a_key_counts_all_users_in_whose_chains_it_is()
    {
        var limit = new VirtualLimiters(1).Limits[0];
        FixedWindowRateLimiterOptions eight = new() { PermitLimit = 8, Window = 2 * Three.Window };
        using var limiter = Partitioned(user =>
            RateLimiter.CreateChained(
                limit.CreateFixedWindowLimiter(user, Three),
                limit.CreateFixedWindowLimiter(eight)
            )
        );
        var granted = 0;

        for (var user = 0; user < 10; user++)
        {
            var lease =
                user % 2 == 0
                    ? limiter.AttemptAcquire($"{user}")
                    : await limiter.AcquireAsync($"{user}", 1, Deadline.Token);
            granted += lease.IsAcquired ? 1 : 0;
        }

        Assert.Equal(8, granted);
    }

    [Fact]
    public void R27_12_A_second_partition_without_a_key_throws_instead_of_sharing_the_count()
    {
        var limit = new VirtualLimiters(1).Limits[0];
        using var limiter = Partitioned(_ => limit.CreateFixedWindowLimiter(Three));
        Assert.True(limiter.AttemptAcquire("ann").IsAcquired);

        var error = Assert.Throws<InvalidOperationException>(() => limiter.AttemptAcquire("bob"));
        Assert.Contains("CreateFixedWindowLimiter(key, options)", error.Message);
        Assert.True(limiter.AttemptAcquire("ann", 2).IsAcquired);
    }

    [Fact]
    public void R27_12_Pipelines_chains_and_one_partition_at_a_time_share_a_count_without_a_key()
    {
        var members = new VirtualLimiters(1);
        var limit = members.Limits[0];
        FixedWindowRateLimiterOptions six = new() { PermitLimit = 6, Window = Three.Window };
        var shared = limit.CreateFixedWindowLimiter(six);
        using var chains = Partitioned(_ => RateLimiter.CreateChained(shared));
        Assert.True(limit.CreateFixedWindowLimiter(six).AttemptAcquire().IsAcquired);
        Assert.True(chains.AttemptAcquire("ann").IsAcquired);
        Assert.True(chains.AttemptAcquire("bob").IsAcquired);

        for (var i = 0; i < 4; i++)
        {
            using var single = Partitioned(_ => limit.CreateFixedWindowLimiter(six));
            Assert.Equal(i < 3, single.AttemptAcquire("all").IsAcquired);
        }

        using var idle = Partitioned(_ => limit.CreateFixedWindowLimiter(six));
        idle.AttemptAcquire("all");
        members.Run(11);
        Assert.False(idle.AttemptAcquire("successor").IsAcquired);
    }

    [Fact]
    public void R27_12_A_fifth_limiter_without_a_key_throws_unless_another_is_disposed()
    {
        var members = new VirtualLimiters(1);
        var limit = members.Limits[0];

        for (var i = 0; i < 10; i++)
        {
            limit.CreateFixedWindowLimiter(Three).Dispose();
            limit.CreateFixedWindowLimiter("", Three);
        }

        var four = Enumerable.Range(0, 4).Select(_ => limit.CreateFixedWindowLimiter(Three)).ToList();

        var error = Assert.Throws<InvalidOperationException>(() => limit.CreateFixedWindowLimiter(Three));
        Assert.Contains("CreateFixedWindowLimiter(key, options)", error.Message);
        four[0].Dispose();
        four[0].Dispose();
        Assert.True(limit.CreateFixedWindowLimiter(Three).AttemptAcquire().IsAcquired);
        Assert.Throws<InvalidOperationException>(() => limit.CreateFixedWindowLimiter(Three));
    }

    [Fact]
    public void R27_12_The_handlers_of_an_HttpClient_may_each_create_the_limiter_again()
    {
        var members = new VirtualLimiters(1);

        for (var handlers = 0; handlers < 10; handlers++)
        {
            Assert.NotNull(members.Limits[0].CreateFixedWindowLimiter(Three).AttemptAcquire());
            members.Run(120);
        }
    }

    [Theory]
    [InlineData("single")]
    [InlineData("partitioned")]
    [InlineData("chained")]
    public async Task R27_8_Attempts_get_exactly_the_limit_at_an_instance_that_is_not_the_owner(string form)
    {
        await using var sites = new LimitedSites();
        await sites.StartAsync(2);
        var limit = sites.All[0].Services.GetSwimRateLimit("api");
        var quota = sites.All[0].Services.GetSwimRateLimit("quota");
        await using var partitioned = PartitionedRateLimiter.Create<int, int>(user =>
            limit.GetFixedWindowLimiter(user, _ => Three)
        );

        for (var user = 0; user < 20; user++)
        {
            var single = limit.CreateFixedWindowLimiter(user, Three);
            var chained = RateLimiter.CreateChained(single, quota.CreateFixedWindowLimiter(user, Three));
            Func<RateLimitLease> attempt = form switch
            {
                "single" => () => single.AttemptAcquire(),
                "chained" => () => chained.AttemptAcquire(),
                _ => () => partitioned.AttemptAcquire(user),
            };

            Assert.Equal([true, true, true, false], Enumerable.Range(0, 4).Select(_ => attempt().IsAcquired));
        }
    }

    [Fact]
    public async Task All_spellings_of_a_name_share_one_count_when_case_is_ignored()
    {
        var members = new VirtualLimiters(3);
        var granted = 0;

        foreach (var (number, name) in ((string[])["émile", "Émile", "ÉMILE", "éMile", "émilE"]).Index())
        {
            var limiter = Window.Partition(members.Limits[number % 3].IgnoringCase(), name).Factory(name);
            granted += (await members.AcquireAsync(limiter)).IsAcquired ? 1 : 0;
        }

        Assert.Equal(3, granted);
    }

    [Fact]
    public async Task A_client_that_never_overlaps_its_requests_is_never_refused_by_a_concurrency_limit_of_one()
    {
        var members = new VirtualLimiters(3);
        var limiters = members.Limits.ConvertAll(limit =>
            new LimitShape(LimiterKind.Concurrency, 1).Create(limit, "")
        );
        var random = new Random(1);

        for (var i = 0; i < 100; i++)
        {
            using var lease = await members.AcquireAsync(limiters[random.Next(3)]);
            Assert.True(lease.IsAcquired);
        }
    }

    [Fact]
    public async Task An_overloaded_concurrency_limiter_lets_only_as_many_requests_wait_for_a_release_as_it_could_grant()
    {
        var members = new VirtualLimiters(2);
        var shape = new LimitShape(LimiterKind.Concurrency, 2);
        var key = members.KeyOfFirstMember(shape);
        using var held = await members.AcquireAsync(shape.Create(members.Limits[1], key), 2);
        var limiter = shape.Create(members.Limits[0], key);
        var requests = Enumerable
            .Range(0, 10)
            .Select(_ => limiter.AcquireAsync(1, Deadline.Token).AsTask())
            .ToList();
        Assert.Equal(8, requests.Count(request => request.IsCompleted));

        members.Run(0.03);
        Assert.DoesNotContain(await Task.WhenAll(requests).Within("all are refused"), lease =>
            lease.IsAcquired
        );
    }

    [Theory]
    [InlineData(LimiterKind.FixedWindow, 60, 180)]
    [InlineData(LimiterKind.SlidingWindow, 60, 540)]
    [InlineData(LimiterKind.TokenBucket, 60, 240)]
    [InlineData(LimiterKind.FixedWindow, 0.1, 1)]
    [InlineData(LimiterKind.FixedWindow, 0.5, 2)]
    public void The_time_of_a_refusal_includes_the_queue(LimiterKind kind, double period, double seconds)
    {
        var shape = new LimitShape(kind, 3) { Period = TimeSpan.FromSeconds(period), QueueLimit = 6 };
        var limiter = shape.Create(new VirtualLimiters(1).Limits[0], "");
        _ = Enumerable.Range(0, 9).Select(_ => limiter.AcquireAsync(1, Deadline.Token).AsTask()).ToList();

        Assert.True(limiter.AttemptAcquire().TryGetMetadata(MetadataName.RetryAfter, out var wait));
        Assert.Equal(seconds, wait.TotalSeconds);
    }

    [Theory]
    [InlineData(LimiterKind.FixedWindow, 59, 0)]
    [InlineData(LimiterKind.FixedWindow, 61, 3)]
    [InlineData(LimiterKind.SlidingWindow, 179, 0)]
    [InlineData(LimiterKind.SlidingWindow, 181, 3)]
    [InlineData(LimiterKind.TokenBucket, 61, 2)]
    [InlineData(LimiterKind.TokenBucket, 121, 3)]
    [InlineData(LimiterKind.Concurrency, 121, 0)]
    public async Task An_instance_that_has_used_up_a_key_knows_when_its_permits_return(
        LimiterKind kind,
        int seconds,
        int free
    )
    {
        var members = new VirtualLimiters(2);
        var shape = Window with { Kind = kind };
        var limiter = shape.Create(members.Limits[1], members.KeyOfFirstMember(shape));
        using var lease = await members.AcquireAsync(limiter, 3);
        members.Run(seconds);

        Assert.Equal(free, limiter.GetStatistics()!.CurrentAvailablePermits);
        Assert.Equal(free == 3, limiter.IdleDuration.HasValue);
    }

    [Fact]
    public void A_limiter_without_a_key_does_not_make_a_chain_idle_and_outlasts_the_drop_of_a_chain()
    {
        var members = new VirtualLimiters(1);
        var shared = members
            .Limits[0]
            .CreateFixedWindowLimiter(new() { PermitLimit = 50, Window = TimeSpan.FromSeconds(1) });
        using var ofUser = new FixedWindowRateLimiter(Three);
        var chain = RateLimiter.CreateChained(ofUser, shared);
        Assert.True(chain.AttemptAcquire().IsAcquired);

        members.Run(15);

        Assert.NotNull(shared.IdleDuration);
        Assert.Null(chain.IdleDuration);
        chain.Dispose();
        shared.Dispose();
        Assert.True(shared.AttemptAcquire().IsAcquired);
    }

    [Theory]
    [InlineData(LimiterKind.FixedWindow)]
    [InlineData(LimiterKind.SlidingWindow)]
    [InlineData(LimiterKind.TokenBucket)]
    [InlineData(LimiterKind.Concurrency)]
    public void A_chain_with_a_limiter_without_a_key_becomes_idle_so_that_its_partition_is_dropped(
        LimiterKind kind
    )
    {
        var members = new VirtualLimiters(1);
        var shape = Window with { Kind = kind, Period = TimeSpan.FromSeconds(1) };
        var shared = shape.CreateWithoutKey(members.Limits[0]);
        var chain = RateLimiter.CreateChained(shape.Create(members.Limits[0], "user"), shared);

        using (var lease = chain.AttemptAcquire())
        {
            Assert.True(lease.IsAcquired);
            Assert.Null(chain.IdleDuration);
        }

        members.Run(15);

        Assert.True(chain.IdleDuration > TimeSpan.FromSeconds(10));
        shared.Dispose();
        Assert.True(shared.AttemptAcquire().IsAcquired);
    }

    [Fact]
    public async Task A_cancelled_request_keeps_no_permit_of_concurrency()
    {
        var members = new VirtualLimiters(2);
        var shape = new LimitShape(LimiterKind.Concurrency, 1);
        var key = members.KeyOfFirstMember(shape);
        using var cancellation = new CancellationTokenSource();
        var cancelled = shape.Create(members.Limits[1], key).AcquireAsync(1, cancellation.Token).AsTask();
        cancellation.Cancel();
        members.Run(0.05);

        await Assert.ThrowsAsync<TaskCanceledException>(() => cancelled.Within("the request is cancelled"));
        Assert.True((await members.AcquireAsync(shape.Create(members.Limits[0], key))).IsAcquired);
    }

    [Theory, InlineData(1_000, 200), InlineData(3, 2)]
    public async Task A_burst_of_requests_of_different_sizes_needs_no_round_trip_for_each(
        int limit,
        int granted
    )
    {
        var members = new VirtualLimiters(2);
        var shape = new LimitShape(LimiterKind.Concurrency, limit) { QueueLimit = 2 };
        var limiter = shape.Create(members.Limits[1], members.KeyOfFirstMember(shape));
        var requests = Enumerable
            .Range(0, 200)
            .Select(i => limiter.AcquireAsync(1 + (i % 2), Deadline.Token).AsTask())
            .ToList();
        members.Run(0.05);
        limiter.Dispose();

        var leases = await Task.WhenAll(requests).Within("all requests end");
        Assert.Equal(granted, leases.Count(lease => lease.IsAcquired));
    }

    [Fact]
    public async Task A_bucket_without_a_key_refills_once_in_each_period_whatever_its_AutoReplenishment()
    {
        var members = new VirtualLimiters(1);
        var limiter = members
            .Limits[0]
            .CreateTokenBucketLimiter(
                new()
                {
                    TokenLimit = 10,
                    TokensPerPeriod = 10,
                    ReplenishmentPeriod = TimeSpan.FromSeconds(10),
                    AutoReplenishment = false,
                }
            );
        await members.AcquireAsync(limiter, 10);
        members.Run(9);

        Assert.False(limiter.AttemptAcquire().IsAcquired);
    }

    [Fact]
    public async Task The_disposal_of_a_partitioned_limiter_ends_its_waits()
    {
        await using var sites = new LimitedSites();
        await sites.StartAsync(1);
        var limit = sites.All[0].Services.GetSwimRateLimit("two");
        var idleCreated = 0;
        var busyCreated = 0;
        var limiter = PartitionedRateLimiter.Create<string, string>(key =>
            limit.GetFixedWindowLimiter(key, _ =>
            {
                idleCreated += key == "idle" ? 1 : 0;
                busyCreated += key == "busy" ? 1 : 0;
                return new()
                {
                    PermitLimit = 1,
                    Window = Three.Window,
                    QueueLimit = 1,
                };
            })
        );
        limiter.AttemptAcquire("busy");
        Task<RateLimitLease> waiting = null!;
        await Deadline.UntilAsync(TryQueue, () => "a request waits in a partition that is kept");
        await Deadline.UntilAsync(
            () => limiter.GetStatistics("idle") is not null && idleCreated > 2,
            () => "idle partitions have been dropped twice"
        );
        Assert.False(waiting.IsCompleted);

        await limiter.DisposeAsync();
        Assert.False((await waiting.Within("the wait ends")).IsAcquired);

        // The partitioned limiter can drop the partition just before the request is queued, and its disposal then cannot reach that request.
        bool TryQueue()
        {
            using var cancellation = new CancellationTokenSource();
            waiting = limiter.AcquireAsync("busy", 1, cancellation.Token).AsTask();
            var created = busyCreated;
            limiter.GetStatistics("busy");
            var isKept = busyCreated == created;

            if (!isKept)
            {
                cancellation.Cancel();
            }

            return isKept;
        }
    }

    [Fact]
    public async Task Blocking_statistics_are_those_of_the_owner()
    {
        await using var sites = new LimitedSites { BlocksForOwner = true };
        await sites.StartAsync();
        var limiters = sites.All.ConvertAll(site =>
            site.Services.GetSwimRateLimit("three").CreateFixedWindowLimiter(Three)
        );

        for (var used = 1; used <= 3; used++)
        {
            Assert.True(limiters[used - 1].AttemptAcquire().IsAcquired);
            Assert.All(limiters, one => Assert.Equal(3 - used, one.GetStatistics()!.CurrentAvailablePermits));
        }
    }

    private static PartitionedRateLimiter<string> Partitioned(Func<string, RateLimiter> create) =>
        PartitionedRateLimiter.Create<string, string>(user => RateLimitPartition.Get(user, create));
}
