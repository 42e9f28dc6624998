namespace Swim.Host;

/// <summary>The subscribers of one name at this member, and the processes that send to them.</summary>
internal sealed class Inbox(string name, uint serial, NameOwner owner, Allowance allowance, MemberClock clock)
{
    // Each queued message needs the time of the last confirmation, which takes a look at all publishers. An older value is safe.
    private const long RecomputeAfter = 100 * TimeSpan.TicksPerMillisecond;

    private long _confirmedAt;
    private long _recomputeAt;

    public string Name => name;
    public NameOwner Owner => owner;

    /// <summary>Counts the calls of this name, in both directions.</summary>
    public Allowance Allowance => allowance;

    /// <summary>Tells this subscription from earlier ones of the same name, for which a publisher may still answer.</summary>
    public uint Serial => serial;

    public List<Subscriber> Subscribers { get; } = [];

    /// <summary>The processes that publish this name or have sent it. When one goes, the subscribers get a mark.</summary>
    public Dictionary<PeerChannel, InboxSource> Sources { get; } = [];

    /// <summary>The channels whose other ends were asked to wait.</summary>
    public HashSet<PeerChannel> Paused { get; } = [];

    public long GrantedAt { get; set; }

    public bool IsFull => Subscribers.Exists(static subscriber => subscriber.IsFull);

    /// <summary>A cached result of <see cref="ConfirmedAt"/>, which was computed at most 100 ms ago.</summary>
    public long LastConfirmedAt => clock.Now < _recomputeAt ? _confirmedAt : ConfirmedAt();

    /// <summary>R20.7: all that the publishers published before this time has been queued, or is marked as missing.</summary>
    public long ConfirmedAt()
    {
        _confirmedAt = clock.Now;
        _recomputeAt = clock.Now + RecomputeAfter;

        foreach (var (channel, source) in Sources)
        {
            if (source.IsPublisher && !channel.IsLocal)
            {
                var isConfirmed = channel.Started.Contains(name) && channel.WholeAsOf > 0;
                _confirmedAt = Math.Min(_confirmedAt, isConfirmed ? channel.WholeAsOf : source.Since);
            }
        }

        return _confirmedAt;
    }
}

/// <summary>A process that sends to an inbox.</summary>
/// <param name="Since">When this member learned that.</param>
/// <param name="IsPublisher">Whether it publishes the name. Otherwise it has only sent to this member.</param>
internal readonly record struct InboxSource(long Since, bool IsPublisher);

/// <summary>The queue of one subscription.</summary>
/// <param name="limit">The bytes at which it is full.</param>
/// <param name="wake">Wakes its reader. It must not block, nor run the reader.</param>
internal sealed class Subscriber(Inbox inbox, int limit, Action wake)
{
    // With each message, the time before which all that was published is ahead of it in the queue.
    private readonly Queue<(SwimMessage Message, long ConfirmedAt)> _queue = [];

    // The gaps in the queue after which their senders have nothing. Further gaps are added to them, which bounds their number.
    private readonly Dictionary<NodeIdentity, SwimMessage> _openGaps = [];
    private long _bytes;
    private bool _isReaderWaiting;

    // That time of the message which the reader has taken last, until it asks for the next.
    private long? _takenConfirmedAt;

    public Inbox Inbox => inbox;

    /// <summary>Set when the queue reaches its limit, and cleared when half of it is read.</summary>
    public bool IsFull { get; private set; }

    /// <summary>The bytes by which the queue exceeds its limit.</summary>
    public long Excess => _bytes - limit;

    /// <summary>The bytes that were read from the full queue since credit was last granted for them.</summary>
    public long FreedBytes { get; set; }

    /// <summary>When all known publishers had begun to send to it (R20.4); null before.</summary>
    public long? ReadyAt { get; private set; }

    /// <summary>Completes with null when it is ready, and otherwise with the reason why it never will be. Its continuations run under the messenger's lock.</summary>
    public TaskCompletionSource<Exception?> Ready { get; } = new();

    public int UnreadMessages => _queue.Count(entry => entry.Message.Kind == SwimMessageKind.Message);

    /// <summary>The reader has handled all that was published before this time, as far as it was queued at all.</summary>
    public long HandledUntil =>
        _takenConfirmedAt ?? (_queue.TryPeek(out var next) ? next.ConfirmedAt : MemberClock.Never);

    /// <summary>Whether nothing more is added.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>How often a receiver of its name has returned. Any thread may read it.</summary>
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
        IsFull |= _bytes >= limit;
        WakeReader();
    }

    /// <summary>A count of null says that the number of missing messages is not known.</summary>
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

    /// <summary>Returns null if the queue is empty. The reader is then woken by the next message, or by the end.</summary>
    public SwimMessage? Dequeue()
    {
        if (!_queue.TryDequeue(out var entry))
        {
            _takenConfirmedAt = null;
            _isReaderWaiting = true;
            return null;
        }

        var message = entry.Message;
        _takenConfirmedAt = entry.ConfirmedAt;

        if (message.Kind == SwimMessageKind.Gap && _openGaps.GetValueOrDefault(message.Sender) == message)
        {
            _openGaps.Remove(message.Sender);
        }

        _bytes -= CostOf(message);
        IsFull &= _bytes > limit / 2;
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
