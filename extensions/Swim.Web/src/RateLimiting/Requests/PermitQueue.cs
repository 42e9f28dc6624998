using System.Threading.RateLimiting;
using Swim.Host;

namespace Swim.Web.RateLimiting;

/// <summary>R27.7: the refused requests of one key that wait at this instance, with the next to be served in front.</summary>
internal sealed class PermitQueue
{
    private readonly LinkedList<PermitRequest> _requests = [];

    public bool IsEmpty => _requests.Count == 0;

    public int Count => _requests.Count;

    public long Permits { get; private set; }

    public PermitRequest? Next => _requests.First?.Value;

    /// <summary>When the next request asks again; null if that is not planned.</summary>
    public long? DueAt { get; set; }

    /// <summary>Lets a request wait if it fits. If the newest are served first, the oldest make room for it.</summary>
    public bool TryAdd(PermitRequest request, QueueRule rule, long retryAfter)
    {
        var size = SizeOf(request);

        if (rule.Order == QueueProcessingOrder.NewestFirst && size <= rule.Limit)
        {
            while (Permits + size > rule.Limit)
            {
                _requests.Last!.Value.End(PermitResult.Refused, retryAfter);
            }
        }

        if (Permits + size > rule.Limit)
        {
            return false;
        }

        Permits += size;
        request.Place =
            rule.Order == QueueProcessingOrder.NewestFirst
                ? _requests.AddFirst(request)
                : _requests.AddLast(request);
        return true;
    }

    public void Remove(PermitRequest request)
    {
        if (request.Place is { } place)
        {
            _requests.Remove(place);
            Permits -= SizeOf(request);
            request.Place = null;
        }
    }

    // A request for no permits takes room too, because the queue would otherwise have no bound.
    private static int SizeOf(PermitRequest request) => Math.Max(request.Permits, 1);
}

/// <summary>The queues of all keys at this instance, and the times at which they ask again.</summary>
/// <param name="decide">Decides a request again.</param>
internal sealed class PermitQueues(IExtensionEffects effects, Action<PermitRequest> decide)
{
    // The longest delay before a queue is served again, even if its permits come back later, so that a queue of cancelled requests is soon forgotten.
    private const long LongestWait = TimeSpan.TicksPerSecond;

    private readonly PriorityQueue<LocalKey, long> _due = new();
    private readonly HashSet<LocalKey> _waiting = [];
    private bool _isStopped;

    /// <summary>Lets a refused request wait if its queue has room, and ends it otherwise.</summary>
    public void Refuse(PermitRequest request, long wait)
    {
        var key = request.Key;

        if (request.Place is null && !TryAdd(request, wait))
        {
            request.End(PermitResult.Refused, wait + TimeBehindQueue(request));
            return;
        }

        _waiting.Add(key);
        ServeIn(key, wait);
    }

    /// <summary>Schedules a key's queue to be served after this many ticks, unless the queue is due sooner.</summary>
    public void ServeIn(LocalKey key, long wait)
    {
        var dueAt = effects.Now.Ticks + Math.Clamp(wait, 1, LongestWait);

        if (key.Queue is { } queue && !(queue.DueAt <= dueAt))
        {
            queue.DueAt = dueAt;
            _due.Enqueue(key, dueAt);
            effects.WakeAt(dueAt);
        }
    }

    /// <summary>Decides the requests in a key's queue, until one has to wait.</summary>
    public void Serve(LocalKey key)
    {
        while (key.Queue?.Next is { IsAsking: false } request)
        {
            decide(request);

            if (request.Result is null)
            {
                return;
            }
        }

        if (key.Queue is { IsEmpty: true })
        {
            _waiting.Remove(key);
        }
    }

    /// <summary>Serves the rest of the queue if a request has ended. A request that still waits has already scheduled its queue's next try.</summary>
    public void ServeAfter(PermitRequest request)
    {
        if (request.Result is not null)
        {
            Serve(request.Key);
        }
    }

    public void Tick()
    {
        while (_due.TryPeek(out var key, out var dueAt))
        {
            if (dueAt > effects.Now.Ticks)
            {
                effects.WakeAt(dueAt);
                return;
            }

            _due.Dequeue();

            if (key.Queue!.DueAt == dueAt)
            {
                key.Queue.DueAt = null;
                Serve(key);
            }
        }
    }

    public void Stop()
    {
        _isStopped = true;

        foreach (var key in _waiting)
        {
            while (key.Queue!.Next is { } request)
            {
                request.End(PermitResult.Abandoned);
            }
        }
    }

    private static long TimeBehindQueue(PermitRequest request) =>
        request.KeepsOrder && request.Key.Queue is { Next: { } first } queue
            ? request.Key.Rule.TimeBehindFirst(first.Permits, queue.Permits + request.Permits)
            : 0;

    private bool TryAdd(PermitRequest request, long wait) =>
        !_isStopped
        && request.Queue.Limit > 0
        && (request.Key.Queue ??= new()).TryAdd(request, request.Queue, wait);
}
