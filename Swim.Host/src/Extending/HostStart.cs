using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// Tracks the phase in which a host starts its services. The web server is one of those services, so requests can arrive shortly before the member runs. A
/// few such requests may wait for the member. Code that the host's start itself calls must not wait, because the start may be waiting for that code.
/// </summary>
/// <param name="logger">Returns the log of the member.</param>
internal sealed class HostStart(Func<ILogger> logger)
{
    // The most callers that may wait for the member at once. Each blocks a thread of the pool, which the start needs too.
    private const int MaxWaiting = 4;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly AsyncLocal<bool> _isPartOfIt = new();
    private volatile bool _hasBegun;
    private volatile bool _isOver;
    private int _waiting;
    private int _hasWarned;

    /// <summary>How long a call waits for the member before it logs why.</summary>
    public TimeSpan TimeLimit { get; set; } = MaxWait;

    /// <summary>Whether the host has begun to start its services, so that the member will follow.</summary>
    public bool HasBegun => _hasBegun;

    /// <summary>
    /// Flags the caller's async flow as part of the start. Everything that the host starts from this flow inherits the flag, and no request does.
    /// </summary>
    public void IncludeCaller() => _isPartOfIt.Value = true;

    public void Begin() => _hasBegun = true;

    /// <summary>Ends the phase, because the member has started or never will.</summary>
    public void End() => _isOver = true;

    /// <summary>
    /// Returns the given task, and logs one warning if the task waits too long for the member's start. If the host's start awaits such a task, neither ever
    /// ends. That deadlock cannot be told from a background task during a slow start, so the wait continues.
    /// </summary>
    /// <param name="waiting">The task that the application gets.</param>
    /// <param name="call">The name of the method that the application has called.</param>
    public T Explain<T>(T waiting, string call)
        where T : Task
    {
        if (!_isOver && !waiting.IsCompleted && _hasWarned == 0)
        {
            _ = WarnIfStuckAsync(waiting, call);
        }

        return waiting;
    }

    /// <summary>
    /// Returns whether the member has started, after waiting for it if the caller may wait. The wait blocks, because the callers read properties.
    /// </summary>
    public bool WaitFor(Task member)
    {
        if (!member.IsCompleted && _hasBegun && !_isPartOfIt.Value)
        {
            if (Interlocked.Increment(ref _waiting) <= MaxWaiting)
            {
                Task.WaitAny([member], MaxWait);
            }

            Interlocked.Decrement(ref _waiting);
        }

        return member.IsCompletedSuccessfully;
    }

    private async Task WarnIfStuckAsync(Task waiting, string call)
    {
        await waiting.WaitAsync(TimeLimit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (!waiting.IsCompleted && !_isOver && Interlocked.Exchange(ref _hasWarned, 1) == 0)
        {
            var reason = _hasBegun
                ? "it starts after all other hosted services have started"
                : "the host has not been started";
            Log.WaitsForStart(logger(), call, reason);
        }
    }
}
