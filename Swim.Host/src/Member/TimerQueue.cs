namespace Swim.Host;

/// <summary>
/// The pending timers of a node, soonest first. Timers that are due at the same time come in their own order, so that
/// the indirect stage of a probe precedes the end of its period.
/// </summary>
internal sealed class TimerQueue
{
    private readonly PriorityQueue<
        SwimTimer<NodeIdentity>,
        (long Timestamp, SwimTimer<NodeIdentity>, long)
    > _queue = new();
    private long _sequence;

    /// <summary>The timestamp at which the soonest is due; the largest value if there is none.</summary>
    public long Earliest => _queue.TryPeek(out _, out var due) ? due.Timestamp : long.MaxValue;

    public void Add(SwimTimer<NodeIdentity> timer, long dueTimestamp) =>
        _queue.Enqueue(timer, (dueTimestamp, timer, _sequence++));

    /// <summary>Takes the next timer that is due, and the timestamp at which it was due.</summary>
    public bool TryTakeDue(long now, out SwimTimer<NodeIdentity> timer, out long dueTimestamp)
    {
        dueTimestamp = Earliest;

        if (dueTimestamp <= now)
        {
            timer = _queue.Dequeue();
            return true;
        }

        timer = default;
        return false;
    }
}
