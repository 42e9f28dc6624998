namespace Swim.Host;

/// <summary>The subscribers of one name at this member, and the processes that send to them.</summary>
internal sealed class Inbox(string name, uint serial, NameOwner owner, Allowance allowance, MemberClock clock)
{
    // How long the result of ConfirmedAt is cached. Each queued message needs that time, and computing it scans all publishers. An older value is safe.
    private const long RecomputeAfter = 100 * TimeSpan.TicksPerMillisecond;

    private long _confirmedAt;
    private long _recomputeAt;

    public string Name => name;
    public NameOwner Owner => owner;

    /// <summary>The limits and counts of the incoming and outgoing calls of this name.</summary>
    public Allowance Allowance => allowance;

    /// <summary>A number that tells this subscription from earlier subscriptions of the same name, which a publisher may still answer.</summary>
    public uint Serial => serial;

    public List<Subscriber> Subscribers { get; } = [];

    /// <summary>The processes that publish this name or have sent messages under it. When such a process is gone, the subscribers get a mark.</summary>
    public Dictionary<PeerChannel, InboxSource> Sources { get; } = [];

    /// <summary>The channels whose other ends were asked to wait.</summary>
    public HashSet<PeerChannel> Paused { get; } = [];

    /// <summary>Whether a publish has timed out at a full queue, which has not been emptied since. <see cref="QueueCredit"/> sets this property.</summary>
    public bool IsBehind { get; set; }

    public long GrantedAt { get; set; }

    public long Now => clock.Now;

    /// <summary>Whether the senders must wait. A subscriber that has stalled makes them wait only if all subscribers have stalled.</summary>
    public bool IsFull =>
        Subscribers.Exists(static one => one.SetsPace)
        || (Subscribers.Count > 0 && Subscribers.TrueForAll(static one => one.HasStalled));

    /// <summary>A cached result of <see cref="ConfirmedAt"/>, which was computed at most 100 ms ago.</summary>
    public long LastConfirmedAt => clock.Now < _recomputeAt ? _confirmedAt : ConfirmedAt();

    /// <summary>R20.7: returns the time before which every message of the known publishers has been queued, or is marked as missing.</summary>
    public long ConfirmedAt()
    {
        _confirmedAt = clock.Now;
        _recomputeAt = clock.Now + RecomputeAfter;

        foreach (var (channel, source) in Sources)
        {
            if (source.IsPublisher && !channel.IsLocal)
            {
                var isConfirmed = channel.Started.Contains(name) && channel.ConfirmedUntil > 0;
                _confirmedAt = Math.Min(_confirmedAt, isConfirmed ? channel.ConfirmedUntil : source.Since);
            }
        }

        return _confirmedAt;
    }
}

/// <summary>A process that sends to an inbox.</summary>
/// <param name="Since">When this member learned that the process sends to the inbox.</param>
/// <param name="IsPublisher">Whether the process publishes the name. Otherwise it has only sent direct messages to this member.</param>
internal readonly record struct InboxSource(long Since, bool IsPublisher);

/// <summary>The queue of one subscription.</summary>
/// <param name="limit">The size in bytes at which the queue is full.</param>
/// <param name="wake">Wakes the reader of the queue. This callback must not block, nor run the reader.</param>
internal sealed class Subscriber(Inbox inbox, int limit, Action wake)
{
    // Each message is stored with the inbox's confirmed time at its arrival. All messages published before that time are ahead of it in the queue.
    private readonly Queue<(SwimMessage Message, long ConfirmedAt)> _queue = [];

    // For each sender, the queued gap that is its last item. Further gaps of the sender are merged into that gap, which limits the number of gaps.
    private readonly Dictionary<NodeIdentity, SwimMessage> _openGaps = [];
    private long _bytes;
    private bool _isReaderWaiting;

    // The confirmed time of the message that the reader dequeued last. It applies until the reader asks for the next message.
    private long? _dequeuedConfirmedAt;

    public Inbox Inbox => inbox;

    /// <summary>Whether the queue is full. Set when the queue reaches its limit, and cleared when half of it is read, or all if it is behind.</summary>
    public bool IsFull { get; private set; }

    /// <summary>When the queue became full or was last read, whichever is later.</summary>
    public long MovedAt { get; private set; }

    /// <summary>Whether the queue is full and has long not been read. <see cref="QueueCredit"/> sets this property, and a read clears it.</summary>
    public bool HasStalled { get; set; }

    /// <summary>Whether the queue is full, and its reader still reads.</summary>
    public bool SetsPace => IsFull && !HasStalled;

    /// <summary>The bytes by which the queue exceeds its limit.</summary>
    public long Excess => _bytes - limit;

    /// <summary>The bytes that were read from the full queue since credit was last granted for them.</summary>
    public long FreedBytes { get; set; }

    /// <summary>When all known publishers had begun to send to this subscription (R20.4); null until then.</summary>
    public long? ReadyAt { get; private set; }

    /// <summary>
    /// Completes with null when the subscription is ready, or with the reason why it never will be. Continuations run under the messenger's lock.
    /// </summary>
    public TaskCompletionSource<Exception?> Ready { get; } = new();

    public int UnreadMessages => _queue.Count(entry => entry.Message.Kind == SwimMessageKind.Message);

    /// <summary>The time before which the reader has handled every published message that has reached the queue.</summary>
    public long HandledUntil =>
        _dequeuedConfirmedAt ?? (_queue.TryPeek(out var next) ? next.ConfirmedAt : MemberClock.Never);

    /// <summary>Whether the subscription has ended, so that nothing more is queued.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>How often a process that subscribes to the same name has come back after an absence. Any thread may read this property.</summary>
    public int Returns { get; private set; }

    public void CountReturn()
    {
        Returns++;
        WakeReader();
    }

    public void BecomeReady(long now)
    {
        if (ReadyAt is null)
        {
            ReadyAt = now;
            Ready.TrySetResult(null);
            WakeReader();
        }
    }

    public void Add(SwimMessage message)
    {
        if (_openGaps.Count > 0)
        {
            _openGaps.Remove(message.Sender);
        }

        _queue.Enqueue((message, inbox.LastConfirmedAt));
        _bytes += CostOf(message);
        MovedAt = IsFull ? MovedAt : inbox.Now;
        IsFull |= _bytes >= limit;
        WakeReader();
    }

    /// <summary>Queues a gap, or extends the sender's last gap. A count of null means that the number of missing messages is not known.</summary>
    public void AddGap(NodeIdentity sender, long? count)
    {
        if (_openGaps.TryGetValue(sender, out var gap))
        {
            gap.Missed = gap.Missed + count is > 0 and var sum ? sum : null;
            return;
        }

        gap = new SwimMessage(SwimMessageKind.Gap, inbox.Name, sender, default) { Missed = count };
        Add(gap);
        _openGaps[sender] = gap;
    }

    /// <summary>
    /// Returns the next message; null if the queue is empty. The reader is then woken by the next message, or by the end of the subscription.
    /// </summary>
    public SwimMessage? Dequeue()
    {
        if (!_queue.TryDequeue(out var entry))
        {
            _dequeuedConfirmedAt = null;
            _isReaderWaiting = true;
            return null;
        }

        var message = entry.Message;
        _dequeuedConfirmedAt = entry.ConfirmedAt;

        if (message.Kind == SwimMessageKind.Gap && _openGaps.GetValueOrDefault(message.Sender) == message)
        {
            _openGaps.Remove(message.Sender);
        }

        MovedAt = inbox.Now;
        HasStalled = false;
        _bytes -= CostOf(message);
        IsFull &= _bytes > (inbox.IsBehind ? 0 : limit / 2);
        FreedBytes = IsFull ? FreedBytes + CostOf(message) : 0;
        return message;
    }

    public void End()
    {
        HasEnded = true;
        Ready.TrySetResult(new ObjectDisposedException("ISwimSubscription"));
        WakeReader();
    }

    private static int CostOf(SwimMessage message) => message.Size + 2 * MessageBounds.Overhead;

    private void WakeReader()
    {
        if (_isReaderWaiting)
        {
            _isReaderWaiting = false;
            wake();
        }
    }
}
