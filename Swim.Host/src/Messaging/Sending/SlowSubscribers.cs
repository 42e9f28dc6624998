namespace Swim.Host;

/// <summary>Decides when publishes skip a subscriber that has no room, and whether they then fail, as the <see cref="Pacing"/> of a topic says (R20.5).</summary>
internal sealed class SlowSubscribers(Messenger messenger, MessengerState state)
{
    // After a topic has skipped a slow subscriber, its publishes do not wait for that subscriber during this multiple of MaxPublishWait.
    private const int SkipFactor = 10;

    /// <summary>The error of a publish that no longer waits; null if it succeeds. A publish that only sick subscribers could have got fails.</summary>
    public static SwimMessageException? FailureOf(Transmission publish) =>
        publish.Shortfall
        ?? (publish is { IsAdmitted: false, Excluded: { } sick } ? MessageErrors.Unreached(sick) : null);

    /// <summary>How long a publish waits for a subscriber.</summary>
    public TimeSpan WaitOf(Pacing pacing) =>
        pacing == Pacing.Skip ? state.Options.MaxPublishWait : state.Options.SendTimeout;

    /// <summary>Whether a publish waits in a lane that has no room.</summary>
    public bool IsAwaited(Lane lane) =>
        lane.Channel.IsStaying && !lane.IsStalled && !IsExcluded(lane) && state.Now >= lane.SkippedUntil;

    /// <summary>Whether publishes leave out a subscriber because it is sick. That ends if no other subscriber is left to get them.</summary>
    public bool IsExcluded(Lane? lane) =>
        lane is { IsSick: true } && OthersOf(lane).Any(one => one.FindLane(lane.Name)?.IsSick != true);

    /// <summary>Ends the wait of a publish that has reached its own deadline.</summary>
    public void OnDeadline(Transmission publish)
    {
        foreach (var waiter in publish.Waiters!.ToArray())
        {
            var lane = waiter.Value.Lane;
            var isReading = state.Now - lane.BlockedSince < state.Options.SendTimeout.Ticks / 2;

            // A publisher that awaits each publish cannot be too fast, however little credit its last message has left it.
            if (isReading && lane.Waiters.Count == 1 && lane.MayOverdraw(state.Options.BufferBytes))
            {
                messenger.Backpressure.AdmitFirst(lane);
                continue;
            }

            FallBehind(lane, isStalled: !isReading);
            Skip(waiter);

            if (!IsAwaited(lane))
            {
                SkipAll(lane);
            }
        }
    }

    /// <summary>
    /// Skips the subscribers that have made no progress for too long. This ends the publishes that have no deadline of their own, and finds a handler
    /// that hangs even if each publish is cancelled before its deadline.
    /// </summary>
    public void Tick()
    {
        if (!messenger.Backpressure.HasWaiters)
        {
            return;
        }

        var lanes = messenger.Channels.Watched.Append(state.Self?.Channel).SelectMany(LanesOf).ToList();

        foreach (var lane in lanes.Where(one => one.Waiters.Count > 0 && IsAwaited(one)))
        {
            if (messenger.Publications.PacingOf(lane.Name) is not { } pacing)
            {
                continue;
            }

            var skipAt = lane.BlockedSince + WaitOf(pacing).Ticks;

            if (state.Now < skipAt)
            {
                state.WakeAt(skipAt);
            }
            else if (lane.Waiters.Any(one => one.Transmission.Kind == RecordKind.Published))
            {
                FallBehind(lane, isStalled: true);
                lane.SkippedUntil =
                    pacing == Pacing.Skip ? state.Clock.After(SkipFactor * WaitOf(pacing)) : 0;
                SkipAll(lane);
            }
        }

        static IEnumerable<Lane> LanesOf(PeerChannel? channel) => channel?.Lanes.Values.AsEnumerable() ?? [];
    }

    public void NoteProgress(Lane lane)
    {
        lane.BlockedSince = state.Now;
        lane.HasLostWaiter = false;

        if (lane.IsBehind && lane.Channel.HasRoomFor(lane.Name))
        {
            CatchUp(lane);
        }

        // Handlers that publish to each other would wait again after each message, so this member first empties its own queues.
        lane.IsStalled = lane.IsStalled && messenger.Credit.HasFullQueue;
    }

    /// <summary>Ends the waits of the publishes for a process that has left, is down, or no longer subscribes. They do not fail.</summary>
    public void Release(Lane lane)
    {
        CatchUp(lane);
        SkipAll(lane, isSubscribed: false);
    }

    /// <summary>Counts a skipped publish. It fails unless the subscriber is known to be sick, and makes it sick if another subscriber keeps up.</summary>
    public void NoteSkipped(Lane lane, Transmission publish, bool isSubscribed = true)
    {
        state.Telemetry.Dropped(lane.Name);

        if (!isSubscribed || !lane.Channel.IsStaying || !Fails(lane))
        {
            return;
        }

        if (IsExcluded(lane))
        {
            publish.Excluded = lane;
            return;
        }

        publish.Shortfall ??= MessageErrors.Unreached(lane);
        lane.IsSick = OthersOf(lane)
            .Any(one => one.HasRoomFor(lane.Name) && one.FindLane(lane.Name) is not { Waiters.Count: > 0 });
    }

    /// <summary>Counts a publish that skips a subscriber because too much waits. That may be a burst, and so makes no subscriber sick.</summary>
    public void NoteOverflow(Lane lane, Transmission publish)
    {
        state.Telemetry.Dropped(lane.Name);
        publish.Shortfall ??= Fails(lane)
            ? MessageErrors.Overflowed(lane, state.Options.MaxWaitingBytes)
            : null;
    }

    private bool Fails(Lane lane) => messenger.Publications.PacingOf(lane.Name) == Pacing.WaitOrFail;

    private IEnumerable<PeerChannel> OthersOf(Lane lane) =>
        messenger.Publications.SubscribersOf(lane.Name).Where(one => one != lane.Channel && one.IsStaying);

    private void SkipAll(Lane lane, bool isSubscribed = true)
    {
        for (var node = lane.Waiters.First; node is not null; )
        {
            var next = node.Next;

            if (node.Value.Transmission.Kind == RecordKind.Published)
            {
                Skip(node, isSubscribed);
            }

            node = next;
        }

        // The gap tells the subscriber that it has fallen behind. Another process gets it with the echo of its next ping.
        if (isSubscribed && lane.Channel.IsLocal)
        {
            messenger.Backpressure.ReportMissed(lane);
        }
    }

    private void Skip(LinkedListNode<Waiter> node, bool isSubscribed = true)
    {
        var (lane, publish) = (node.Value.Lane, node.Value.Transmission);
        lane.Remove(node, isMissed: true);
        NoteSkipped(lane, publish, isSubscribed);
        messenger.Backpressure.EndIfAccepted(publish);
    }

    private void FallBehind(Lane lane, bool isStalled)
    {
        lane.IsStalled = isStalled;

        if (lane.IsBehind)
        {
            return;
        }

        lane.IsBehind = true;
        var wait = WaitOf(messenger.Publications.PacingOf(lane.Name)!.Value);
        Log.SubscriberSkipped(state.Logger, $"{lane.Channel.Peer}", lane.Name, wait);
        SetHint(
            lane,
            $"{lane.Channel.Peer} does not read '{lane.Name}' as fast as this member publishes it, and misses messages until it has caught up. Check whether its handler hangs or is too slow."
        );
    }

    private void CatchUp(Lane lane)
    {
        if (lane.IsBehind)
        {
            lane.IsBehind = lane.IsStalled = lane.IsSick = false;
            SetHint(lane, null);
        }
    }

    private void SetHint(Lane lane, string? text)
    {
        // A feature repairs its own gaps, so an operator has nothing to do about them.
        if (!messenger.Publications.IsOfFeature(lane.Name))
        {
            state.Effects.SetHint($"{lane.Name} at {lane.Channel.Peer.Identity}", text);
        }
    }
}
