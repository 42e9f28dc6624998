namespace Swim.Host;

/// <summary>How far a process is gone, as its channel sees it (R20.6).</summary>
internal enum Presence
{
    /// <summary>It is an active member, or connected.</summary>
    Present,

    /// <summary>It has left and is not connected, but may still connect to send its last messages.</summary>
    Leaving,

    /// <summary>Subscriptions have the mark, and calls have failed. Its messages are kept, in case it comes back.</summary>
    Vanished,

    /// <summary>Its messages were replaced by gaps, and it is no subscriber any more.</summary>
    GivenUp,
}

/// <summary>
/// All state between this process and one other. It outlasts connections, and is kept while the other is a known member. Only its own methods
/// set its properties, and each public collection names the one part that changes it.
/// </summary>
/// <param name="epoch">Tells this state from an earlier one for the same process, which was forgotten.</param>
/// <param name="isLocal">Whether the other process is this one, so that records need no connection.</param>
internal sealed class PeerChannel(Peer peer, ulong epoch, bool isLocal, long createdAt)
{
    // The names for which the other end asks this one to wait, each with the credit that is left for sends and calls.
    private Dictionary<string, long> _fullThere = new(StringComparer.Ordinal);

    // The baggage that has arrived for the next message, with the trace parent of that message.
    private TraceHeaders? _nextTrace;

    // Before this time, no further message without a receiver is logged.
    private long _quietUntil;

    public Peer Peer => peer;
    public ulong Epoch => epoch;
    public bool IsLocal => isLocal;

    /// <summary>The epoch of the other end; 0 before the first handshake.</summary>
    public ulong PeerEpoch { get; private set; }

    /// <summary>The only connection whose records count. It may still be in its handshake.</summary>
    public ChannelConnection? Connection { get; private set; }

    public bool IsConnected => Connection?.Stage == ConnectionStage.Open;

    public DialState Dials { get; } = new();

    /// <summary>When the last numbered record was sent or received.</summary>
    public long UsedAt { get; private set; } = createdAt;

    public Presence Presence { get; private set; }
    public long AbsentSince { get; private set; }
    public bool HasSaidFarewell { get; private set; }

    public EndSigns Signs { get; } = new(peer.Identity);

    /// <inheritdoc cref="EndSigns.HasStopped"/>
    public bool HasPeerStopped => Signs.HasStopped;

    /// <summary>R20.11: whether the other process is known to have ended.</summary>
    public bool HasPeerEnded => Signs.HasEnded || peer.Standing == Standing.Replaced;

    public Outbox Outbox { get; } = new();

    /// <summary>Set when the outbox reaches its limit, and cleared when half of it is free.</summary>
    public bool IsOutboxFull { get; private set; }

    /// <summary>The names for which the other end asks this one to wait.</summary>
    public IReadOnlyCollection<string> FullThere => _fullThere.Keys;

    /// <summary>The names whose senders wait, or have skipped the other end. <see cref="Backpressure"/> changes it.</summary>
    public Dictionary<string, Lane> Lanes { get; } = new(StringComparer.Ordinal);

    /// <summary>The topics that go to the other end, with the serial numbers of its subscriptions. <see cref="Publications"/> changes it.</summary>
    public Dictionary<string, uint> Feeds { get; } = new(StringComparer.Ordinal);

    /// <summary>The topics that no longer go to the other end, each with the count of its messages at that time. <see cref="Publications"/> changes it.</summary>
    public Dictionary<string, long> EndedFeeds { get; } = new(StringComparer.Ordinal);

    /// <summary>The calls of this process that are in the outbox or beyond, by their ids. <see cref="CallTable"/> changes it.</summary>
    public Dictionary<ulong, Transmission> OwnCalls { get; } = [];

    /// <summary>The count of the numbered records that arrived.</summary>
    public long Received { get; private set; }

    /// <summary>The bytes that arrived since the last status was sent, except for those of echoes.</summary>
    public int UnreportedBytes { get; private set; }

    public bool IsStatusDue { get; private set; }
    public bool IsPingDue { get; private set; }

    /// <summary>The names for which this end asks the other to wait, each with the credit that the next status grants. <see cref="QueueCredit"/> changes it.</summary>
    public Dictionary<string, long> FullHere { get; } = new(StringComparer.Ordinal);

    /// <summary>The topics that the other end has begun to send for the current subscriptions of this one. <see cref="Subscriptions"/> changes it.</summary>
    public HashSet<string> Started { get; } = new(StringComparer.Ordinal);

    /// <summary>All that the other end accepted before this time has arrived, or is marked as missing (R20.7).</summary>
    public long WholeAsOf { get; private set; }

    /// <summary>The calls of the other process that have not ended, by their ids. <see cref="CallTable"/> changes it.</summary>
    public Dictionary<ulong, IncomingCall> IncomingCalls { get; } = [];

    public bool NeedsConnection =>
        !Outbox.IsEmpty || Feeds.Count > 0 || OwnCalls.Count > 0 || Lanes.Count > 0;

    /// <summary>The bytes that may be sent to a name's full queue; null if that is not full.</summary>
    public long? CreditFor(string name) => _fullThere.TryGetValue(name, out var credit) ? credit : null;

    /// <summary>Makes a connection the one whose records count. Returns the one that it replaces, which the caller must close.</summary>
    public ChannelConnection? Attach(ChannelConnection connection)
    {
        var replaced = Connection;
        Connection = connection;
        return replaced;
    }

    public void Detach()
    {
        Connection = null;
        Outbox.Trim();
    }

    public void SetPeerEpoch(ulong peerEpoch) => PeerEpoch = peerEpoch;

    /// <summary>R20.3: the handshake has ended, so a status is due, and all unacknowledged records are sent again.</summary>
    public void Resume(long now)
    {
        Outbox.Rewind();
        Signs.ConnectionOpened();
        UsedAt = now;
        RequestStatus();
        RequestPing();
    }

    /// <summary>R20.3: the other end has forgotten the channel, so both directions count from zero, and its requests to wait are void.</summary>
    public void Renumber()
    {
        Outbox.Renumber();
        Received = 0;
        _fullThere.Clear();
    }

    public void BeginAbsence(long now)
    {
        Presence = Presence.Leaving;
        AbsentSince = now;
    }

    public void Vanish() => Presence = Presence.Vanished;

    public void GiveUp() => Presence = Presence.GivenUp;

    public void Return()
    {
        Presence = Presence.Present;
        Dials.PeerReturned();
    }

    public void NoteOwnFarewell() => HasSaidFarewell = true;

    public void Append(byte[] record, int bufferBytes, long now)
    {
        Outbox.Append(record);
        IsOutboxFull |= Outbox.Bytes >= bufferBytes;
        UsedAt = now;
    }

    public void ReopenOutboxIfHalfFree(int bufferBytes) => IsOutboxFull &= Outbox.Bytes > bufferBytes / 2;

    /// <summary>Takes the full names of a status. What is left of earlier credit stays, also a debt from a long message.</summary>
    public void SetCredit(Dictionary<string, long> granted, int maxCredit) =>
        _fullThere = granted.ToDictionary(
            entry => entry.Key,
            entry => Math.Min(_fullThere.GetValueOrDefault(entry.Key) + entry.Value, maxCredit),
            StringComparer.Ordinal
        );

    public void SpendCredit(Transmission transmission)
    {
        if (_fullThere.Count > 0 && _fullThere.TryGetValue(transmission.Name, out var credit))
        {
            _fullThere[transmission.Name] = credit - transmission.Size - 2 * MessageBounds.Overhead;
        }
    }

    public void CountReceived(long now)
    {
        Received++;
        UsedAt = now;
    }

    public void CountUnreported(int bytes) => UnreportedBytes += bytes;

    public void RequestStatus() => IsStatusDue = true;

    /// <summary>The next status gets a ping if the other end publishes to this one.</summary>
    public void RequestPing() => IsPingDue = Started.Count > 0;

    public void NoteStatusSent()
    {
        IsStatusDue = false;
        IsPingDue = false;
        UnreportedBytes = 0;
    }

    public void OnEcho(long pingedAt) => WholeAsOf = Math.Max(WholeAsOf, pingedAt);

    public void KeepBaggage(TraceHeaders? announced) => _nextTrace = announced;

    /// <summary>Adds the kept baggage to the trace of a message that has arrived.</summary>
    public void AddBaggageTo(ref TraceHeaders trace)
    {
        // The message that the baggage was for may have been replaced by a gap.
        if (_nextTrace is { } announced)
        {
            trace = announced.Parent == trace.Parent ? trace with { Baggage = announced.Baggage } : trace;
            _nextTrace = null;
        }
    }

    /// <summary>Returns whether a message without a receiver may be logged now, which is so once a minute.</summary>
    public bool TryWarnOfUnclaimed(long now)
    {
        var isDue = now >= _quietUntil;
        _quietUntil = isDue ? now + TimeSpan.TicksPerMinute : _quietUntil;
        return isDue;
    }
}

/// <summary>The messages of one name that wait for room in a channel, and the count of those that have skipped it (R20.5).</summary>
internal sealed class Lane(PeerChannel channel, string name)
{
    public PeerChannel Channel => channel;
    public string Name => name;
    public LinkedList<Waiter> Waiters { get; } = [];

    /// <summary>The skipped messages that come before all waiters, and are not yet reported by a gap.</summary>
    public long Missed { get; set; }

    public bool HasGapBehindWaiter => Waiters.Any(waiter => waiter.MissedBehind > 0);

    /// <summary>Since when its waiters have not moved.</summary>
    public long BlockedSince { get; set; }

    /// <summary>Whether a publish waited in vain, and there has been no room since.</summary>
    public bool IsStalled { get; set; }

    /// <summary>Before this time no publish waits here, so that a subscriber that stays slow costs the publisher little.</summary>
    public long SkippedUntil { get; set; }

    /// <summary>Counts skipped messages at their place in the order: behind that waiter, or before all.</summary>
    public void Miss(LinkedListNode<Waiter>? behind, long count)
    {
        if (behind is null)
        {
            Missed += count;
        }
        else
        {
            behind.Value.MissedBehind += count;
        }
    }

    /// <summary>Takes a waiter out of the order. If it is missed, a gap takes its place.</summary>
    public void Remove(LinkedListNode<Waiter> node, bool isMissed)
    {
        Miss(node.Previous, node.Value.MissedBehind + (isMissed ? 1 : 0));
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
