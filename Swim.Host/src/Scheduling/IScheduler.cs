using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// The threads beside a member's loop, on which its messenger and its extensions run. The virtual cluster has its own scheduler, so code that
/// starts no thread in any other way runs there unchanged and in a repeatable order.
/// </summary>
internal interface IScheduler
{
    /// <summary>The clock that limits the waits of a stop. It keeps running when a test has given the member a clock that stands still.</summary>
    TimeProvider Clock { get; }

    /// <summary>Runs work on the thread pool, which the application may starve, and never within this call. The work must not throw.</summary>
    void Post(Action work);

    /// <summary>Makes a queue for the member's own work. The queue uses a thread only while it has work.</summary>
    ISerialQueue CreateQueue();

    /// <summary>Cancels a token at once, without making the caller wait for its callbacks.</summary>
    void Cancel(CancellationTokenSource source);

    /// <summary>Wraps a logger so that no caller waits for it, because callers may hold a lock.</summary>
    ILogger Queue(ILogger logger);

    /// <summary>Completes when the entries that are queued now have been written.</summary>
    Task FlushLogAsync();
}
