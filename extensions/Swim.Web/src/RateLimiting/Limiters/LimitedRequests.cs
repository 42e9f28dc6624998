using System.Globalization;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>What the decision of a limiter does to the HTTP request that it was made for.</summary>
internal static class LimitedRequests
{
    /// <summary>Notes a grant for the case that the request is forwarded, and gives the response to a refusal its <c>Retry-After</c>.</summary>
    public static void Note(HttpContext context, RateLimitLease lease, ulong key)
    {
        if (lease.IsAcquired)
        {
            context.Features.Get<RequestFlags>()?.Here.Add(key);
        }
        else if (!context.Response.HasStarted && lease.TryGetMetadata(MetadataName.RetryAfter, out var wait))
        {
            // The header is added last, because the application's OnRejected may set its own.
            context.Response.OnStarting(() => AddRetryAfter(context.Response, wait));
        }
    }

    private static Task AddRetryAfter(HttpResponse response, TimeSpan wait)
    {
        if (response.StatusCode >= StatusCodes.Status400BadRequest && response.Headers.RetryAfter.Count == 0)
        {
            response.Headers.RetryAfter = ((long)Math.Ceiling(wait.TotalSeconds)).ToString(
                CultureInfo.InvariantCulture
            );
        }

        return Task.CompletedTask;
    }
}

/// <summary>
/// R27.8: wraps the middleware's global limiter, which may be null, and fails every attempt. The middleware first attempts all limiters of a request,
/// which would block its thread while a limiter waits for an owner. Failing the first attempt makes the middleware acquire each limiter
/// asynchronously, and only once.
/// </summary>
internal sealed class SinglePassLimiter(PartitionedRateLimiter<HttpContext>? global)
    : PartitionedRateLimiter<HttpContext>
{
    public override RateLimiterStatistics? GetStatistics(HttpContext resource) =>
        global?.GetStatistics(resource);

    protected override RateLimitLease AttemptAcquireCore(HttpContext resource, int permitCount) =>
        PermitLeases.Undecided;

    protected override ValueTask<RateLimitLease> AcquireAsyncCore(
        HttpContext resource,
        int permitCount,
        CancellationToken cancellationToken
    ) => global?.AcquireAsync(resource, permitCount, cancellationToken) ?? new(PermitLeases.Unlimited);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            global?.Dispose();
        }

        base.Dispose(disposing);
    }

    protected override async ValueTask DisposeAsyncCore()
    {
        if (global is not null)
        {
            await global.DisposeAsync().ConfigureAwait(false);
        }

        await base.DisposeAsyncCore().ConfigureAwait(false);
    }
}
