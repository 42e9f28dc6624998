namespace Swim.Host;

/// <summary>Makes a message wait while its receiver has no room, and skips subscribers as the <see cref="Pacing"/> of a topic says (R20.5).</summary>
internal sealed class Backpressure(Messenger messenger, MessengerState state)
{
    // After a topic has skipped a slow subscriber, its publishes do not wait for that subscriber during this multiple of MaxPublishWait.
    private const int SkipFactor = 10;

    private readonly PublishCycles _cycles = new(messenger, state);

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

        if (MayAdmit(channel, lane, transmission))
        {
            Admit(channel, lane, transmission);
            return;
        }

        lane = LaneOf(channel, name);

        if (!(isPublish && IsSkipped(channel, lane, name)) && TryReserve(transmission))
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
            lane.Miss(lane.Waiters.Last, 1);
            NoteSkipped(lane, transmission, channel.Presence == Presence.Present);
        }
        else
        {
            messenger.Transmissions.End(transmission, TooMuchWaits());
        }
    }

    /// <summary>Whether a publish would wait for any of these subscribers.</summary>
    public bool MustWait(HashSet<PeerChannel> subscribers, Transmission publish)
    {
        foreach (var channel in subscribers)
        {
            var lane = channel.Lanes.Count == 0 ? null : channel.Lanes.GetValueOrDefault(publish.Name);

            if (!MayAdmit(channel, lane, publish) && !IsSkipped(channel, lane, publish.Name))
            {
                return true;
            }
        }

        return false;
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
                NoteProgress(lane);
            }

            // The subscriber has caught up.
            if (IsPaced(lane.Name) && channel.CreditFor(lane.Name) is null)
            {
                lane.SkippedUntil = 0;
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

    /// <summary>
    /// Handles the credit of a status. A subscriber makes progress if it grants credit, or acknowledges a part of a full outbox, even if that is too
    /// little for the next message.
    /// </summary>
    /// <param name="hasAcknowledged">Whether the status has acknowledged further records.</param>
    public void OnCredit(PeerChannel channel, Dictionary<string, long> granted, bool hasAcknowledged)
    {
        foreach (var (name, lane) in channel.Lanes)
        {
            var isEmptyingOutbox = hasAcknowledged && channel.CreditFor(name) is not <= 0;

            if (IsPaced(name) && (granted.GetValueOrDefault(name) > 0 || isEmptyingOutbox))
            {
                NoteProgress(lane);
            }
        }

        channel.SetCredit(granted, maxCredit: state.Options.BufferBytes);
        AdmitWaiters(channel);
    }

    public void EndIfAccepted(Transmission transmission)
    {
        if (transmission.Kind != RecordKind.Call && transmission.Waiters is not { Count: > 0 })
        {
            var failure = transmission.Unreached is { } channel
                ? MessageErrors.Unreached(channel, transmission.Name)
                : null;
            messenger.Transmissions.End(transmission, failure);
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
        var pacing = messenger.Publications.PacingOf(transmission.Name)!.Value;
        var wait = WaitOf(pacing);
        var lanes = transmission.Waiters!.Select(node => node.Value.Lane).ToList();

        if (pacing != Pacing.Skip)
        {
            LookForCycle(transmission, lanes.Min(lane => lane.BlockedSince), wait);
        }

        foreach (var lane in lanes)
        {
            var skipAt = lane.BlockedSince + wait.Ticks;

            if (transmission.CycleDeadline < skipAt && _cycles.Skips(lane.Channel, lane.Name))
            {
                skipAt = transmission.CycleDeadline;
            }

            if (state.Now < skipAt)
            {
                transmission.Deadline = Math.Min(transmission.Deadline, skipAt);
                state.WakeAt(skipAt);
                continue;
            }

            lane.IsStalled = true;
            lane.SkippedUntil = state.Clock.After(TimeWithoutWaits(pacing));
            Log.SubscriberSkipped(state.Logger, $"{lane.Channel.Peer}", lane.Name, wait);
            SkipPublishes(lane, isPresent: true);
        }
    }

    /// <summary>How long a publish waits for a subscriber whose lane makes no progress.</summary>
    public TimeSpan WaitOf(Pacing pacing) =>
        pacing != Pacing.Skip && state.Options.SendTimeout > state.Options.MaxPublishWait
            ? state.Options.SendTimeout
            : state.Options.MaxPublishWait;

    /// <param name="isPresent">Whether the other process is present, and still subscribes.</param>
    public void SkipPublishes(Lane lane, bool isPresent)
    {
        for (var node = lane.Waiters.First; node is not null; )
        {
            var next = node.Next;

            if (node.Value.Transmission is { Kind: RecordKind.Published } publish)
            {
                lane.Remove(node, isMissed: true);
                NoteSkipped(lane, publish, isPresent);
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
            SkipPublishes(lane, isPresent: false);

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

    /// <summary>Gives a publish in a cycle a deadline that no later progress moves, because that progress comes from the other members' timeouts.</summary>
    private void LookForCycle(Transmission publish, long blockedSince, TimeSpan wait)
    {
        var detectAt = blockedSince + PublishCycles.DetectionTicks(wait);

        if (state.Now < detectAt)
        {
            publish.Deadline = detectAt;
            state.WakeAt(detectAt);
        }
        else if (_cycles.Detect(publish.Name, wait))
        {
            publish.CycleDeadline = Math.Min(publish.CycleDeadline, blockedSince + wait.Ticks);
        }
    }

    private static Lane LaneOf(PeerChannel channel, string name) =>
        channel.Lanes.GetValueOrDefault(name) ?? (channel.Lanes[name] = new Lane(channel, name));

    private bool MayAdmit(PeerChannel channel, Lane? lane, Transmission transmission) =>
        HasRoom(channel, transmission.Name, transmission) && lane is not { Waiters.Count: > 0 };

    /// <summary>Whether a publish that finds no room skips the channel without a wait.</summary>
    private bool IsSkipped(PeerChannel channel, Lane? lane, string topic) =>
        channel.Presence != Presence.Present
        || (lane is not null && (lane.IsStalled || state.Now < lane.SkippedUntil))
        || _cycles.Skips(channel, topic);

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

        // A topic that skips may not use credit, because a subscriber that reads slowly must not set the pace for all other subscribers.
        return hasRoomInOutbox
            && (channel.CreditFor(name) is not { } credit || (credit > 0 && (!isPublish || IsPaced(name))));
    }

    /// <summary>Whether the publishes of a topic wait for each subscriber that reads at all, as sends do.</summary>
    private bool IsPaced(string topic) =>
        messenger.Publications.PacingOf(topic) is Pacing.WaitOrFail or Pacing.WaitOrSkip;

    /// <summary>
    /// For how long after a timeout no publish waits for the subscriber, even if the subscriber reads again. Handlers that publish to each other need
    /// that time to empty their queues, because each would otherwise wait again after one message.
    /// </summary>
    private TimeSpan TimeWithoutWaits(Pacing pacing) =>
        pacing switch
        {
            Pacing.WaitOrFail => WaitOf(pacing),
            Pacing.WaitOrSkip => TimeSpan.Zero,
            _ => SkipFactor * WaitOf(pacing),
        };

    private void NoteProgress(Lane lane)
    {
        lane.IsStalled = false;
        lane.BlockedSince = state.Now;
    }

    /// <summary>Counts a skipped message. A process that is down or has stopped is no subscriber, so skipping it fails no publish.</summary>
    private void NoteSkipped(Lane lane, Transmission publish, bool isPresent)
    {
        state.Telemetry.Dropped(lane.Name);

        if (isPresent && messenger.Publications.PacingOf(lane.Name) == Pacing.WaitOrFail)
        {
            publish.Unreached = lane.Channel;
        }
    }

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
