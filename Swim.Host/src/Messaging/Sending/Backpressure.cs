namespace Swim.Host;

/// <summary>Makes a message wait while its receiver has no room, and skips subscribers that are too slow (R20.5).</summary>
internal sealed class Backpressure(Messenger messenger, MessengerState state)
{
    // After a publish has timed out on a subscriber, publishes do not wait for that subscriber during this multiple of the timeout.
    private const int SkipFactor = 10;

    /// <summary>
    /// Puts a message into the outbox of a channel, or else into the lane where the messages of its name wait for room. A publish that must not wait
    /// skips the channel.
    /// </summary>
    public void Enqueue(PeerChannel channel, Transmission transmission)
    {
        var name = transmission.Name;
        var lane = channel.Lanes.Count == 0 ? null : channel.Lanes.GetValueOrDefault(name);
        var isPublish = transmission.Kind == RecordKind.Published;
        transmission.Receiver = isPublish ? null : channel.Peer.Identity;

        if (HasRoom(channel, name, transmission) && lane is not { Waiters.Count: > 0 })
        {
            Admit(channel, lane, transmission);
            return;
        }

        lane = LaneOf(channel, name);
        var isSkipped =
            lane.IsStalled || state.Now < lane.SkippedUntil || channel.Presence != Presence.Present;

        if (!(isPublish && isSkipped) && TryReserve(transmission))
        {
            lane.BlockedSince = lane.Waiters.Count == 0 ? state.Now : lane.BlockedSince;
            transmission.Waiters ??= [];
            transmission.Waiters.Add(lane.Waiters.AddLast(new Waiter(lane, transmission)));

            // The channel reconnects, because only a status of the receiver ends the wait, and the connection may have been closed since the last status.
            if (channel is { IsLocal: false, IsConnected: false })
            {
                messenger.Channels.Reconnect(channel);
            }
        }
        else if (isPublish)
        {
            Skip(channel, name);
        }
        else
        {
            messenger.Transmissions.End(transmission, TooMuchWaits());
        }
    }

    /// <summary>Skips a channel for one publish. The subscriber gets a gap in place of the message.</summary>
    public void Skip(PeerChannel channel, string topic)
    {
        var lane = LaneOf(channel, topic);
        lane.Miss(lane.Waiters.Last, 1);
        state.Telemetry.Dropped(topic);
    }

    /// <summary>Moves waiting messages into the outbox while the channel has room. The lanes take turns, so that a busy name starves no other name.</summary>
    public void AdmitWaiters(PeerChannel channel)
    {
        channel.ReopenOutboxIfHalfFree(state.Options.BufferBytes);

        if (channel.Lanes.Count == 0)
        {
            return;
        }

        var lanes = new Queue<Lane>(channel.Lanes.Values);

        while (lanes.TryDequeue(out var lane))
        {
            var next = lane.Waiters.First?.Value.Transmission;

            if (!HasRoom(channel, lane.Name, next))
            {
                continue;
            }

            if (next is null or { Kind: RecordKind.Published })
            {
                lane.IsStalled = false;
                lane.BlockedSince = state.Now;
            }

            ReportMissed(lane);

            if (lane.Waiters.First is { Value.Transmission: var transmission } first)
            {
                Admit(channel, lane, transmission);

                // A call to this member itself may have ended already, which has removed it from the lane.
                if (first.List is not null)
                {
                    lane.Remove(first, isMissed: false);
                }

                EndIfAccepted(transmission);
                lanes.Enqueue(lane);
            }
            else if (state.Now >= lane.SkippedUntil)
            {
                channel.Lanes.Remove(lane.Name);
            }
        }

        if (state.IsStopping)
        {
            messenger.Channels.Review(channel);
        }
    }

    public void OnCredit(PeerChannel channel, Dictionary<string, long> granted)
    {
        channel.SetCredit(granted, maxCredit: state.Options.BufferBytes);
        AdmitWaiters(channel);
    }

    public void EndIfAccepted(Transmission transmission)
    {
        if (transmission.Kind != RecordKind.Call && transmission.Waiters is not { Count: > 0 })
        {
            messenger.Transmissions.End(transmission, null);
        }
    }

    public void ReportMissed(PeerChannel channel)
    {
        foreach (var lane in channel.Lanes.Values)
        {
            ReportMissed(lane);
        }
    }

    public void ReportMissed(Lane lane)
    {
        if (lane.Missed > 0)
        {
            var gap = ChannelRecords.Gap(lane.Name, lane.Missed);
            lane.Missed = 0;
            messenger.Writer.Append(lane.Channel, gap);
        }
    }

    /// <summary>
    /// Skips the subscribers whose lanes have been blocked for too long. A publish that is behind other messages keeps waiting while its lanes make
    /// progress, so that a burst does not cause a gap at a healthy subscriber.
    /// </summary>
    public void SkipSlowSubscribers(Transmission transmission)
    {
        transmission.Deadline = MemberClock.Never;

        foreach (var lane in transmission.Waiters!.Select(node => node.Value.Lane).ToList())
        {
            var wait = PublishWaitOf(lane.Name);
            var skipAt = lane.BlockedSince + wait.Ticks;

            if (state.Now < skipAt)
            {
                transmission.Deadline = Math.Min(transmission.Deadline, skipAt);
                state.WakeAt(skipAt);
                continue;
            }

            lane.IsStalled = true;
            lane.SkippedUntil = IsPaced(lane.Name) ? state.Now : state.Clock.After(SkipFactor * wait);
            var advice = IsPaced(lane.Name)
                ? "It has read nothing in that time"
                : "To wait for each subscriber that keeps reading, add the topic to WaitForSlowSubscribers";
            Log.SubscriberSkipped(state.Logger, $"{lane.Channel.Peer}", lane.Name, wait, advice);
            SkipPublishes(lane);
        }
    }

    public void SkipPublishes(Lane lane)
    {
        for (var node = lane.Waiters.First; node is not null; )
        {
            var next = node.Next;

            if (node.Value.Transmission is { Kind: RecordKind.Published } publish)
            {
                lane.Remove(node, isMissed: true);
                state.Telemetry.Dropped(lane.Name);
                EndIfAccepted(publish);
            }

            node = next;
        }
    }

    /// <summary>Ends the messages that wait for a process that is gone. Publishes skip the process, and sends and calls fail.</summary>
    public void FailWaiters(PeerChannel channel)
    {
        foreach (var lane in channel.Lanes.Values)
        {
            SkipPublishes(lane);

            while (lane.Waiters.First is { Value.Transmission: var transmission })
            {
                messenger.Transmissions.End(
                    transmission,
                    MessageErrors.MemberGone(channel.Peer, "is down or has stopped")
                );
            }
        }
    }

    /// <summary>
    /// Counts a transmission toward MaxWaitingBytes, once, and returns whether it fits. The first waiting transmission always fits, however long it
    /// is.
    /// </summary>
    public bool TryReserve(Transmission transmission)
    {
        var bytes = transmission.Size + 4 * MessageBounds.Overhead;
        var allowance = transmission.Allowance;

        if (
            transmission.WaitingBytes == 0
            && (
                allowance.WaitingBytes == 0 || allowance.WaitingBytes + bytes <= state.Options.MaxWaitingBytes
            )
        )
        {
            transmission.WaitingBytes = bytes;
            allowance.WaitingBytes += bytes;
        }

        return transmission.WaitingBytes > 0;
    }

    public static void Release(Transmission transmission)
    {
        transmission.Allowance.WaitingBytes -= transmission.WaitingBytes;
        transmission.WaitingBytes = 0;
    }

    public SwimMessageException TooMuchWaits() =>
        MessageErrors.Limit(nameof(state.Options.MaxWaitingBytes), state.Options.MaxWaitingBytes);

    private static Lane LaneOf(PeerChannel channel, string name) =>
        channel.Lanes.GetValueOrDefault(name) ?? (channel.Lanes[name] = new Lane(channel, name));

    /// <summary>
    /// Whether a channel can accept a message now. R20.12: the call of a feature may exceed the usual limit of the outbox, because the application
    /// can keep the outbox full indefinitely.
    /// </summary>
    private bool HasRoom(PeerChannel channel, string name, Transmission? transmission)
    {
        var hasRoomInOutbox =
            !channel.IsOutboxFull
            || (
                transmission is { Allowance.IsOfFeature: true }
                && channel.Outbox.Bytes < messenger.Calls.FeatureLimit
            );
        var isPublish = transmission is null or { Kind: RecordKind.Published };

        // A publish usually may not use credit, because a subscriber that reads slowly must not set the pace for all other subscribers.
        return hasRoomInOutbox
            && (channel.CreditFor(name) is not { } credit || (credit > 0 && (!isPublish || IsPaced(name))));
    }

    /// <summary>Whether the publishes of a topic wait for each subscriber that reads at all, as sends do.</summary>
    private bool IsPaced(string topic) => state.Options.WaitForSlowSubscribers.Contains(topic);

    private TimeSpan PublishWaitOf(string topic) =>
        IsPaced(topic) && state.Options.SendTimeout > state.Options.MaxPublishWait
            ? state.Options.SendTimeout
            : state.Options.MaxPublishWait;

    private void Admit(PeerChannel channel, Lane? lane, Transmission transmission)
    {
        var record = transmission.Record;
        channel.SpendCredit(transmission);

        if (lane is not null)
        {
            ReportMissed(lane);
        }

        if (transmission.Baggage.Length > 0)
        {
            messenger.Writer.Append(channel, transmission.Baggage);
        }

        if (transmission.Kind == RecordKind.Call)
        {
            CallTable.RegisterCall(channel, transmission);
        }

        messenger.Writer.Append(channel, record);
    }
}
