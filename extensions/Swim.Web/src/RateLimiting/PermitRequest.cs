using System.Threading.RateLimiting;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>What a request does that this instance cannot grant at once.</summary>
/// <param name="Limit">The most permits that may wait in the queue of a key at this instance.</param>
/// <param name="Order">Which of them are served first.</param>
internal readonly record struct QueueRule(int Limit, QueueProcessingOrder Order);

/// <summary>How a request has ended.</summary>
internal enum PermitResult
{
    Granted,
    Refused,

    /// <summary>It could not wait, and only the owner knows.</summary>
    Undecided,

    /// <summary>Its token was cancelled, its limiter was disposed, or its member has stopped.</summary>
    Abandoned,
}

/// <summary>One call of the application for permits. It changes only in turns.</summary>
/// <param name="key">The key.</param>
/// <param name="permits">The number of permits.</param>
/// <param name="queue">The queue that it may wait in; null if it cannot wait at all, not even for the owner.</param>
internal sealed class PermitRequest(LocalKey key, int permits, QueueRule? queue)
{
    private TaskCompletionSource? _ended;

    public LocalKey Key => key;

    public int Permits => permits;

    public QueueRule? Queue => queue;

    /// <summary>Null while it waits.</summary>
    public PermitResult? Result { get; private set; }

    /// <summary>The ticks after which a refused request may succeed.</summary>
    public long RetryAfter { get; private set; }

    /// <summary>Its place in the queue of its key; null if it has none.</summary>
    public LinkedListNode<PermitRequest>? Place { get; set; }

    /// <summary>Whether it waits for the owner's answer.</summary>
    public bool IsAsking { get; set; }

    /// <summary>Completes with the request. It must be read before that.</summary>
    public Task Ended => (_ended ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void End(PermitResult result, long retryAfter = 0)
    {
        key.Queue?.Remove(this);
        Result = result;
        RetryAfter = retryAfter;
        Pool.Complete(_ended);
    }
}

/// <summary>One question to the owner of a key. It may be repeated at another instance until its deadline.</summary>
internal sealed class PermitQuestion(LocalKey key, Take take, long deadline)
{
    public LocalKey Key => key;

    public Take Take => take;

    public long Deadline => deadline;

    /// <summary>The request that gets the answer; null while an attempt has asked ahead.</summary>
    public PermitRequest? Request { get; set; }

    public bool IsOpen { get; set; } = true;

    /// <summary>Whether its request was granted from this instance's share, because the answer was late.</summary>
    public bool HasUsedShare { get; set; }
}
