using System.Threading.RateLimiting;
using Swim.Web.RateLimiting;

namespace Swim.Web.Tests.RateLimiting;

/// <summary>R27.11: decisions that need no message, on real threads.</summary>
public sealed class LocalDecisionTests
{
    private const int Limit = 20_000;

    private static FixedWindowRateLimiterOptions Many =>
        new() { PermitLimit = Limit, Window = TimeSpan.FromHours(1) };

    [Fact]
    public async Task R27_11_Grants_and_refusals_do_not_wait_for_the_lock_of_the_extension()
    {
        await using var sites = new LimitedSites();
        await sites.StartAsync(2);
        var limiters = LimitersOf(sites);

        // One instance owns the key, and the other has prefetched permits once the key is hot.
        foreach (var (site, limiter) in sites.All.Zip(limiters))
        {
            await Deadline.PollAsync(
                async () => await GrantedAsync(limiter, 3) == 3 && IsDecidedBesideLock(site, limiter) == true,
                () => "a permit is granted while the lock is held"
            );
        }

        foreach (var (site, limiter) in sites.All.Zip(limiters))
        {
            await GrantedAsync(limiter, Limit);
            await Deadline.UntilAsync(
                () => IsDecidedBesideLock(site, limiter) == false,
                () => "a request is refused while the lock is held"
            );
        }
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R27_11_Many_threads_are_granted_exactly_the_limit()
    {
        await using var sites = new LimitedSites();
        await sites.StartAsync(2);
        var limiters = LimitersOf(sites);

        var granted = await Task.WhenAll(
                Enumerable
                    .Range(0, 8)
                    .Select(number => Task.Run(() => GrantedAsync(limiters[number % 2], Limit)))
            )
            .Within("all requests are decided");

        Assert.Equal(Limit, granted.Sum());
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task R27_11_Two_limiters_of_one_key_each_decide_by_their_own_limit()
    {
        await using var sites = new LimitedSites();
        await sites.StartAsync(1);
        var limit = sites.All[0].Services.GetSwimRateLimit("tiers");
        var (low, high) = (LimiterOf(10), LimiterOf(int.MaxValue));
        await GrantedAsync(high, 10);

        var granted = await Task.WhenAll(
                Task.Run(() => GrantedAsync(low, 10 * Limit)),
                Task.Run(() => GrantedAsync(high, 10 * Limit))
            )
            .Within("all requests are decided");

        Assert.Equal([0, 10 * Limit], granted);

        RateLimiter LimiterOf(int permits) =>
            limit.CreateFixedWindowLimiter("key", new() { PermitLimit = permits, Window = Many.Window });
    }

    [Fact]
    public async Task R27_11_The_dashboard_gets_the_rule_of_a_local_decision()
    {
        await using var sites = new LimitedSites();
        await sites.StartAsync(1);
        var limiter = LimitersOf(sites)[0];
        limiter.GetStatistics();

        await GrantedAsync(limiter, 1);

        using var scope = NamedLimits.In(sites.All[0].Services).Driver.Enter();
        Assert.Equal(Limit, scope.Extension.LimitOf("many").Rule.Limit);
    }

    private static List<RateLimiter> LimitersOf(LimitedSites sites) =>
        sites.All.ConvertAll(site => site.Services.GetSwimRateLimit("many").CreateFixedWindowLimiter(Many));

    private static async Task<int> GrantedAsync(RateLimiter limiter, int requests)
    {
        var granted = 0;

        for (var request = 0; request < requests; request++)
        {
            using var lease = await limiter.AcquireAsync(1, Deadline.Token);
            granted += lease.IsAcquired ? 1 : 0;
        }

        return granted;
    }

    /// <summary>Returns whether another thread is granted a permit while this one holds the extension's lock; null if that thread waits for the lock.</summary>
    private static bool? IsDecidedBesideLock(TestWebHost site, RateLimiter limiter)
    {
        bool? isGranted = null;
        var thread = new Thread(() => isGranted = limiter.AttemptAcquire().IsAcquired);
        bool? result;

        using (NamedLimits.In(site.Services).Driver.Enter())
        {
            thread.Start();
            SpinWait.SpinUntil(
                () => !thread.IsAlive || thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin),
                Deadline.Generous
            );
            result = isGranted;
        }

        Assert.True(thread.Join(Deadline.Generous));
        return result;
    }
}
