using System.Diagnostics;
using System.Reflection;
using System.Threading.RateLimiting;

namespace Swim.Web.Tests.RateLimiting.Differential;

/// <summary>Microsoft's limiters take no <see cref="TimeProvider"/>, so this calls the private method by which their timers refill them.</summary>
internal static class OriginalClock
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    /// <summary>Refills a limiter as its timer does when so much time has passed since its last refill.</summary>
    public static void Pass(RateLimiter limiter, TimeSpan time)
    {
        if (limiter is ReplenishingRateLimiter)
        {
            var type = limiter.GetType();
            var last = (long)type.GetField("_lastReplenishmentTick", Private)!.GetValue(limiter)!;

            // The further millisecond keeps a rounding error from costing a whole token.
            var now = last + (long)((time.TotalSeconds + 0.001) * Stopwatch.Frequency);
            type.GetMethod("ReplenishInternal", Private)!.Invoke(limiter, [now]);
        }
    }
}
