using System.Threading.RateLimiting;
using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>R27.1, R27.2, R27.7, R27.8, R27.10: what healthy instances grant.</summary>
public sealed class CountingTests : LimitedCluster
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Five_logins_a_minute_are_exactly_five_whether_they_come_in_turn_or_at_once()
    {
        Assert.Equal(5, Granted(30, Five, "ada"));
        var burst = Enumerable.Range(0, 30).Select(i => All[i % 3].Acquire(Five, "bob")).ToList();
        Assert.Equal(5, burst.Count(IsGranted));

        Cluster.Run(58);
        Assert.Equal(0, Granted(3, Five, "ada"));
        Cluster.Run(2);
        Assert.Equal(5, Granted(30, Five, "ada"));
    }

    [Fact]
    public void A_refusal_says_when_the_permits_return_and_is_repeated_without_a_call()
    {
        var key = All[0].OwnedKey(Five, All);
        Granted(5, Five, key);
        Cluster.Run(20);
        var refused = All[1].Acquire(Five, key);
        Assert.False(IsGranted(refused));

        Assert.InRange(TimeSpan.FromTicks(refused.RetryAfter).TotalSeconds, 39.9, 40);
        Assert.Equal(PermitResult.Refused, All[1].Acquire(Five, key).Result);
    }

    [Fact]
    public void R27_11_A_free_permit_does_not_go_to_a_request_that_came_after_a_waiting_one()
    {
        var key = All[0].OwnedKey(Five, All);
        Granted(4, Five, key, All[0]);
        var waiting = All[0].Acquire(Five, key, permits: 2, queue: 2);

        Assert.Equal(PermitResult.Refused, All[0].Acquire(Five, key, queue: 2).Result);
        Assert.Null(waiting.Result);
    }

    [Fact]
    public void R27_11_A_request_whose_clock_was_read_earlier_loses_no_token_and_waits_no_longer()
    {
        var rule = LimitRule.OfBucket(2, Second, 1);
        var count = PermitCount.Create(VirtualLimits.KeyOf(rule, "key"), rule);
        var acquire = new AcquireRequest(count.Key, rule, 1, 0, WillRepeat: false);
        count.Decide(acquire, asker: 0, now: 10 * Second.Ticks);

        Assert.Equal(1, count.UsedAt(8 * Second.Ticks));
        Assert.Equal(Verdict.Granted, count.Decide(acquire, asker: 0, now: 8 * Second.Ticks).Verdict);
        Assert.Equal(Second.Ticks, count.Decide(acquire, asker: 0, now: 8 * Second.Ticks).Wait);
    }

    [Fact]
    public void A_sliding_window_returns_the_permits_of_each_segment_when_that_leaves()
    {
        var rule = LimitRule.OfWindow(5, TimeSpan.FromSeconds(30), 3);
        Assert.Equal(2, Granted(2, rule, "key"));
        Cluster.Run(15);
        Assert.Equal(3, Granted(9, rule, "key"));
        Cluster.Run(16);
        Assert.Equal(2, Granted(9, rule, "key"));
        Cluster.Run(10);
        Assert.Equal(3, Granted(9, rule, "key"));
    }

    [Fact]
    public void A_bucket_refills_in_each_period_and_never_beyond_its_limit()
    {
        var rule = LimitRule.OfBucket(6, TimeSpan.FromSeconds(10), 2);
        Assert.Equal(6, Granted(9, rule, "key"));
        var four = All[1].Acquire(rule, "key", permits: 4);
        Assert.False(IsGranted(four));
        Assert.InRange(TimeSpan.FromTicks(four.RetryAfter).TotalSeconds, 19.8, 20);

        Cluster.Run(10);
        Assert.Equal(2, Granted(9, rule, "key"));
        Cluster.Run(100);
        Assert.Equal(6, Granted(9, rule, "key"));
    }

    [Theory, InlineData(7), InlineData(15), InlineData(333)]
    [Trait("Tier", "Slow")]
    public void A_bucket_that_refills_evenly_grants_its_rate_in_each_half_of_a_period(int perSecond)
    {
        var rule = LimitRule.OfBucket(10 * perSecond, 10 * Second, 10 * perSecond) with
        {
            RefillsEvenly = true,
        };
        Assert.True(IsGranted(All[0].Acquire(rule, "key", permits: rule.Limit)));
        List<PermitRequest> requests = [];

        for (var i = 0; i < 500; i++, Cluster.Run(0.01))
        {
            requests.AddRange(Enumerable.Range(0, 5).Select(_ => All[i % 3].Acquire(rule, "key")));
        }

        Assert.InRange(requests.Count(IsGranted), 4.7 * perSecond, 5.02 * perSecond);
    }

    [Fact]
    public void An_instance_that_cannot_ask_for_an_even_refill_gets_it_beside_one_that_does()
    {
        var released = LimitRule.OfBucket(10, 10 * Second, 10);
        var key = All[0].OwnedKey(released, All);
        Assert.True(IsGranted(All[0].Acquire(released with { RefillsEvenly = true }, key, permits: 10)));
        Assert.Equal(0, Granted(1, released, key, All[1]));
        Cluster.Run(2.5);

        Assert.Equal(2, Granted(5, released, key, All[1]));
    }

    [Fact]
    public void Permits_are_granted_together_or_not_at_all_and_zero_only_looks()
    {
        Assert.True(IsGranted(All[0].Acquire(Five, "key", permits: 3)));
        Assert.False(IsGranted(All[1].Acquire(Five, "key", permits: 3)));
        Assert.True(IsGranted(All[2].Acquire(Five, "key", permits: 0)));
        Assert.True(IsGranted(All[1].Acquire(Five, "key", permits: 2)));
        Assert.False(IsGranted(All[2].Acquire(Five, "key", permits: 0)));
    }

    [Fact]
    public void A_count_outlasts_a_change_of_its_limit_and_no_other_name_shares_it()
    {
        Assert.Equal(5, Granted(9, Five, "key"));
        Assert.Equal(3, Granted(9, Five with { Limit = 8 }, "key"));
        Assert.True(IsGranted(All[0].Acquire(Five, "key", name: "other")));
    }

    [
        Theory,
        InlineData(1, 1),
        InlineData(1, 3),
        InlineData(4, 1),
        InlineData(4, 3),
        InlineData(0, 1),
        InlineData(0, 3)
    ]
    [Trait("Tier", "Slow")]
    public void A_hot_key_gets_nearly_its_limit_and_never_more_with_few_round_trips(
        int segments,
        int instances
    )
    {
        var rule =
            segments == 0
                ? LimitRule.OfBucket(10_000, Second, 10_000)
                : LimitRule.OfWindow(10_000, Second, segments);
        var key = All[2].OwnedKey(rule, All);
        List<PermitRequest> requests = [];
        var atOnce = 0;

        for (var millisecond = 0; millisecond < 1_980; millisecond++)
        {
            for (var i = 0; i < 9; i++)
            {
                requests.Add(All[i % instances].Acquire(rule, key, permits: 2));
                atOnce += requests[^1].Result is null ? 0 : 1;
            }

            Cluster.Run(0.001);
        }

        Assert.InRange(2 * requests.Count(IsGranted), 19_000, 20_000);
        Assert.InRange(atOnce, requests.Count / 2, requests.Count);
    }

    [Fact]
    public void Prefetched_permits_end_with_their_window()
    {
        var rule = LimitRule.OfWindow(10_000, Second, 1);
        var key = All[0].OwnedKey(rule, All);
        Assert.Equal(200, Granted(200, rule, key, All[1]));
        Assert.Equal(PermitResult.Granted, All[1].Acquire(rule, key).Result);

        Cluster.Run(1);
        Assert.True(IsGranted(All[0].Acquire(rule, key, permits: 10_000)));
        Assert.False(IsGranted(All[1].Acquire(rule, key)));
    }

    [
        Theory,
        InlineData(QueueProcessingOrder.OldestFirst, "GG-R"),
        InlineData(QueueProcessingOrder.NewestFirst, "R-GG")
    ]
    public void A_queue_is_served_in_its_order_when_permits_return(QueueProcessingOrder order, string results)
    {
        var rule = LimitRule.OfWindow(2, TimeSpan.FromSeconds(10), 1);
        var key = All[0].OwnedKey(rule, All);
        Granted(2, rule, key);
        List<PermitRequest> requests = [];

        for (var i = 0; i < 4; i++, Cluster.Run(0.1))
        {
            requests.Add(All[1].Acquire(rule, key, queue: 3, order: order));
        }

        Cluster.Run(10);
        Assert.Equal(results, string.Concat(requests.Select(request => $"{request.Result}-"[0])));
    }

    [Fact]
    public void A_cancelled_request_leaves_its_queue_and_takes_no_permit()
    {
        var rule = LimitRule.OfWindow(1, TimeSpan.FromSeconds(10), 1);
        Granted(1, rule, "key");
        var cancelled = All[1].Acquire(rule, "key", queue: 1);
        Cluster.Run(1);
        All[1].Cancel(cancelled);
        var next = All[1].Acquire(rule, "key", queue: 1);
        Cluster.Run(10);

        Assert.Equal((PermitResult.Abandoned, PermitResult.Granted), (cancelled.Result, next.Result));
    }

    [Fact]
    public void The_queue_of_the_owner_does_not_starve_those_of_the_others()
    {
        var rule = LimitRule.OfWindow(1, Second, 1);
        var key = All[0].OwnedKey(rule, All);
        var queues = All.ConvertAll(one =>
            Enumerable.Range(0, 20).Select(_ => one.Acquire(rule, key, queue: 20)).ToList()
        );
        Cluster.Run(15.5);

        Assert.All(queues, queue =>
            Assert.InRange(queue.Count(request => request.Result == PermitResult.Granted), 4, 7)
        );
    }

    [Fact]
    public void Idle_instances_send_nothing_and_keep_no_keys()
    {
        Granted(30, Five, "key");
        Cluster.Run(62);
        var before = All.Sum(one => one.Calls);
        Cluster.Run(30);

        Assert.Equal(before, All.Sum(one => one.Calls));
        Assert.All(All, one => Assert.Equal(MemberClock.Never, one.Driver.Shared.DueAt));
    }
}
