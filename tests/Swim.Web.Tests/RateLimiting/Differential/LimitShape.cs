using System.Threading.RateLimiting;

namespace Swim.Web.Tests.RateLimiting.Differential;

public enum LimiterKind
{
    FixedWindow,
    SlidingWindow,
    TokenBucket,
    Concurrency,
}

/// <summary>The options of one limiter, from which both Microsoft's and Swim's are made.</summary>
internal sealed record LimitShape(LimiterKind Kind, int Limit)
{
    public const int Segments = 3;
    public const int TokensPerPeriod = 2;

    /// <summary>The time of a fixed window, of a segment, or between two refills.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromHours(10);

    public int QueueLimit { get; init; }

    public QueueProcessingOrder Order { get; init; }

    public bool AutoReplenishment { get; init; } = true;

    private FixedWindowRateLimiterOptions Fixed =>
        new()
        {
            PermitLimit = Limit,
            Window = Period,
            QueueLimit = QueueLimit,
            QueueProcessingOrder = Order,
            AutoReplenishment = AutoReplenishment,
        };

    private SlidingWindowRateLimiterOptions Sliding =>
        new()
        {
            PermitLimit = Limit,
            Window = Period * Segments,
            SegmentsPerWindow = Segments,
            QueueLimit = QueueLimit,
            QueueProcessingOrder = Order,
            AutoReplenishment = AutoReplenishment,
        };

    private TokenBucketRateLimiterOptions Bucket =>
        new()
        {
            TokenLimit = Limit,
            TokensPerPeriod = TokensPerPeriod,
            ReplenishmentPeriod = Period,
            QueueLimit = QueueLimit,
            QueueProcessingOrder = Order,
            AutoReplenishment = AutoReplenishment,
        };

    private ConcurrencyLimiterOptions Concurrency =>
        new()
        {
            PermitLimit = Limit,
            QueueLimit = QueueLimit,
            QueueProcessingOrder = Order,
        };

    public static LimitShape Draw(Random random) => new((LimiterKind)random.Next(4), random.Next(3, 8));

    /// <summary>Creates Swim's limiter, or Microsoft's if <paramref name="limit"/> is null.</summary>
    public RateLimiter Create(SwimRateLimit? limit, string key) =>
        Kind switch
        {
            LimiterKind.FixedWindow => limit?.CreateFixedWindowLimiter(key, Fixed)
                ?? new FixedWindowRateLimiter(Fixed),
            LimiterKind.SlidingWindow => limit?.CreateSlidingWindowLimiter(key, Sliding)
                ?? new SlidingWindowRateLimiter(Sliding),
            LimiterKind.TokenBucket => limit?.CreateTokenBucketLimiter(key, Bucket)
                ?? new TokenBucketRateLimiter(Bucket),
            _ => limit?.CreateConcurrencyLimiter(key, Concurrency) ?? new ConcurrencyLimiter(Concurrency),
        };

    public RateLimiter CreateWithoutKey(SwimRateLimit limit) =>
        Kind switch
        {
            LimiterKind.FixedWindow => limit.CreateFixedWindowLimiter(Fixed),
            LimiterKind.SlidingWindow => limit.CreateSlidingWindowLimiter(Sliding),
            LimiterKind.TokenBucket => limit.CreateTokenBucketLimiter(Bucket),
            _ => limit.CreateConcurrencyLimiter(Concurrency),
        };

    /// <summary>Defines Swim's partition, or Microsoft's if <paramref name="limit"/> is null.</summary>
    public RateLimitPartition<string> Partition(SwimRateLimit? limit, string key) =>
        Kind switch
        {
            LimiterKind.FixedWindow => limit?.GetFixedWindowLimiter(key, _ => Fixed)
                ?? RateLimitPartition.GetFixedWindowLimiter(key, _ => Fixed),
            LimiterKind.SlidingWindow => limit?.GetSlidingWindowLimiter(key, _ => Sliding)
                ?? RateLimitPartition.GetSlidingWindowLimiter(key, _ => Sliding),
            LimiterKind.TokenBucket => limit?.GetTokenBucketLimiter(key, _ => Bucket)
                ?? RateLimitPartition.GetTokenBucketLimiter(key, _ => Bucket),
            _ => limit?.GetConcurrencyLimiter(key, _ => Concurrency)
                ?? RateLimitPartition.GetConcurrencyLimiter(key, _ => Concurrency),
        };
}
