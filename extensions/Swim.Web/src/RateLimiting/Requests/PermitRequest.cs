using System.Threading.RateLimiting;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>The options of the queue in which a request waits if its permits cannot be granted at once.</summary>
/// <param name="Limit">The most permits that may wait in the queue of a key at this instance.</param>
/// <param name="Order">Which waiting requests are served first.</param>
internal readonly record struct QueueRule(int Limit, QueueProcessingOrder Order);

/// <summary>How a request has ended.</summary>
internal enum PermitResult
{
    Granted,
    Refused,

    /// <summary>A look at the free permits has ended without an answer, because the owner is silent.</summary>
    Undecided,

    /// <summary>Its token was cancelled, its limiter was disposed, or its member has stopped.</summary>
    Abandoned,
}

/// <summary>One call of the application for permits. Once it waits, it changes only under the extension's lock.</summary>
/// <param name="permits">The number of permits.</param>
/// <param name="queue">The queue that the request may wait in. For an attempt, the queue's limit is zero.</param>
internal sealed class PermitRequest(LocalKey key, int permits, QueueRule queue)
{
    private TaskCompletionSource? _ended;

    public LocalKey Key => key;

    public int Permits => permits;

    public QueueRule Queue => queue;

    /// <summary>Whether the application must release its permits, if they are granted.</summary>
    public bool NeedsRelease { get; } = key.Rule.Kind == LimitKind.Concurrency && permits > 0;

    /// <summary>Whether an empty queue has room for this request.</summary>
    public bool FitsQueue => Math.Max(permits, 1) <= queue.Limit;

    /// <summary>
    /// Whether this request is decided only after the earlier requests. A request for zero permits need not wait, because it takes nothing from them.
    /// </summary>
    public bool KeepsOrder => queue.Order == QueueProcessingOrder.OldestFirst && permits > 0;

    /// <summary>
    /// R27.5: whether this request should be retried briefly after a refusal, because releases at other instances could make room, and no queue would
    /// wait for them. Only as many requests are retried as could be granted, so an overloaded limiter still refuses most requests at once.
    /// </summary>
    public bool MayAwaitRelease =>
        NeedsRelease
        && !FitsQueue
        && key.Queue?.IsEmpty != false
        && key.Held + key.PermitsAskedAgain + permits <= key.Rule.Limit;

    /// <summary>How the request ended; null while the request waits.</summary>
    public PermitResult? Result { get; private set; }

    /// <summary>The ticks after which a refused request may succeed.</summary>
    public long RetryAfter { get; private set; }

    /// <summary>When a window or a bucket has all its permits again, as far as that was known at the end of this request.</summary>
    public long? FullAt { get; private set; }

    /// <summary>Its place in the queue of its key; null if it has none.</summary>
    public LinkedListNode<PermitRequest>? Place { get; set; }

    /// <summary>Whether it waits for the owner's answer.</summary>
    public bool IsAsking { get; set; }

    /// <summary>
    /// Counts the request as waiting, and returns a task that completes when the request ends. Returns null if the request already has its result.
    /// </summary>
    public Task? BeginWaiting()
    {
        if (Result is not null)
        {
            return null;
        }

        key.WaitingRequests++;
        _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return _ended.Task;
    }

    public AcquireRequest ToAcquireRequest(int prefetch) =>
        new(key.Key, key.Rule, permits, prefetch, WillRepeat: FitsQueue)
        {
            KeepsOrder = FitsQueue && KeepsOrder,
            HasMore = FitsQueue && key.Queue?.Count > (Place is null ? 0 : 1),
        };

    public void End(PermitResult result, long retryAfter = 0)
    {
        key.Queue?.Remove(this);
        Result = result;
        RetryAfter = retryAfter;
        FullAt = key.FullAt;

        if (_ended is { } ended)
        {
            _ended = null;
            key.WaitingRequests--;
            Pool.Complete(ended);
        }
    }
}

/// <summary>One question to the owner of a key. It may be repeated at another instance until its deadline.</summary>
internal sealed class PermitQuestion(PermitRequest request, AcquireRequest acquire, long deadline)
{
    public LocalKey Key => request.Key;

    public AcquireRequest Acquire => acquire;

    public long Deadline => deadline;

    /// <summary>The request that gets the answer.</summary>
    public PermitRequest Request => request;

    public bool IsOpen { get; set; } = true;

    /// <summary>R27.5: when the owner first refused the question; null unless the question is repeated because a release may be under way.</summary>
    public long? RefusedAt { get; set; }

    /// <summary>Whether its request was granted from this instance's local quota, because the answer was late.</summary>
    public bool HasUsedLocalQuota { get; set; }
}
