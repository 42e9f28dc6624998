using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>A named limit at its member.</summary>
/// <param name="Driver">The rate limiters of the member.</param>
/// <param name="Limit">The limit.</param>
/// <param name="Requests">Finds the HTTP request that is being limited; null if the limit is for something else.</param>
internal sealed record LimitSource(
    ExtensionDriver<RateLimitExtension> Driver,
    LocalLimit Limit,
    IHttpContextAccessor? Requests
);

/// <summary>
/// The <see cref="RateLimiter"/> of one key. All state is in the extension, so a partitioned limiter may drop this at any time, and does: it would
/// otherwise keep one for each key that any client has sent.
/// </summary>
internal class ClusterLimiter(LimitSource source, string keyText, LimiterOptions options) : RateLimiter
{
    private readonly LimitKey _key = LimitKey.Of(source.Limit.Table, options.Rule, keyText);

    public override TimeSpan? IdleDuration => TimeSpan.MaxValue;

    /// <summary>Ends the wait of all requests of this limiter.</summary>
    protected virtual CancellationToken Disposed => CancellationToken.None;

    public override RateLimiterStatistics GetStatistics()
    {
        using var turn = source.Driver.Enter();
        var local = source.Limit.Keys.Find(_key);

        return new()
        {
            CurrentAvailablePermits = local?.AvailableAt(source.Driver.Now.Ticks) ?? options.Rule.Limit,
            CurrentQueuedCount = local?.Queue?.Permits ?? 0,
            TotalSuccessfulLeases = source.Limit.Granted,
            TotalFailedLeases = source.Limit.Refused,
        };
    }

    protected override RateLimitLease AttemptAcquireCore(int permitCount)
    {
        Require(permitCount);
        var context = source.Requests?.HttpContext;

        if (WasCounted(context))
        {
            return PermitLeases.Granted;
        }

        PermitRequest request;

        using (var turn = source.Driver.Enter())
        {
            request = turn.Extension.Acquire(source.Limit, _key, options.Rule, permitCount, queue: null);
        }

        // The middleware repeats an attempt that has failed, and only that repetition may show.
        var isFinal =
            request.Result == PermitResult.Granted
            || (request.Result == PermitResult.Refused && context is null);
        return isFinal ? Conclude(request, context) : LeaseOf(request);
    }

    protected override ValueTask<RateLimitLease> AcquireAsyncCore(
        int permitCount,
        CancellationToken cancellationToken
    )
    {
        Require(permitCount);
        var context = source.Requests?.HttpContext;

        if (WasCounted(context))
        {
            return new(PermitLeases.Granted);
        }

        PermitRequest request;
        Task? ended;

        using (var turn = source.Driver.Enter())
        {
            request = turn.Extension.Acquire(source.Limit, _key, options.Rule, permitCount, options.Queue);
            ended = request.Result is null ? request.Ended : null;
        }

        return ended is null
            ? new(Conclude(request, context))
            : WaitAsync(request, ended, context, cancellationToken);
    }

    private void Require(int permitCount)
    {
        ObjectDisposedException.ThrowIf(Disposed.IsCancellationRequested, this);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(permitCount, options.Rule.Limit);
    }

    /// <summary>R27.9: the first instance has released its permits of concurrency before it forwarded the request, so those are taken again.</summary>
    private bool WasCounted(HttpContext? context) =>
        options.Rule.Kind != LimitKind.Concurrency
        && context?.Features.Get<CountedLimits>()?.Elsewhere.Contains((ulong)_key.Digest) == true;

    private async ValueTask<RateLimitLease> WaitAsync(
        PermitRequest request,
        Task ended,
        HttpContext? context,
        CancellationToken cancellationToken
    )
    {
        using (cancellationToken.Register(Abandon))
        using (Disposed.Register(Abandon))
        {
            await ended.ConfigureAwait(false);
        }

        if (request.Result == PermitResult.Abandoned)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return Conclude(request, context);

        void Abandon()
        {
            using var turn = source.Driver.Enter();
            turn.Extension.Desk.Abandon(request);
        }
    }

    private RateLimitLease Conclude(PermitRequest request, HttpContext? context)
    {
        var lease = LeaseOf(request);
        source.Limit.Count(lease.IsAcquired);

        if (context is not null)
        {
            LimitedRequests.Note(context, lease, (ulong)_key.Digest);
        }

        return lease;
    }

    private RateLimitLease LeaseOf(PermitRequest request) =>
        request.Result != PermitResult.Granted ? PermitLeases.Refused(request)
        : options.Rule.Kind == LimitKind.Concurrency && request.Permits > 0
            ? PermitLeases.Held(() => Release(request))
        : PermitLeases.Granted;

    private void Release(PermitRequest request)
    {
        using var turn = source.Driver.Enter();
        turn.Extension.Desk.Release(request.Key, request.Permits);
    }
}

/// <summary>A limiter that the application has created itself, and that ends when the application disposes it.</summary>
internal sealed class OwnedClusterLimiter(LimitSource source, LimiterOptions options)
    : ClusterLimiter(source, "", options)
{
    private readonly CancellationTokenSource _disposed = new();

    public override TimeSpan? IdleDuration => null;

    protected override CancellationToken Disposed => _disposed.Token;

    // DisposeAsync calls this too, with false.
    protected override void Dispose(bool disposing)
    {
        _disposed.Cancel();
        base.Dispose(disposing);
    }
}
