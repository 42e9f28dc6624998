namespace Swim.Web.Tests.RateLimiting.Differential;

/// <summary>The manual's table of what differs from Microsoft's limiters. A comparison may pass over a difference only while that has its row.</summary>
internal static class Difference
{
    public const string Attempts = "`AttemptAcquire`";
    public const string FreePermits = "Free permits in `GetStatistics`";
    public const string Totals = "Totals in `GetStatistics`";
    public const string Keys = "Keys";
    public const string Queues = "Queues";
    public const string Cancellation = "A cancelled request at the front of a queue";
    public const string CancelledQuestion = "A request that is cancelled while it waits for the owner";
    public const string IdleTime = "`IdleDuration`";
    public const string ZeroPermits = "`AcquireAsync(0)` without a free permit";
    public const string WindowStart = "The start of a window";
    public const string ManualRefills = "`AutoReplenishment = false`";
    public const string FullBucket = "A partition's bucket that was full";
    public const string Metadata = "Metadata of a refusal";
    public const string ConcurrencyRefusal = "A refusal by a concurrency limiter";
    public const string PartitionLife = "The lifetime of a partition";
    public const string Disposal = "A disposed limiter";
    public const string Segments = "`SegmentsPerWindow`";
    public const string RefusedRequests = "A request that a policy refuses";
    public const string MiddlewareMetrics = "The middleware's metrics";

    /// <summary>The first cell of each row.</summary>
    public static IReadOnlyList<string> Listed { get; } =
    [
        .. RowsOf("docs/rate-limits.md", "Differences from Microsoft's limiters"),
        .. RowsOf("spec/rate-limits.md", "Further differences from Microsoft's limiters"),
    ];

    public static bool Excuses(string difference) => Listed.Contains(difference);

    private static IEnumerable<string> RowsOf(string page, string heading) =>
        RepositoryFiles
            .Section(page, heading)
            .Split('\n')
            .Where(line => line.StartsWith('|'))
            .Skip(2)
            .Select(row => row.Split('|')[1].Trim());
}
