using Swim.Host;

namespace Swim.Caching;

/// <content>R21.7: exchanges removals as gossiped events with instances that get no direct messages, such as those of release 459.</content>
internal sealed partial class Backplane
{
    // It is longer than membership needs to notice a crash or a partition.
    private const long StuckTime = 15 * TimeSpan.TicksPerSecond;

    private readonly HashSet<NodeIdentity> _eventPeers = [];

    // Until the member has joined it is not known who needs events, so the removals are kept for one.
    private volatile bool _needsEvents = true;
    private bool _hasEventFailed;
    private bool _areMessagesStuck;
    private long? _waitingSince;

    // A member that joins or comes back is not told of all earlier events, and some are still under way. Until then nothing is confirmed.
    private long? _joinDoubtUntil;

    public EventOutbox Events { get; } = new();

    /// <summary>Takes a change of the members.</summary>
    public void Follow(WatchedEvent watched)
    {
        lock (_lock)
        {
            _trust.Advance();

            // A step may have seen a later snapshot than that of the event.
            var snapshot = World.Snapshot!;

            // A change of its own metadata may have taken this instance's offer, and with it the messages of all others.
            if (watched.Event is not { } change || change.Identity == snapshot.Identity)
            {
                ClassifyAll(snapshot);
                return;
            }

            if (change.HasBefore && change.Before.Identity != change.Identity)
            {
                Classify(change.Before.Identity, snapshot);
            }

            Classify(change.Identity, snapshot);
        }
    }

    /// <summary>Takes an event that has the name of this cache, or the sign that events were missed.</summary>
    public void Receive(ClusterEvent received)
    {
        lock (_lock)
        {
            _trust.Advance();

            if (received.Missed > 0 && _eventPeers.Count > 0)
            {
                Clear(ClearReason.Gap, "it may have missed removals that travel as events");
            }
            else if (!received.IsGap)
            {
                ReceiveEvent(received.Publisher, received.Payload);
            }
        }
    }

    /// <summary>Returns the payload of the next event to publish, or null if there is none.</summary>
    public byte[]? TakeEvent()
    {
        lock (_lock)
        {
            return _eventPeers.Count > 0 || _areMessagesStuck ? Events.Take() : null;
        }
    }

    /// <summary>Takes the result of publishing an event. After a failure the next event asks the others to clear their memory.</summary>
    public void EventPublished(SwimException? failure)
    {
        lock (_lock)
        {
            // The others distrust their memory by themselves when a member leaves.
            if (failure is { Error: not SwimError.NotConnected } && !_hasEventFailed)
            {
                CacheLog.NotSent(logger, topic, failure.Message);
            }

            _hasEventFailed = failure is not null;

            if (_hasEventFailed)
            {
                Events.Add(Removal.All);
            }
        }
    }

    private void ReceiveEvent(NodeIdentity publisher, ReadOnlyMemory<byte> payload)
    {
        var removals = payload.Span.SequenceEqual(EventOutbox.Overflow)
            ? [Removal.All]
            : EventOutbox.Read(payload);

        if (removals is null)
        {
            Clear(ClearReason.Requested, $"{NameOf(publisher)} asked for that");
        }
        else if (IsOwn(publisher))
        {
            return;
        }
        else if (!SendsMessages(World.Snapshot!.GetMetadata(publisher)))
        {
            Apply(removals, publisher);
        }
        else if (_areMessagesStuck)
        {
            // Its message repairs the second level later. A repair for the event too would cause further events without end.
            Apply(removals.ConvertAll(AsCopy), publisher);
        }
    }

    private static Removal AsCopy(Removal removal) =>
        removal.Kind == RemovalKind.Key ? Removal.OfCopy(removal.Name) : removal;

    private bool SendsMessages(MemberMetadata member) =>
        World.HasChannels && member.Offer.Subscriptions.ContainsKey(topic);

    private void ClassifyAll(SwimSnapshot<NodeIdentity> snapshot)
    {
        foreach (var member in snapshot.Members.Select(one => one.Identity).Union(_eventPeers).ToList())
        {
            Classify(member, snapshot);
        }
    }

    private void Classify(NodeIdentity member, SwimSnapshot<NodeIdentity> snapshot)
    {
        var isKnown = snapshot.TryGetMember(member, out var record) && record.Identity == member;
        var metadata = snapshot.GetMetadata(member);
        var usesEvents = metadata.Tags.ContainsKey(topic) && !SendsMessages(metadata);

        if (isKnown && record.IsActive && usesEvents)
        {
            _eventPeers.Add(member);
            _needsEvents = true;
        }
        else if (_eventPeers.Remove(member) && !(isKnown && record.IsActive) && !SendsMessages(metadata))
        {
            // Events have no farewell, so it may have taken its last removals with it.
            Absences.Add(member, isKnown && record.HasLeft, Now);
        }
    }

    private void AddToEvent(ReadOnlySpan<Removal> removals)
    {
        if (_needsEvents)
        {
            foreach (var removal in removals)
            {
                // An event has no kind for copies, and two instances without channels would repair for each other's without end.
                if (removal.Kind != RemovalKind.Copy || World.HasChannels)
                {
                    Events.Add(removal);
                }
            }
        }
    }

    /// <summary>Events also serve while messages are stuck although the members answer, as when a firewall lets only UDP through.</summary>
    private void FollowEventPeers(SwimSnapshot<NodeIdentity> snapshot, TimeSpan unconfirmed)
    {
        _waitingSince =
            snapshot.Members.Count > 0 && unconfirmed.Ticks > StallTime ? _waitingSince ?? Now : null;
        _areMessagesStuck = Now - _waitingSince >= StuckTime;
        _needsEvents = _eventPeers.Count > 0 || _areMessagesStuck || !_isReady;

        if (_needsEvents)
        {
            Events.SignalIfAny();
        }
        else
        {
            Events.Take();
        }

        if (Now >= _joinDoubtUntil)
        {
            _joinDoubtUntil = null;
            Recover("it may have missed removals that travel as events");
        }
    }

    private void DoubtEventsIfMissed(long time)
    {
        var wasAway = !_hasCaughtUp || time - _trust.ConfirmedAt >= options.MaxStaleTime.Ticks;

        if (wasAway && _eventPeers.Count > 0)
        {
            _joinDoubtUntil = Now + (options.MaxStaleTime.Ticks / 2);
        }
    }
}
