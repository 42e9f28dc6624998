namespace Swim.Host;

/// <summary>Makes a message wait while its receiver has no room (R20.5). <see cref="SlowSubscribers"/> decides when a publish waits no longer.</summary>
internal sealed class Backpressure(Messenger messenger, MessengerState state)
{
    private readonly Dictionary<string, long> _waitingBytesByName = new(StringComparer.Ordinal);

    public bool HasWaiters => _waitingBytesByName.Count > 0;

    /// <summary>
    /// Puts a message into the outbox of a channel, or else into the lane where the messages of its name wait for room. A publish that must not wait
    /// skips the channel.
    /// </summary>
    public void Enqueue(PeerChannel channel, Transmission transmission)
    {
        var lane = channel.FindLane(transmission.Name);
        var isPublish = transmission.Kind == RecordKind.Published;
        transmission.Receiver = isPublish ? null : channel.Peer.Identity;

        if (MayAdmit(channel, lane, transmission))
        {
            Admit(channel, lane, transmission);
            return;
        }

        lane ??= channel.Lanes[transmission.Name] = new Lane(channel, transmission.Name);

        if (isPublish && !messenger.SlowSubscribers.IsAwaited(lane))
        {
            lane.Miss(lane.Waiters.Last, 1);
            messenger.SlowSubscribers.NoteSkipped(lane, transmission);
        }
        else if (TryReserve(transmission))
        {
            Wait(lane, transmission);
        }
        else if (isPublish)
        {
            lane.Miss(lane.Waiters.Last, 1);
            messenger.SlowSubscribers.NoteOverflow(lane, transmission);
        }
        else
        {
            messenger.Transmissions.End(transmission, TooMuchWaits());
        }
    }

    /// <summary>Whether a channel takes a message now, without a wait.</summary>
    public bool MayAdmit(PeerChannel channel, Lane? lane, Transmission transmission) =>
        lane is not { Waiters.Count: > 0 }
        && !(transmission.Kind == RecordKind.Published && messenger.SlowSubscribers.IsExcluded(lane))
        && HasRoom(channel, transmission.Name, transmission);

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
                messenger.SlowSubscribers.NoteProgress(lane);
            }

            ReportMissed(lane);

            if (next is not null)
            {
                AdmitFirst(lane);
                lanes.Enqueue(lane);
            }
            else if (!lane.IsBehind && state.Now >= lane.SkippedUntil)
            {
                channel.Lanes.Remove(lane.Name);
            }
        }

        if (state.IsStopping)
        {
            messenger.Channels.Review(channel);
        }
    }

    public void AdmitFirst(Lane lane)
    {
        var first = lane.Waiters.First!;
        var transmission = first.Value.Transmission;
        Admit(lane.Channel, lane, transmission);

        // A call to this member itself may have ended already, which has removed it from the lane.
        if (first.List is not null)
        {
            lane.Remove(first, isMissed: false);
        }

        EndIfAccepted(transmission);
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
                messenger.SlowSubscribers.NoteProgress(lane);
            }
        }

        channel.SetCredit(granted, maxCredit: state.Options.BufferBytes);
        AdmitWaiters(channel);
    }

    public void EndIfAccepted(Transmission transmission)
    {
        if (transmission.Kind != RecordKind.Call && transmission.Waiters is not { Count: > 0 })
        {
            messenger.Transmissions.End(transmission, SlowSubscribers.FailureOf(transmission));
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
            var gap = ChannelRecords.Gap(lane.Name, lane.Missed, lane.IsBehind);
            lane.Missed = 0;
            messenger.Writer.Append(lane.Channel, gap);
        }
    }

    /// <summary>Ends the messages that wait for a process that is gone. Publishes skip the process, and sends and calls fail.</summary>
    public void FailWaiters(PeerChannel channel)
    {
        foreach (var lane in channel.Lanes.Values)
        {
            messenger.SlowSubscribers.Release(lane);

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
    /// Counts a transmission toward the MaxWaitingBytes of its name, once, and returns whether it fits. The first waiting transmission of a name
    /// always fits, however long it is.
    /// </summary>
    public bool TryReserve(Transmission transmission)
    {
        var bytes = transmission.Size + 4 * MessageBounds.Overhead;
        var waiting = _waitingBytesByName.GetValueOrDefault(transmission.Name);

        if (
            transmission.WaitingBytes == 0
            && (waiting == 0 || waiting + bytes <= state.Options.MaxWaitingBytes)
        )
        {
            transmission.WaitingBytes = bytes;
            _waitingBytesByName[transmission.Name] = waiting + bytes;
        }

        return transmission.WaitingBytes > 0;
    }

    public void Release(Transmission transmission)
    {
        if (transmission.WaitingBytes > 0)
        {
            if ((_waitingBytesByName[transmission.Name] -= transmission.WaitingBytes) == 0)
            {
                _waitingBytesByName.Remove(transmission.Name);
            }

            transmission.WaitingBytes = 0;
        }
    }

    public SwimMessageException TooMuchWaits() =>
        MessageErrors.Limit(nameof(state.Options.MaxWaitingBytes), state.Options.MaxWaitingBytes);

    private void Wait(Lane lane, Transmission transmission)
    {
        lane.BlockedSince = lane.Waiters.Count == 0 && !lane.HasLostWaiter ? state.Now : lane.BlockedSince;
        transmission.Waiters ??= [];
        transmission.Waiters.Add(lane.Waiters.AddLast(new Waiter(lane, transmission)));

        // The channel reconnects, because only a status of the receiver ends the wait, and the connection may have been closed since the last status.
        if (lane.Channel is { IsLocal: false, IsConnected: false })
        {
            messenger.Channels.Reconnect(lane.Channel);
        }
    }

    /// <summary>Whether a channel can accept a message now. Without a message, whether it has room for any publish of that name.</summary>
    private bool HasRoom(PeerChannel channel, string name, Transmission? transmission)
    {
        var isPublish = transmission is null or { Kind: RecordKind.Published };

        // A topic that skips may not use credit, because a subscriber that reads slowly must not set the pace for all other subscribers.
        return (!channel.IsOutboxFull || (transmission is not null && FitsFullOutbox(channel, transmission)))
            && (channel.CreditFor(name) is not { } credit || (credit > 0 && (!isPublish || IsPaced(name))));
    }

    /// <summary>
    /// R20.12: one name can keep an outbox full indefinitely. So each name has a reserve beyond the usual limit, and the calls of features need none.
    /// </summary>
    private bool FitsFullOutbox(PeerChannel channel, Transmission transmission) =>
        transmission.Allowance.IsOfFeature
            ? channel.Outbox.Bytes < messenger.Calls.FeatureLimit
            : channel.Outbox.Bytes < messenger.Calls.ReplyLimit
                && channel.HasReserveFor(transmission, state.Options.BufferBytes / 4);

    /// <summary>Whether the publishes of a topic use credit, as sends do.</summary>
    private bool IsPaced(string topic) =>
        messenger.Publications.PacingOf(topic) is Pacing.WaitOrFail or Pacing.WaitOrSkip;

    private void Admit(PeerChannel channel, Lane? lane, Transmission transmission)
    {
        var record = transmission.Record;
        transmission.IsAdmitted = true;
        channel.Spend(transmission);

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
            messenger.Calls.RegisterCall(channel, transmission);
        }

        messenger.Writer.Append(channel, record);
    }
}
