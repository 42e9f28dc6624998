using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.Simulated;

/// <summary>R27.7: how the owner's count divides its permits between the instances 1 and 2.</summary>
public sealed class QueueShareTests
{
    private const long Second = TimeSpan.TicksPerSecond;

    private static readonly LimitRule Hundred = LimitRule.OfWindow(100, TimeSpan.FromSeconds(1), 1);

    [Fact]
    public void The_first_refill_is_shared_equally()
    {
        var count = SpentWindow();

        Assert.Equal(50, TakeAll(count, asker: 1, Second));
        Assert.Equal(50, TakeAll(count, asker: 2, Second));
    }

    [Fact]
    public void The_share_of_an_instance_with_one_request_goes_to_the_others()
    {
        var count = SpentWindow();
        TakeAll(count, asker: 1, Second);

        Assert.True(IsGranted(count, asker: 2, Second, hasMore: false));
        Assert.Equal(49, TakeAll(count, asker: 1, Second));
    }

    [Fact]
    public void The_share_of_an_instance_that_does_not_ask_again_goes_to_the_others()
    {
        var count = SpentWindow();
        TakeAll(count, asker: 1, Second);

        Assert.Equal(50, TakeAll(count, asker: 1, Second + (Second / 10)));
    }

    [Fact]
    public void A_request_without_a_queue_is_not_refused_for_the_share_of_another_instance()
    {
        var count = SpentWindow();
        var acquire = new AcquireRequest(count.Key, Hundred, Permits: 48, Prefetch: 0, WillRepeat: false);
        TakeAll(count, asker: 1, Second);

        Assert.Equal(Verdict.Granted, count.Decide(acquire, asker: 3, Second).Verdict);
    }

    [Fact]
    public void A_slow_instance_does_not_hold_the_others_to_its_pace()
    {
        var count = SpentWindow();

        for (var now = Second; now < 5 * Second; now += Second)
        {
            Assert.InRange(TakeAll(count, asker: 1, now), 49, 50);

            // The slow instance takes one permit of its share, and requests without a queue use the rest.
            Assert.True(IsGranted(count, asker: 2, now));
            count.Add(new PermitUse(count.Key, Hundred, Permits: 100, Age: 0, Holder: 0), now);
            Assert.False(IsGranted(count, asker: 1, now));
            Assert.False(IsGranted(count, asker: 2, now));
        }
    }

    [Fact]
    public void Two_instances_hold_equal_shares_of_a_concurrency_limit()
    {
        var rule = LimitRule.OfConcurrency(8);
        var count = PermitCount.Create(VirtualLimits.KeyOf(rule, "key"), rule);
        Assert.Equal(8, TakeAll(count, asker: 1, now: 0));
        Assert.Equal(0, TakeAll(count, asker: 2, now: 0));

        count.Add(new PermitUse(count.Key, rule, Permits: 0, Age: 0, Holder: 1), now: 1);

        Assert.Equal(4, TakeAll(count, asker: 1, now: 1));
        Assert.Equal(4, TakeAll(count, asker: 2, now: 1));
    }

    [Theory]
    [InlineData(6, 1)]
    [InlineData(2, 8)]
    public void An_instance_that_holds_many_permits_does_not_starve_beside_a_busy_queue(int held, int wanted)
    {
        var rule = LimitRule.OfConcurrency(10);
        var count = PermitCount.Create(VirtualLimits.KeyOf(rule, "key"), rule);
        var acquire = new AcquireRequest(count.Key, rule, wanted, Prefetch: 0, WillRepeat: true);
        count.Add(new PermitUse(count.Key, rule, held, Age: 0, Holder: 1), now: 0);
        var busy = TakeAll(count, asker: 2, now: 0);
        var now = 0;

        // In each round, the busy instance releases one permit and asks first.
        while (count.Decide(acquire, asker: 1, ++now).Verdict != Verdict.Granted)
        {
            Assert.InRange(now, 0, rule.Limit + wanted);
            count.Add(new PermitUse(count.Key, rule, --busy, Age: 0, Holder: 2), now);
            busy += TakeAll(count, asker: 2, now);
        }
    }

    /// <summary>The first instance has taken all permits. Then each instance was refused its only request.</summary>
    private static PermitCount SpentWindow()
    {
        var count = PermitCount.Create(VirtualLimits.KeyOf(Hundred, "key"), Hundred);
        Assert.Equal(100, TakeAll(count, asker: 1, now: 0));
        Assert.False(IsGranted(count, asker: 2, now: 0, hasMore: false));
        return count;
    }

    private static int TakeAll(PermitCount count, ulong asker, long now) =>
        Enumerable.Range(0, 200).TakeWhile(_ => IsGranted(count, asker, now)).Count();

    private static bool IsGranted(PermitCount count, ulong asker, long now, bool hasMore = true)
    {
        var acquire = new AcquireRequest(count.Key, count.Rule, 1, Prefetch: 0, WillRepeat: true)
        {
            HasMore = hasMore,
        };
        return count.Decide(acquire, asker, now).Verdict == Verdict.Granted;
    }
}
