namespace Swim.Host;

/// <summary>
/// Flow control at the receiver (R20.5). Asks the senders to wait while a queue is full, and grants them credit, a number of bytes that they may
/// still send, as the queue is read.
/// </summary>
internal sealed class QueueCredit(Messenger messenger, MessengerState state)
{
    // The shortest interval between two grants of credit for one full queue.
    private const long GrantPeriod = 100 * TimeSpan.TicksPerMillisecond;

    private const long MaxExcess = 1L << 30;

    /// <summary>Whether a queue of the application makes its senders wait.</summary>
    public bool HasFullQueue =>
        messenger.Subscriptions.Inboxes.Values.Any(one =>
            one.Owner == NameOwner.Application && one.Paused.Count > 0
        );

    // A full queue has stalled after this time without a read. The time is shorter than SendTimeout, so that the senders continue before they fail.
    private long StallTicks => state.Options.SendTimeout.Ticks / 10 * 9;

    /// <summary>
    /// Whether a queue is so far over its limit that further messages are refused. What a sender has in flight when it is asked to wait still
    /// arrives: its buffer, and one more message. Only a sender with a far larger buffer than this member's, a sender that ignores the request,
    /// or a subscriber that has stalled beside others causes an overflow.
    /// </summary>
    public bool IsOverflowing(Subscriber subscriber)
    {
        var underWay = (long)state.Options.BufferBytes + MessagingOptions.MaxPayloadBytes;
        return subscriber.Excess >= Math.Min((subscriber.Inbox.Paused.Count + 8) * underWay, MaxExcess);
    }

    public void PauseIfFull(PeerChannel channel, Inbox inbox)
    {
        if (inbox.IsFull && inbox.Paused.Add(channel))
        {
            channel.LocalFullQueues[inbox.Name] = 0;
            messenger.Writer.SendStatus(channel);
            state.WakeAt(state.Now + GrantPeriod);
        }
    }

    /// <summary>Handles a gap after a timeout. If its sender had been asked to wait, the application's handler is too slow, and must first empty its queue.</summary>
    public void FallBehind(PeerChannel channel, Inbox inbox)
    {
        if (inbox is { IsBehind: false, Owner: NameOwner.Application } && inbox.Paused.Contains(channel))
        {
            inbox.IsBehind = true;
            Log.SubscriptionBehind(state.Logger, inbox.Name, $"{channel.Peer}");
            state.Effects.SetHint(
                inbox.Name,
                $"This member does not read '{inbox.Name}' as fast as it is published, and misses messages until it has emptied its queue. Check whether the handler hangs or is too slow."
            );
        }
    }

    /// <summary>Finds the subscribers that have stalled, so that they do not keep the messages from the other subscribers of their name.</summary>
    public void PassStalledSubscribers()
    {
        foreach (var inbox in messenger.Subscriptions.Inboxes.Values.Where(one => one.Paused.Count > 0))
        {
            var dueAt = state.Now + StallTicks;

            foreach (var subscriber in inbox.Subscribers.Where(one => one.SetsPace))
            {
                var stallsAt = subscriber.MovedAt + StallTicks;
                subscriber.HasStalled = state.Now >= stallsAt;
                dueAt = subscriber.HasStalled ? dueAt : Math.Min(dueAt, stallsAt);
            }

            state.WakeAt(Math.Max(dueAt, state.Now + GrantPeriod));
            ResumeIfRoom(inbox);
        }
    }

    public void ResumeIfRoom(Inbox inbox)
    {
        if (inbox.IsFull)
        {
            GrantCredit(inbox);
            return;
        }

        if (inbox.IsBehind)
        {
            inbox.IsBehind = false;
            state.Effects.SetHint(inbox.Name, null);
        }

        var paused = inbox.Paused.ToList();
        inbox.Paused.Clear();

        foreach (var channel in paused)
        {
            channel.LocalFullQueues.Remove(inbox.Name);
            messenger.Writer.SendStatus(channel);
        }
    }

    /// <summary>Resets the credit that a status has just carried, so that the next status does not grant it again.</summary>
    public static void ClearGrants(PeerChannel channel)
    {
        foreach (var name in channel.LocalFullQueues.Keys)
        {
            channel.LocalFullQueues[name] = 0;
        }
    }

    /// <summary>
    /// Lets the senders to a full queue send half as many bytes as were read. So the queue shrinks, and sends keep completing at the pace of a slow
    /// reader, which may need minutes for half of its queue.
    /// </summary>
    private void GrantCredit(Inbox inbox)
    {
        if (inbox.Paused.Count == 0)
        {
            return;
        }

        // The grant must follow soon even without a further read, because the senders count their timeout from the last grant.
        if (state.Now - inbox.GrantedAt < GrantPeriod)
        {
            state.WakeAt(inbox.GrantedAt + GrantPeriod);
            return;
        }

        var full = inbox.Subscribers.FindAll(subscriber => subscriber.SetsPace);
        var credit = full.Count == 0 ? 0 : full.Min(one => one.FreedBytes) / 2 / inbox.Paused.Count;

        if (credit == 0)
        {
            return;
        }

        inbox.GrantedAt = state.Now;
        full.ForEach(subscriber => subscriber.FreedBytes = 0);

        foreach (var channel in inbox.Paused.ToList())
        {
            channel.LocalFullQueues[inbox.Name] += credit;
            messenger.Writer.SendStatus(channel);
        }
    }
}
