namespace Swim.Host;

/// <summary>Whether the process at the other end of a channel is present, or which stage its absence has reached (R20.6).</summary>
internal enum Presence
{
    /// <summary>The process is an active member, is connected, or has just closed its connection and is being examined.</summary>
    Present,

    /// <summary>The process has left and is not connected, but may still connect to send its last messages.</summary>
    Leaving,

    /// <summary>
    /// Subscriptions have been told that the process is gone, and calls to it have failed. The messages for it are kept, in case it comes back.
    /// </summary>
    Vanished,

    /// <summary>The messages for the process were replaced by gaps, and the process no longer counts as a subscriber.</summary>
    GivenUp,
}

/// <summary>
/// All state of the messages between this process and one other process. Messages, replies and control data travel as records, most of which have
/// sequence numbers. A channel outlasts its connections, and is kept while the other process is a known member. Only the channel's own methods set
/// its properties, and the comment of each public collection names the one class that changes that collection.
/// </summary>
/// <param name="epoch">A number that tells this channel from an earlier, forgotten channel to the same process.</param>
/// <param name="isLocal">Whether the other process is this one, so that records need no connection.</param>
internal sealed class PeerChannel(Peer peer, ulong epoch, bool isLocal, long createdAt)
{
    // The names whose queues at the other end are full, each with its credit: the bytes that may still be sent.
    private Dictionary<string, long> _fullThere = new(StringComparer.Ordinal);

    // For each name, the bytes that have entered the outbox since it became full.
    private readonly Dictionary<string, long> _reserveUsed = new(StringComparer.Ordinal);

    // The baggage that has arrived for the next message, with the trace parent of that message.
    private TraceHeaders? _nextTrace;

    // Before this time, no further message without a receiver is logged.
    private long _quietUntil;

    public Peer Peer => peer;
    public ulong Epoch => epoch;
    public bool IsLocal => isLocal;

    /// <summary>The epoch of the other end; 0 before the first handshake.</summary>
    public ulong PeerEpoch { get; private set; }

    /// <summary>The channel's current connection, whose records alone are accepted. It may still be in its handshake.</summary>
    public ChannelConnection? Connection { get; private set; }

    public bool IsConnected => Connection?.Stage == ConnectionStage.Open;

    public DialState Dials { get; } = new();

    /// <summary>When the last numbered record was sent or received.</summary>
    public long UsedAt { get; private set; } = createdAt;

    public Presence Presence { get; private set; }

    /// <summary>Whether the process is present and has not left, so that publishes wait for it.</summary>
    public bool IsStaying => Presence == Presence.Present && peer.Standing != Standing.Left;

    public long AbsentSince { get; private set; }
    public bool HasSaidFarewell { get; private set; }

    public PeerEndState Signs { get; } = new(peer.Identity);

    /// <inheritdoc cref="PeerEndState.HasStopped"/>
    public bool HasPeerStopped => Signs.HasStopped;

    /// <summary>R20.11: whether the other process is known to have ended.</summary>
    public bool HasPeerEnded => Signs.HasEnded || peer.Standing == Standing.Replaced;

    public Outbox Outbox { get; } = new();

    /// <summary>Whether the outbox is full. Set when the outbox reaches its limit, and cleared when half of it is free.</summary>
    public bool IsOutboxFull { get; private set; }

    /// <summary>The names whose queues at the other end are full, so that senders at this end must wait.</summary>
    public IReadOnlyCollection<string> RemoteFullQueues => _fullThere.Keys;

    /// <summary>For each name, the messages that wait for room or have skipped this channel. <see cref="Backpressure"/> changes this collection.</summary>
    public Dictionary<string, Lane> Lanes { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// The topics that are sent to the other end, each with the serial number of its subscription there. <see cref="Publications"/> changes this
    /// collection.
    /// </summary>
    public Dictionary<string, uint> Feeds { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// The topics that are no longer sent to the other end, each with its count of published messages when the sending ended.
    /// <see cref="Publications"/> changes this collection.
    /// </summary>
    public Dictionary<string, long> EndedFeeds { get; } = new(StringComparer.Ordinal);

    /// <summary>The calls of this process that are in the outbox or await a reply, by their ids. <see cref="CallTable"/> changes this collection.</summary>
    public Dictionary<ulong, Transmission> OwnCalls { get; } = [];

    /// <summary>The count of the numbered records that arrived.</summary>
    public long Received { get; private set; }

    /// <summary>The bytes that arrived since the last status was sent, except for those of echoes.</summary>
    public int UnreportedBytes { get; private set; }

    public bool IsStatusDue { get; private set; }
    public bool IsPingDue { get; private set; }

    /// <summary>
    /// The names whose queues at this end are full, each with the credit, in bytes, that the next status grants to the other end.
    /// <see cref="QueueCredit"/> changes this collection.
    /// </summary>
    public Dictionary<string, long> LocalFullQueues { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// The topics that the other end has begun to send for the current subscriptions of this end. <see cref="Subscriptions"/> changes this
    /// collection.
    /// </summary>
    public HashSet<string> Started { get; } = new(StringComparer.Ordinal);

    /// <summary>The time before which every message that the other end accepted has arrived, or is marked as missing (R20.7).</summary>
    public long ConfirmedUntil { get; private set; }

    /// <summary>The calls of the other process that have not ended, by their ids. <see cref="CallTable"/> changes this collection.</summary>
    public Dictionary<ulong, IncomingCall> IncomingCalls { get; } = [];

    public bool NeedsConnection =>
        !Outbox.IsEmpty || Feeds.Count > 0 || OwnCalls.Count > 0 || Lanes.Count > 0;

    /// <summary>Returns the bytes that may still be sent to the full queue of a name; null if the queue is not full.</summary>
    public long? CreditFor(string name) => _fullThere.TryGetValue(name, out var credit) ? credit : null;

    /// <summary>Whether neither the outbox nor the other end's queue of a name is full.</summary>
    public bool HasRoomFor(string name) => !IsOutboxFull && !_fullThere.ContainsKey(name);

    public bool HasReserveFor(Transmission transmission, int reserve) =>
        _reserveUsed.GetValueOrDefault(transmission.Name) + CostOf(transmission) <= reserve;

    public Lane? FindLane(string name) => Lanes.Count == 0 ? null : Lanes.GetValueOrDefault(name);

    /// <summary>Sets the channel's current connection. Returns the previous connection, which the caller must close.</summary>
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

    /// <summary>R20.3: resumes the channel after a handshake. A status becomes due, and all unacknowledged records are sent again.</summary>
    public void Resume(long now)
    {
        Outbox.Rewind();
        Signs.ConnectionOpened();
        UsedAt = now;
        RequestStatus();
        RequestPing();
    }

    /// <summary>R20.3: numbers both directions from zero and discards the other end's requests to wait, because that end has forgotten the channel.</summary>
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

    public void ReopenOutboxIfHalfFree(int bufferBytes)
    {
        if (IsOutboxFull && Outbox.Bytes <= bufferBytes / 2)
        {
            IsOutboxFull = false;
            _reserveUsed.Clear();
        }
    }

    /// <summary>
    /// Stores the full queues that a status reports, with their credit. Unused earlier credit is carried over, as is a debt from a long message.
    /// </summary>
    /// <param name="granted">Becomes the channel's own table, so the caller must not use it again.</param>
    public void SetCredit(Dictionary<string, long> granted, int maxCredit)
    {
        foreach (var (name, credit) in granted)
        {
            granted[name] = Math.Min(_fullThere.GetValueOrDefault(name) + credit, maxCredit);
        }

        _fullThere = granted;
    }

    /// <summary>Counts a message against the credit of a full queue, and against the reserve of a full outbox.</summary>
    public void Spend(Transmission transmission)
    {
        var name = transmission.Name;

        if (_fullThere.Count > 0 && _fullThere.TryGetValue(name, out var credit))
        {
            _fullThere[name] = credit - CostOf(transmission);
        }

        if (IsOutboxFull)
        {
            _reserveUsed[name] = _reserveUsed.GetValueOrDefault(name) + CostOf(transmission);
        }
    }

    public void CountReceived(long now)
    {
        Received++;
        UsedAt = now;
    }

    public void CountUnreported(int bytes) => UnreportedBytes += bytes;

    public void RequestStatus() => IsStatusDue = true;

    /// <summary>Adds a ping to the next status, if the other end publishes to this end.</summary>
    public void RequestPing() => IsPingDue = Started.Count > 0;

    public void NoteStatusSent()
    {
        IsStatusDue = false;
        IsPingDue = false;
        UnreportedBytes = 0;
    }

    public void OnEcho(long pingedAt) => ConfirmedUntil = Math.Max(ConfirmedUntil, pingedAt);

    public void KeepBaggage(TraceHeaders? announced) => _nextTrace = announced;

    /// <summary>Adds the kept baggage to the trace of a message that has arrived.</summary>
    public void AddBaggageTo(ref TraceHeaders trace)
    {
        // The trace parents are compared, because the message that the baggage was for may have been replaced by a gap.
        if (_nextTrace is { } announced)
        {
            trace = announced.Parent == trace.Parent ? trace with { Baggage = announced.Baggage } : trace;
            _nextTrace = null;
        }
    }

    /// <summary>Returns whether a message without a receiver may be logged now, which is allowed once a minute.</summary>
    public bool TryWarnOfUnclaimed(long now)
    {
        var isDue = now >= _quietUntil;
        _quietUntil = isDue ? now + TimeSpan.TicksPerMinute : _quietUntil;
        return isDue;
    }

    private static int CostOf(Transmission transmission) => transmission.Size + 2 * MessageBounds.Overhead;
}
