using Microsoft.Extensions.Logging;

namespace Swim.Host;

/// <summary>
/// The time in which a host starts its services. Its web server is one of them, so requests arrive a moment before the member
/// runs. A few can wait for it. What the start itself calls cannot, as the start may be waiting for that call.
/// </summary>
/// <param name="logger">Returns the log of the member.</param>
internal sealed class HostStart(Func<ILogger> logger)
{
    // Each blocks a thread of the pool, which the start needs too.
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

    /// <summary>Called where the host collects its services: all that it starts inherits the mark, and no request does.</summary>
    public void IncludeCaller() => _isPartOfIt.Value = true;

    public void Begin() => _hasBegun = true;

    /// <summary>The member has started, or never will.</summary>
    public void End() => _isOver = true;

    /// <summary>
    /// Every wait of the application that needs the member passes through here. If the start of the host awaits it, neither ever ends. That
    /// cannot be told from a background task beside a slow start, so the wait continues and one warning says why.
    /// </summary>
    /// <param name="waiting">The task that the application gets.</param>
    /// <param name="call">The name of the method that it has called.</param>
    public T Explain<T>(T waiting, string call)
        where T : Task
    {
        if (!_isOver && !waiting.IsCompleted && _hasWarned == 0)
        {
            _ = WarnIfStuckAsync(waiting, call);
        }

        return waiting;
    }

    /// <summary>Whether the member runs, after a wait if the caller can afford one. It blocks, as properties are to be read.</summary>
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
