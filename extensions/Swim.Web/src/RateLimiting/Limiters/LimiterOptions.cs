using System.Threading.RateLimiting;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>Microsoft's options of a limiter, checked and copied.</summary>
internal readonly record struct LimiterOptions(LimitRule Rule, QueueRule Queue)
{
    public static LimiterOptions Of(FixedWindowRateLimiterOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        RequirePositive(options.PermitLimit, nameof(options.PermitLimit));
        RequirePositive(options.Window, nameof(options.Window));
        return Of(
            LimitRule.OfWindow(options.PermitLimit, options.Window, 1),
            options.QueueLimit,
            options.QueueProcessingOrder
        );
    }

    public static LimiterOptions Of(SlidingWindowRateLimiterOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        RequirePositive(options.PermitLimit, nameof(options.PermitLimit));
        RequirePositive(options.Window, nameof(options.Window));
        var segments = options.SegmentsPerWindow;
        Bounds.Require(
            segments is > 0 and <= LimitRule.MaxSegments,
            nameof(options.SegmentsPerWindow),
            $"must be from 1 to {LimitRule.MaxSegments}",
            segments
        );
        return Of(
            LimitRule.OfWindow(options.PermitLimit, options.Window, segments),
            options.QueueLimit,
            options.QueueProcessingOrder
        );
    }

    public static LimiterOptions Of(TokenBucketRateLimiterOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return OfBucket(options, refillsEvenly: false);
    }

    /// <summary>
    /// R27.10: returns the options of a bucket that refills evenly, as in Microsoft's partitions and policies, where no bucket has its own timer.
    /// </summary>
    public static LimiterOptions OfPartition(TokenBucketRateLimiterOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return OfBucket(options, refillsEvenly: true);
    }

    public static LimiterOptions Of(ConcurrencyLimiterOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        RequirePositive(options.PermitLimit, nameof(options.PermitLimit));
        return Of(
            LimitRule.OfConcurrency(options.PermitLimit),
            options.QueueLimit,
            options.QueueProcessingOrder
        );
    }

    private static LimiterOptions OfBucket(TokenBucketRateLimiterOptions options, bool refillsEvenly)
    {
        RequirePositive(options.TokenLimit, nameof(options.TokenLimit));
        RequirePositive(options.TokensPerPeriod, nameof(options.TokensPerPeriod));
        RequirePositive(options.ReplenishmentPeriod, nameof(options.ReplenishmentPeriod));
        var rule = LimitRule.OfBucket(
            options.TokenLimit,
            options.ReplenishmentPeriod,
            options.TokensPerPeriod
        );
        return Of(
            rule with
            {
                RefillsEvenly = refillsEvenly,
            },
            options.QueueLimit,
            options.QueueProcessingOrder
        );
    }

    private static LimiterOptions Of(LimitRule rule, int queueLimit, QueueProcessingOrder order)
    {
        Bounds.Require(
            queueLimit >= 0,
            nameof(ConcurrencyLimiterOptions.QueueLimit),
            "must be zero or more",
            queueLimit
        );
        return new(rule, new QueueRule(queueLimit, order));
    }

    private static void RequirePositive(int value, string name) =>
        Bounds.Require(value > 0, name, "must be more than zero", value);

    private static void RequirePositive(TimeSpan value, string name) =>
        Bounds.Require(value > TimeSpan.Zero, name, "must be more than zero", value);
}
