using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>A named limit at its member.</summary>
/// <param name="Driver">The rate limiters of the member.</param>
internal sealed record LimitSource(ExtensionDriver<RateLimitExtension> Driver, LocalLimit Limit)
{
    /// <summary>Finds the current HTTP request.</summary>
    public required IHttpContextAccessor Requests { get; init; }

    /// <summary>Whether the limit is for incoming requests, so that its decisions affect the current request.</summary>
    public bool IsForRequests { get; init; }

    /// <summary>Whether the statistics wait for the owner of a key too.</summary>
    public bool BlocksForOwner { get; init; }

    public bool IgnoresCase { get; init; }

    public KeylessUsers Keyless { get; } = new();

    /// <summary>The HTTP request that is being limited; null if the limit is for something else.</summary>
    public HttpContext? LimitedRequest => IsForRequests ? Requests.HttpContext : null;
}

/// <summary>The <see cref="RateLimiter"/> of one key. Its count and its queue are in the extension, so they outlast this object.</summary>
internal abstract class ClusterLimiter(LimitSource source, string keyText, LimiterOptions options)
    : RateLimiter
{
    // The longest that a thread blocks for an owner. The extension ends the wait much sooner, unless the application's clock stands still.
    private static readonly TimeSpan LongestBlock = TimeSpan.FromSeconds(5);

    private CancellationTokenSource? _disposed;
    private int _queued;

    protected bool HasQueuedRequests => Volatile.Read(ref _queued) > 0;

    /// <summary>Whether a partitioned limiter may dispose this limiter as idle while it is still in use. Such a disposal ends no waits.</summary>
    protected bool IsDropped { get; set; }

    protected LimitSource Source => source;

    protected LimitKey Key { get; } = LimitKey.Of(source.Limit.Table, options.Rule, keyText);

    protected bool IsDisposed => Volatile.Read(ref _disposed)?.IsCancellationRequested == true;

    // The source is created at its first use, because most limiters of partitions never queue a request.
    private CancellationTokenSource Disposed => LazyInitializer.EnsureInitialized(ref _disposed, () => new());

    public override RateLimiterStatistics GetStatistics()
    {
        if (source.BlocksForOwner)
        {
            Block(BeginLook());
        }

        using var scope = source.Driver.Enter();
        var local = scope.Extension.Refreshed(source.Limit, Key, options.Rule);

        return new()
        {
            CurrentAvailablePermits = local.AvailableAt(source.Driver.Now.Ticks),
            CurrentQueuedCount = local.Queue?.Permits ?? 0,
            TotalSuccessfulLeases = source.Limit.Granted,
            TotalFailedLeases = source.Limit.Refused,
        };
    }

    protected virtual void Require(int permitCount) =>
        ArgumentOutOfRangeException.ThrowIfGreaterThan(permitCount, options.Rule.Limit);

    /// <summary>Is called for each request that has taken permits.</summary>
    protected virtual void NoteGranted(PermitRequest request) { }

    protected virtual void NoteReleased() { }

    protected override RateLimitLease AttemptAcquireCore(int permitCount)
    {
        Require(permitCount);
        var context = source.LimitedRequest;

        // R27.8: an attempt waits for the owner, because a middleware that repeats it would have earlier limiters count the request twice.
        return WasCounted(context)
            ? PermitLeases.Granted(options.Rule)
            : Conclude(Block(Begin(permitCount, options.Queue with { Limit = 0 })), context);
    }

    protected override ValueTask<RateLimitLease> AcquireAsyncCore(
        int permitCount,
        CancellationToken cancellationToken
    )
    {
        Require(permitCount);
        var context = source.LimitedRequest;

        if (WasCounted(context))
        {
            return new(PermitLeases.Granted(options.Rule));
        }

        var (request, ended) = Begin(permitCount, options.Queue);
        return ended is null
            ? new(Conclude(request, context))
            : WaitAsync(request, ended, context, cancellationToken);
    }

    // DisposeAsync calls this too, with false.
    protected override void Dispose(bool disposing)
    {
        if (!IsDropped)
        {
            // All waits end under one hold of the lock, so that no request is granted the permits that an earlier request was waiting for.
            using var scope = source.Driver.Enter();
            Disposed.Cancel();
        }

        base.Dispose(disposing);
    }

    /// <summary>
    /// R27.9: whether the instance that forwarded this request has already counted the request for this key. That never holds for concurrency,
    /// because the forwarding instance releases its permits first.
    /// </summary>
    private bool WasCounted(HttpContext? context) =>
        options.Rule.Kind != LimitKind.Concurrency
        && context?.Features.Get<RequestFlags>()?.Elsewhere.Contains((ulong)Key.Digest) == true;

    /// <summary>Begins a request. Returns the request, and a task that completes with it; the task is null if the request already has its result.</summary>
    private (PermitRequest Request, Task? Ended) Begin(int permits, QueueRule queue) =>
        RateLimitExtension.Acquire(source.Driver, source.Limit, Key, options.Rule, permits, queue);

    private (PermitRequest Request, Task? Ended) BeginLook()
    {
        using var scope = source.Driver.Enter();
        var request = scope.Extension.Look(source.Limit, Key, options.Rule);
        return (request, request.BeginWaiting());
    }

    /// <summary>Blocks until a request has its result. The wait needs no pool thread to end, because the answer arrives on the member's own threads.</summary>
    private PermitRequest Block((PermitRequest Request, Task? Ended) begun)
    {
        if (begun.Ended?.Wait(LongestBlock) == false)
        {
            Abandon(begun.Request);
        }

        return begun.Request;
    }

    private async ValueTask<RateLimitLease> WaitAsync(
        PermitRequest request,
        Task ended,
        HttpContext? context,
        CancellationToken cancellationToken
    )
    {
        // A request without a queue waits only for the owner's answer, which a disposal need not end.
        var queued = options.Queue.Limit > 0 ? 1 : 0;
        var disposed = queued > 0 ? Disposed.Token : CancellationToken.None;
        Interlocked.Add(ref _queued, queued);

        // The queue of a concurrency limit waits for the application to release permits.
        var isBrief = queued == 0 || options.Rule.Kind is not LimitKind.Concurrency;
        source.Driver.Member.TestHost?.NoteWait(ended, "a request for a rate limit", isBrief);

        using (cancellationToken.Register(() => Abandon(request)))
        using (disposed.Register(() => Abandon(request)))
        {
            await ended.ConfigureAwait(false);
        }

        Interlocked.Add(ref _queued, -queued);

        if (request.Result == PermitResult.Abandoned && cancellationToken.IsCancellationRequested)
        {
            throw new TaskCanceledException(null, null, cancellationToken);
        }

        return Conclude(request, context);
    }

    private void Abandon(PermitRequest request)
    {
        using var scope = source.Driver.Enter();
        scope.Extension.Client.Abandon(request);
    }

    private RateLimitLease Conclude(PermitRequest request, HttpContext? context)
    {
        var lease = LeaseOf(request);

        if (lease.IsAcquired && request.Permits > 0)
        {
            NoteGranted(request);
        }

        if (request.Result != PermitResult.Abandoned)
        {
            source.Limit.Count(lease.IsAcquired);
        }

        if (context is not null)
        {
            LimitedRequests.Note(context, lease, (ulong)Key.Digest);
        }

        return lease;
    }

    private RateLimitLease LeaseOf(PermitRequest request) =>
        request.Result != PermitResult.Granted ? PermitLeases.Refused(request)
        : request.NeedsRelease ? PermitLeases.Held(() => Release(request))
        : PermitLeases.Granted(options.Rule);

    private void Release(PermitRequest request)
    {
        using (var scope = source.Driver.Enter())
        {
            scope.Extension.Client.Release(request.Key, request.Permits);
        }

        NoteReleased();
    }
}

/// <summary>
/// The limiter of a partition that <see cref="SwimRateLimit"/> has defined. It asks to be dropped as soon as its queue is empty, because the
/// partitioned limiter would otherwise keep one for each key that any client has sent.
/// </summary>
internal sealed class PartitionLimiter(LimitSource source, string keyText, LimiterOptions options)
    : ClusterLimiter(source, keyText, options)
{
    /// <summary>
    /// Reports the limiter as idle whenever its queue is empty. The partitioned limiter disposes this limiter right after such a call, while another
    /// thread may have just begun to use it.
    /// </summary>
    public override TimeSpan? IdleDuration
    {
        get
        {
            IsDropped = !HasQueuedRequests;
            return IsDropped ? TimeSpan.MaxValue : null;
        }
    }
}
