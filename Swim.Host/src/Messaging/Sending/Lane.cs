namespace Swim.Host;

/// <summary>The messages of one name that wait for room in a channel, and the count of the publishes that have skipped the channel (R20.5).</summary>
internal sealed class Lane(PeerChannel channel, string name)
{
    // The sum of the skipped messages that are behind waiters.
    private long _missedBehind;

    public PeerChannel Channel => channel;
    public string Name => name;
    public LinkedList<Waiter> Waiters { get; } = [];

    /// <summary>The skipped messages that come before all waiters, and are not yet reported by a gap.</summary>
    public long Missed { get; set; }

    public bool HasGapBehindWaiter => _missedBehind > 0;

    /// <summary>When the lane became blocked or last made progress.</summary>
    public long BlockedSince { get; set; }

    /// <summary>Whether a publish has stopped waiting since the last progress. The next one then continues its wait, although the lane was empty.</summary>
    public bool HasLostWaiter { get; set; }

    /// <summary>Whether a publish has timed out in this lane, and the subscriber has not caught up since.</summary>
    public bool IsBehind { get; set; }

    /// <summary>Whether the subscriber is behind and makes no progress, so that no publish waits for it.</summary>
    public bool IsStalled { get; set; }

    /// <summary>Whether the subscriber has fallen behind while another one kept up, so that publishes succeed without it.</summary>
    public bool IsSick { get; set; }

    /// <summary>The time before which no publish waits in this lane, so that a subscriber that stays slow costs the publisher little.</summary>
    public long SkippedUntil { get; set; }

    /// <summary>Whether the receiver would keep one more message, although it has asked to wait. It tolerates a buffer's worth from each sender.</summary>
    public bool MayOverdraw(int bufferBytes) =>
        channel.Outbox.Bytes < bufferBytes && (channel.CreditFor(name) ?? 0) > -bufferBytes;

    /// <summary>Counts skipped messages at their place in the order: behind the given waiter, or before all waiters if that is null.</summary>
    public void Miss(LinkedListNode<Waiter>? behind, long count)
    {
        if (behind is null)
        {
            Missed += count;
        }
        else
        {
            behind.Value.MissedBehind += count;
            _missedBehind += count;
        }
    }

    /// <summary>Removes a waiter from the lane. If its message counts as missed, a gap replaces the message.</summary>
    public void Remove(LinkedListNode<Waiter> node, bool isMissed)
    {
        _missedBehind -= node.Value.MissedBehind;
        Miss(node.Previous, node.Value.MissedBehind + (isMissed ? 1 : 0));
        HasLostWaiter |= isMissed;
        Waiters.Remove(node);
        node.Value.Transmission.Waiters!.Remove(node);
    }
}

/// <summary>The place of a message in a lane.</summary>
internal sealed class Waiter(Lane lane, Transmission transmission)
{
    public Lane Lane => lane;
    public Transmission Transmission => transmission;
    public long MissedBehind { get; set; }
}
