namespace Swim.Host;

/// <summary>Asks the senders to a full queue to wait, and gives them credit as the queue is read (R20.5).</summary>
internal sealed class QueueCredit(Messenger messenger, MessengerState state)
{
    // How often the senders to a full queue get credit for what was read.
    private const long GrantPeriod = 100 * TimeSpan.TicksPerMillisecond;

    private const long MaxExcess = 1L << 30;

    /// <summary>
    /// What a sender has under way when it is asked to wait still arrives: its buffer, and one message more. Only a sender with a far larger
    /// buffer than ours, or one that ignores the request, exceeds what is allowed here.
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
            channel.FullHere[inbox.Name] = 0;
            messenger.Writer.SendStatus(channel);
        }
    }

    public void ResumeIfRoom(Inbox inbox)
    {
        if (inbox.IsFull)
        {
            GrantCredit(inbox);
            return;
        }

        var paused = inbox.Paused.ToList();
        inbox.Paused.Clear();

        foreach (var channel in paused)
        {
            channel.FullHere.Remove(inbox.Name);
            messenger.Writer.SendStatus(channel);
        }
    }

    /// <summary>A status has carried the credit, so the next status must not grant it again.</summary>
    public static void ClearGrants(PeerChannel channel)
    {
        foreach (var name in channel.FullHere.Keys)
        {
            channel.FullHere[name] = 0;
        }
    }

    /// <summary>
    /// Lets the senders to a full queue send half as much as was read. So the queue shrinks, and sends keep completing at the pace of a slow
    /// reader, which may need minutes for half of its queue.
    /// </summary>
    private void GrantCredit(Inbox inbox)
    {
        if (state.Now - inbox.GrantedAt < GrantPeriod || inbox.Paused.Count == 0)
        {
            return;
        }

        var full = inbox.Subscribers.FindAll(subscriber => subscriber.IsFull);
        var credit = full.Min(subscriber => subscriber.FreedBytes) / 2 / inbox.Paused.Count;

        if (credit == 0)
        {
            return;
        }

        inbox.GrantedAt = state.Now;
        full.ForEach(subscriber => subscriber.FreedBytes = 0);

        foreach (var channel in inbox.Paused.ToList())
        {
            channel.FullHere[inbox.Name] += credit;
            messenger.Writer.SendStatus(channel);
        }
    }
}
