using System.Threading.RateLimiting;

namespace Swim.Web.RateLimiting;

/// <summary>The leases in which the application gets the results of its requests.</summary>
internal static class PermitLeases
{
    /// <summary>Permits that need no release.</summary>
    public static readonly RateLimitLease Granted = new Grant(null);

    /// <summary>The result of an attempt that must be repeated with <c>AcquireAsync</c>.</summary>
    public static readonly RateLimitLease Undecided = new Refusal(
        TimeSpan.FromTicks(PermitCount.PollTime),
        "Another instance has the count, and AttemptAcquire cannot wait for it. Call AcquireAsync."
    );

    public static RateLimitLease Held(Action release) => new Grant(release);

    public static RateLimitLease Refused(PermitRequest request) =>
        request.Result switch
        {
            PermitResult.Undecided => Undecided,
            PermitResult.Abandoned => new Refusal(TimeSpan.FromSeconds(1), "The limiter has stopped."),

            // Applications cut this time to whole seconds for their header, and a client that came back early would be refused again.
            _ => new Refusal(
                TimeSpan.FromSeconds(
                    Math.Max(1, Math.Ceiling(TimeSpan.FromTicks(request.RetryAfter).TotalSeconds))
                ),
                "The limit of all instances is reached."
            ),
        };

    private sealed class Grant(Action? release) : RateLimitLease
    {
        private Action? _release = release;

        public override bool IsAcquired => true;

        public override IEnumerable<string> MetadataNames => [];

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
