namespace Swim.Web.RateLimiting;

/// <summary>How the permits of a key come back.</summary>
internal enum LimitKind : byte
{
    /// <summary>Permits come back when their segment leaves the window. A fixed window has one segment.</summary>
    Window = 1,

    /// <summary>A fixed number of permits comes back in each period.</summary>
    Bucket = 2,

    /// <summary>Permits come back when their holder releases them.</summary>
    Concurrency = 3,
}

/// <summary>The options of a limiter that its count needs. They travel with each request, so an owner needs no options of its own.</summary>
/// <param name="Kind">How permits come back.</param>
/// <param name="Limit">The most permits that may be in use.</param>
/// <param name="Period">The ticks of a segment, or those between two refills of a bucket.</param>
/// <param name="Segments">The number of periods in a window.</param>
/// <param name="Refill">The permits that return to a bucket in each period.</param>
internal readonly record struct LimitRule(LimitKind Kind, int Limit, long Period, int Segments, int Refill)
{
    public const int MaxSegments = 3_600;

    /// <summary>
    /// The longest window, in ticks, which keeps sums of ticks from overflowing. A longer window would act the same, because no process lives that
    /// long.
    /// </summary>
    public const long MaxWindow = 3_650 * TimeSpan.TicksPerDay;

    // The prefetched permits of all instances together are at most a 25th of what a period allows, which bounds the permits that expire unused.
    private const int PrefetchDivisor = 25;

    // The intended interval between the steps of an even refill. Microsoft's partitioned limiter refills its buckets this often.
    private const long EvenStepTime = 100 * TimeSpan.TicksPerMillisecond;

    /// <summary>R27.10: whether a bucket gets its permits in many small steps, and not once in each period.</summary>
    public bool RefillsEvenly { get; init; }

    /// <summary>The permits that return to a bucket at once.</summary>
    public int StepSize =>
        RefillsEvenly ? (int)Math.Clamp(Refill * EvenStepTime / Period, 1, Refill) : Refill;

    /// <summary>The ticks between two refill steps. The value is rounded up, so the rate never exceeds the rate in the options.</summary>
    public long StepTime => StepSize == Refill ? Period : (((Period * StepSize) - 1) / Refill) + 1;

    public bool IsValid =>
        Kind is >= LimitKind.Window and <= LimitKind.Concurrency
        && Limit > 0
        && Refill > 0
        && Segments is > 0 and <= MaxSegments
        && Period > 0
        && Period <= MaxWindow / Segments;

    public long Window => Period * Segments;

    public static LimitRule OfWindow(int limit, TimeSpan window, int segments) =>
        new(LimitKind.Window, limit, Math.Max(1, Math.Min(window.Ticks, MaxWindow) / segments), segments, 1);

    public static LimitRule OfBucket(int limit, TimeSpan period, int refill) =>
        new(LimitKind.Bucket, limit, Math.Min(period.Ticks, MaxWindow), 1, refill);

    public static LimitRule OfConcurrency(int limit) => new(LimitKind.Concurrency, limit, 1, 1, 1);

    public long TimeOfSteps(long steps) => Math.Min(steps, MaxWindow / StepTime) * StepTime;

    /// <summary>Estimates how many ticks after the first request of a queue the permits for all of it are back.</summary>
    public long TimeBehindFirst(int first, long all) =>
        Kind switch
        {
            LimitKind.Window => Math.Min((all - 1) / Limit, MaxWindow / Window) * Window,
            LimitKind.Bucket => TimeOfSteps(StepsFor(all) - StepsFor(first)),
            _ => 0,
        };

    /// <summary>R27.2: the most permits that one instance may take before it has requests for them.</summary>
    public int MaxPrefetch(int instances) =>
        Kind switch
        {
            LimitKind.Window => Limit / Segments / PrefetchDivisor / instances,
            LimitKind.Bucket => Math.Min(Limit, Refill) / PrefetchDivisor / instances,
            _ => 0,
        };

    /// <summary>
    /// R27.4: returns the rule for this instance's share of the limit, which applies while the owner does not answer. The share has room for at least
    /// one request of this size.
    /// </summary>
    public LimitRule LocalQuota(int instances, int permits)
    {
        var quota = this with { Limit = Math.Max(permits, PartOf(Limit)), Refill = PartOf(Refill) };

        if (Kind != LimitKind.Bucket)
        {
            return quota;
        }

        // The refill was rounded up, so the period grows by as much, and all local quotas together keep the rate.
        var period = (Int128)Period * quota.Refill * instances / Refill;
        return quota with { Period = (long)Int128.Min(period, MaxWindow) };

        int PartOf(int whole) => ((whole - 1) / instances) + 1;
    }

    private long StepsFor(long permits) => ((permits - 1) / Math.Min(StepSize, Limit)) + 1;
}
