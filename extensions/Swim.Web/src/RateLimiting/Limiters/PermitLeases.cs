using System.Threading.RateLimiting;

namespace Swim.Web.RateLimiting;

/// <summary>The leases in which the application gets the results of its requests.</summary>
internal static class PermitLeases
{
    /// <summary>The result for a request that no limiter counts.</summary>
    public static readonly RateLimitLease Unlimited = new Grant([], null);

    /// <summary>The result of an attempt that must be repeated with <c>AcquireAsync</c>.</summary>
    public static readonly RateLimitLease Undecided = new Refusal(
        TimeSpan.FromTicks(PermitCount.PollTime),
        "The GlobalLimiter decides no attempt, because that could block a thread. Call AcquireAsync."
    );

    // Microsoft's leases name the metadata of their limiter even if they are granted and have none.
    private static readonly string[] ConcurrencyNames = [MetadataName.ReasonPhrase.Name];
    private static readonly RateLimitLease GrantOfConcurrency = new Grant(ConcurrencyNames, null);
    private static readonly RateLimitLease GrantOfRate = new Grant([MetadataName.RetryAfter.Name], null);

    /// <summary>Returns the lease of permits that need no release.</summary>
    public static RateLimitLease Granted(LimitRule rule) =>
        rule.Kind == LimitKind.Concurrency ? GrantOfConcurrency : GrantOfRate;

    public static RateLimitLease Held(Action release) => new Grant(ConcurrencyNames, release);

    public static RateLimitLease Refused(PermitRequest request) =>
        request.Result switch
        {
            PermitResult.Abandoned => new Refusal(TimeSpan.FromSeconds(1), "The limiter has stopped."),
            _ => new Refusal(RoundUp(request.RetryAfter), "The limit of all instances is reached."),
        };

    /// <summary>
    /// Rounds a wait up to whole seconds, because applications truncate the wait for their header, and a client that came back early would be refused
    /// again.
    /// </summary>
    private static TimeSpan RoundUp(long ticks) =>
        TimeSpan.FromSeconds(((Math.Max(ticks, 1) - 1) / TimeSpan.TicksPerSecond) + 1);

    private sealed class Grant(string[] metadataNames, Action? release) : RateLimitLease
    {
        private Action? _release = release;

        public override bool IsAcquired => true;

        public override IEnumerable<string> MetadataNames => metadataNames;

        public override bool TryGetMetadata(string metadataName, out object? metadata)
        {
            metadata = null;
            return false;
        }

        protected override void Dispose(bool disposing)
        {
            if (_release is not null)
            {
                Interlocked.Exchange(ref _release, null)?.Invoke();
            }

            base.Dispose(disposing);
        }
    }

    private sealed class Refusal(TimeSpan retryAfter, string reason) : RateLimitLease
    {
        public override bool IsAcquired => false;

        public override IEnumerable<string> MetadataNames =>
            [MetadataName.RetryAfter.Name, MetadataName.ReasonPhrase.Name];

        public override bool TryGetMetadata(string metadataName, out object? metadata)
        {
            metadata =
                metadataName == MetadataName.RetryAfter.Name ? retryAfter
                : metadataName == MetadataName.ReasonPhrase.Name ? reason
                : null;
            return metadata is not null;
        }
    }
}
