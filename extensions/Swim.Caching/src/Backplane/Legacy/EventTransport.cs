using Microsoft.Extensions.Logging;
using Swim.Host;

namespace Swim.Caching;

/// <summary>R21.7: exchanges removals as gossiped events with instances that get no direct messages, such as those of release 459.</summary>
/// <param name="memory">Gets the removals.</param>
/// <param name="absences">Gets the instances that disappear, because events have no farewell, the mark that confirms a sender's last message.</param>
/// <param name="options">The options of the cache.</param>
internal sealed class EventTransport(
    IExtensionEffects effects,
    CacheInstances instances,
    TrustedMemory memory,
    Absences absences,
    ClusterCacheOptions options,
    ILogger logger
)
{
    // After this long without confirmation, direct messages count as stuck. Membership needs less time to notice a crash or a partition.
    private const long StuckTime = 15 * TimeSpan.TicksPerSecond;

    // The minimum interval between two events. The first event is sent at once, and the removals that follow share the next event.
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(100);

    private readonly HashSet<NodeIdentity> _peers = [];
    private readonly EventOutbox _outbox = new();

    // Until the member has joined, it is not known who needs events, so the removals are kept for a possible event.
    private volatile bool _needsEvents = true;
    private bool _hasEventFailed;
    private bool _areMessagesStuck;
    private long? _waitingSince;

    private long _nextAt;
    private bool _isPublishing;
    private bool _isHurried;
    private bool _hasConfirmed;

    // Nothing is confirmed until this time, because a member that joins or returns misses some earlier events, and others are still in transit.
    private long? _joinDoubtUntil;

    /// <summary>The number of instances that need events.</summary>
    public int PeerCount => _peers.Count;

    /// <summary>Whether events may have been missed, so that nothing can be confirmed.</summary>
    public bool IsInDoubt => _joinDoubtUntil is not null;

    /// <summary>Whether an event is being published, or is needed and has not been tried yet.</summary>
    public bool HasUnpublished => _isPublishing || (HasReceivers && !_outbox.IsEmpty && !_hasEventFailed);

    private bool HasReceivers => _peers.Count > 0 || _areMessagesStuck;

    private long Now => memory.Trust.Now;

    /// <summary>Adds removals to the next event, if one may be needed. Any thread may call it.</summary>
    public void Add(ReadOnlySpan<Removal> removals)
    {
        if (!_needsEvents)
        {
            return;
        }

        foreach (var removal in removals)
        {
            // An event cannot mark a removal as a mere copy, so two instances without channels would answer each other's repairs with repairs forever.
            var isNeeded = removal.Kind != RemovalKind.Copy || effects.Member.View.HasChannels;

            if (isNeeded && _outbox.Add(removal))
            {
                effects.Post(Publish);
            }
        }
    }

    /// <summary>Publishes events without the batching delay from now on, because the member is about to leave.</summary>
    public void Hurry()
    {
        _isHurried = true;
        Publish();
    }

    /// <summary>Finds out which of these members need events.</summary>
    public void OnMembersChanged(IReadOnlyCollection<NodeIdentity> members)
    {
        // A change of this instance's metadata may have dropped its announced subscription, and then no instance sends it direct messages.
        if (members.Contains(instances.Snapshot.Identity))
        {
            ClassifyAll();
        }

        foreach (var member in members)
        {
            Classify(member);
        }
    }

    public void ClassifyAll()
    {
        foreach (var member in instances.Snapshot.Members.Select(one => one.Identity).Union(_peers).ToList())
        {
            Classify(member);
        }
    }

    public void Ended(NodeIdentity instance) => _peers.Remove(instance);

    /// <summary>Handles an event that has the name of this cache, or the notice that events were missed.</summary>
    public void Receive(ClusterEvent received)
    {
        if (received.Missed > 0 && _peers.Count > 0)
        {
            memory.Clear(ClearReason.Gap, "it may have missed removals that travel as events");
        }
        else if (!received.IsGap)
        {
            ReceiveEvent(received.Publisher, received.Payload);
        }
    }

    /// <summary>
    /// Decides whether events are needed, and publishes or discards the waiting removals. Events are also used while direct messages are stuck although the
    /// members answer, as when a firewall lets only UDP through.
    /// </summary>
    /// <param name="unconfirmed">How long the subscription has been without confirmation.</param>
    /// <param name="isReady">Whether it is known who needs events.</param>
    public void Step(TimeSpan unconfirmed, bool isReady)
    {
        var isWaiting = instances.Snapshot.Members.Count > 0 && unconfirmed > CacheInstances.StallTime;
        _waitingSince = isWaiting ? _waitingSince ?? Now : null;
        _areMessagesStuck = Now - _waitingSince >= StuckTime;
        _needsEvents = HasReceivers || !isReady;

        if (_needsEvents)
        {
            Publish();
        }
        else
        {
            _outbox.Drain();
        }

        if (Now >= _joinDoubtUntil)
        {
            _joinDoubtUntil = null;
            memory.Recover("it may have missed removals that travel as events");
        }
    }

    /// <summary>
    /// Returns the unconfirmed time, but at least the time since the last answered probe if any instance uses events. Events have no confirmations, so a
    /// probe is the only sign that they arrive.
    /// </summary>
    public TimeSpan Limit(TimeSpan unconfirmed)
    {
        if (_peers.Count == 0)
        {
            return unconfirmed;
        }

        var silence =
            (effects.Now.TimeOfDay - effects.Member.LastAnsweredProbe)?.Duration() ?? TimeSpan.MaxValue;
        return silence > unconfirmed ? silence : unconfirmed;
    }

    /// <summary>
    /// Handles the end of a catch-up, which fetches only direct messages. After a join or a long stall, confirmations then wait for events in transit.
    /// </summary>
    public void CaughtUp(long time)
    {
        var wasAway = !_hasConfirmed || time - memory.Trust.ConfirmedAt >= options.MaxStaleTime.Ticks;
        _hasConfirmed = true;

        if (wasAway && _peers.Count > 0)
        {
            _joinDoubtUntil = Now + (options.MaxStaleTime.Ticks / 2);
        }
    }

    /// <summary>Publishes the waiting removals if the batching delay has passed, and otherwise asks for a tick at its end.</summary>
    public void Publish()
    {
        if (_isPublishing || !HasReceivers || _outbox.IsEmpty)
        {
            return;
        }

        if (effects.Now.Ticks < _nextAt && (!_isHurried || _hasEventFailed))
        {
            effects.WakeAt(_nextAt);
            return;
        }

        _isPublishing = true;
        effects.When(effects.Member.PublishEventAsync(effects.Topic.Name, _outbox.Drain()), Published);
    }

    private static Removal AsCopy(Removal removal) =>
        removal.Kind == RemovalKind.Key ? Removal.OfCopy(removal.Name) : removal;

    /// <summary>Handles the result of publishing an event. After a failure, the next event asks the other instances to clear their memory.</summary>
    private void Published(Exception? failure)
    {
        _isPublishing = false;
        _nextAt = effects.Now.Ticks + BatchTime.Ticks;

        // The others distrust their memory by themselves when a member leaves.
        if (failure is SwimException { Error: not SwimError.NotConnected } && !_hasEventFailed)
        {
            CacheLog.NotSent(logger, effects.Topic.Name, failure.Message);
        }

        _hasEventFailed = failure is not null;

        if (_hasEventFailed)
        {
            _outbox.Add(Removal.All);
        }

        Publish();
    }

    private void ReceiveEvent(NodeIdentity publisher, ReadOnlyMemory<byte> payload)
    {
        var removals = payload.Span.SequenceEqual(EventOutbox.Overflow)
            ? [Removal.All]
            : EventOutbox.Read(payload);

        if (removals is null)
        {
            memory.Clear(ClearReason.Requested, $"{effects.View.NameOf(publisher)} asked for that");
        }
        else if (instances.IsOwn(publisher))
        {
            return;
        }
        else if (!SendsMessages(instances.Snapshot.GetMetadata(publisher)))
        {
            memory.Apply(removals, publisher);
        }
        else if (_areMessagesStuck)
        {
            // The publisher's direct message repairs the second level later. A repair for the event too would cause further events without end.
            memory.Apply(removals.ConvertAll(AsCopy), publisher);
        }
    }

    private bool SendsMessages(MemberMetadata member) =>
        instances.HasChannels && member.Offer.Subscriptions.ContainsKey(effects.Topic.Name);

    private void Classify(NodeIdentity member)
    {
        var standing = instances.Snapshot.StandingOf(member);
        var metadata = instances.Snapshot.GetMetadata(member);
        var usesEvents = instances.HasCache(metadata) && !SendsMessages(metadata) && !instances.IsOwn(member);

        if (standing == Standing.Active && usesEvents)
        {
            _peers.Add(member);
            _needsEvents = true;
        }
        else if (_peers.Remove(member) && standing != Standing.Active && !SendsMessages(metadata))
        {
            // Events have no farewell, so the member's last removals may be lost.
            absences.Add(member, standing == Standing.Left);
        }
    }
}
