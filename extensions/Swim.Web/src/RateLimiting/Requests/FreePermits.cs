namespace Swim.Web.RateLimiting;

/// <summary>What the last answer of a key's owner has said about its free permits. Times are ticks of this instance's clock.</summary>
/// <param name="Count">The permits that were free.</param>
/// <param name="At">When the answer came.</param>
/// <param name="Until">No permit of a window or a bucket comes back before this time.</param>
/// <param name="FullAt">All permits are back by this time, unless further ones are taken.</param>
internal readonly record struct FreePermits(int Count, long At, long Until, long FullAt)
{
    public static FreePermits Of(Answer answer, LimitRule rule, long now)
    {
        // The wait of a bucket can span several refills, of which the first comes sooner.
        var until =
            now + (rule.Kind == LimitKind.Bucket ? ((answer.Wait - 1) % rule.StepTime) + 1 : answer.Wait);
        var used = (long)rule.Limit - answer.Remaining;
        var fullAt = rule.Kind switch
        {
            _ when used <= 0 => now,
            LimitKind.Window => Math.Min(until - rule.Period, now) + rule.Window,
            LimitKind.Bucket => until + rule.TimeOfSteps((used - 1) / rule.StepSize),
            _ => now + ConcurrencyCount.Lifetime,
        };
        return new(answer.Remaining, now, until, fullAt);
    }

    /// <summary>
    /// Estimates the free permits at a time. A sliding window's permits count as used until all are back, because the owner does not say in which
    /// segments they are.
    /// </summary>
    public long CountAt(LimitRule rule, long now)
    {
        if (now >= FullAt)
        {
            return rule.Limit;
        }

        var steps = rule.Kind == LimitKind.Bucket && now >= Until ? ((now - Until) / rule.StepTime) + 1 : 0;
        return Math.Min(rule.Limit, Count + (steps * rule.StepSize));
    }

    /// <summary>Returns the state after this instance has released permits of a concurrency limiter.</summary>
    public FreePermits Released(int permits, LimitRule rule)
    {
        var count = (int)Math.Min(rule.Limit, (long)Count + permits);
        return this with { Count = count, FullAt = count == rule.Limit ? At : FullAt };
    }
}
