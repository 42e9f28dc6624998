namespace Swim.Host;

/// <summary>
/// Sends one member a series of requests, and repeats each request until it is confirmed. The series has stages, and a stage begins when the previous stage is
/// confirmed. So the age of a value, for example, cannot overtake the value.
/// <para>
/// A stream may be only slow, and copies of long requests would make it slower. So when a stream is silent, an empty request, the barrier, follows the others.
/// A stream keeps the order, so the confirmation of the barrier shows that the earlier requests were lost, and only then are they repeated. If the barrier gets
/// no answer either, their items are also sent by a <see cref="UdpFallback"/>.
/// </para>
/// </summary>
internal sealed class Transfer(
    HostedMember member,
    HandoverSender sender,
    HandoverClock clock,
    NodeIdentity peer
)
{
    // Limits the unconfirmed requests. Eight of the largest requests fill half of the queue of a stream.
    private const int MaxWindow = 8;

    // Limits the bytes of one request on a stream, because a slow link must confirm a request before a leaving member times out.
    private const int StreamRoom = SharedItem.MaxLength;

    // How many requests of a stage are datagrams, which need no connection. The rest uses a stream once a barrier has been confirmed.
    private const int MaxDatagrams = 32;

    // Limits the backoff between the copies of a datagram, in multiples of DatagramTimeout, so that a short outage does not use up the time of a stop.
    private const int MaxBackoffFactor = 4;

    private static readonly TimeSpan DatagramTimeout = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan StreamTimeout = TimeSpan.FromMilliseconds(250);

    private readonly Queue<IEnumerator<HandoverRequest>> _stages = [];
    private readonly List<Pending> _pending = [];

    // Datagrams have no congestion control, so each repetition halves the window, and each first copy that is confirmed widens it.
    private int _window = MaxWindow;
    private HandoverRequest? _last;
    private Barrier? _barrier;
    private HandoverTime _barrierAt;

    // Since when requests have waited on the stream without any confirmation; null if no request is waiting.
    private HandoverTime? _silentSince;
    private bool _wantsStream;
    private bool _hasStream;

    public NodeIdentity Peer => peer;

    public bool IsDone => _stages.Count == 0;

    /// <summary>The items that the transfer omits, because they need a stream and this member has streams off.</summary>
    public List<SharedItem<NodeIdentity>> Omitted { get; } = [];

    /// <summary>When the transfer began, or got its latest confirmation.</summary>
    public HandoverTime AdvancedAt { get; private set; } = clock.Now;

    public int DatagramRoom => sender.RoomIn(PacketChannel.Datagram, peer);

    public void Add(params IEnumerable<HandoverRequest> stage) => _stages.Enqueue(stage.GetEnumerator());

    /// <summary>Calls back when the present stages are confirmed, so that further stages can depend on their replies.</summary>
    public void AddLater(Action addStages)
    {
        Add(Call());

        IEnumerable<HandoverRequest> Call()
        {
            addStages();
            yield break;
        }
    }

    /// <summary>Sets the request that follows all stages, including those that a reply adds.</summary>
    public void AddLast(HandoverRequest request) => _last = request;

    /// <summary>Adds a stage of records, without the active members that an earlier request has named. Leaves are repeated, now with their ages.</summary>
    public void AddRecords(
        IEnumerable<MemberRecord<NodeIdentity>> records,
        HandoverRequest asked,
        Converter<MemberRecord<NodeIdentity>, byte> periodsLeft
    ) =>
        Add(
            Pack(
                    records.Except(asked.Records.Where(one => one.IsActive)),
                    record => member.Instance.SizeOf(record) + sizeof(byte),
                    _ => DatagramRoom
                )
                .Select(some => new HandoverRequest(HandoverKind.Store, Array.ConvertAll(some, periodsLeft))
                {
                    Records = some,
                })
        );

    public void AddBroadcasts(IEnumerable<ReadOnlyMemory<byte>> payloads) =>
        Add(
            Pack(payloads, payload => payload.Length + sizeof(ushort), _ => DatagramRoom)
                .Select(some => new HandoverRequest(HandoverKind.Store) { Broadcasts = some })
        );

    /// <summary>Sorts items for sending: those that fit a datagram first, and then by newest, because peers are least likely to have those.</summary>
    public IEnumerable<SharedItem<NodeIdentity>> InOrder(IEnumerable<SharedItem<NodeIdentity>> items)
    {
        var room = DatagramRoom;
        return items
            .OrderBy(item => member.Instance.SizeOf(item) > room)
            .ThenByDescending(item => item.Version);
    }

    public void AddItems(IEnumerable<SharedItem<NodeIdentity>> items, ItemsAnswered answered)
    {
        var room = DatagramRoom;
        var bySendable = items.ToLookup(item =>
            member.Options.Streams || member.Instance.SizeOf(item.WithoutAge()) <= room
        );
        Omitted.AddRange(bySendable[false]);
        Add(
            Pack(InOrder(bySendable[true]), member.Instance.SizeOf, index => ChooseRoom(index, StreamRoom))
                .Select(some => new HandoverRequest(HandoverKind.Store)
                {
                    Items = some,
                    Replied = reply => answered(some, ItemReceipt.Read(reply, some)),
                })
        );
    }

    public void AddAges(ILifetimes lifetimes, IEnumerable<SharedItem<NodeIdentity>> items)
    {
        var expiring = items.Where(item => lifetimes.RemainingOf(item.Key, item.Version) is not null);
        Add(
            Pack(expiring, AgeComparison.SizeOf, index => ChooseRoom(index, StreamRoom / 2))
                .Select(some => AgeComparison.Request(lifetimes, some))
        );
    }

    /// <summary>Handles a reply, and returns whether the reply confirms a request of this transfer. A barrier does not count as a request.</summary>
    public bool TryAccept(HandoverReply reply)
    {
        if (reply.Sender != peer)
        {
            return false;
        }

        if (_barrier is { } barrier && reply.Number == barrier.Number)
        {
            barrier.Preceding.ForEach(lost => lost.DueAt = clock.Now);
            _barrier = null;
            _hasStream = true;
            _silentSince = null;
            return false;
        }

        if (_pending.Find(one => one.Number == reply.Number) is { } answered)
        {
            if (answered.IsOnStream)
            {
                _barrierAt = clock.After(StreamTimeout);
                _silentSince = null;
            }

            Confirm(answered, reply);
        }
        else if (_pending.Find(one => one.Fallback?.TryAccept(reply) == true) is not { } fallenBack)
        {
            return false;
        }
        else if (fallenBack.Fallback!.IsConfirmed)
        {
            Confirm(fallenBack, reply with { Body = fallenBack.Fallback.WriteReceipt() });
        }

        AdvancedAt = clock.Now;
        return true;
    }

    /// <summary>Sends each request once, and expects no confirmation.</summary>
    public void SendBlindly()
    {
        while (_stages.TryDequeue(out var stage))
        {
            while (stage.MoveNext())
            {
                sender.Send(peer, 0, stage.Current);
            }
        }
    }

    /// <summary>Sends the requests that have room in the window, and repeats those that are overdue.</summary>
    public void Advance()
    {
        while (_pending.Count < _window && _stages.TryPeek(out var stage))
        {
            if (stage.MoveNext())
            {
                _pending.Add(new(sender.DrawNumber(), stage.Current));
            }
            else if (_pending.Count == 0)
            {
                EndStage();
            }
            else
            {
                break;
            }
        }

        foreach (var pending in _pending.Take(_window).Where(one => one.DueAt <= clock.Now))
        {
            Send(pending);
        }

        WatchStream();
    }

    /// <summary>Divides elements among packets. An element that exceeds the room gets a packet of its own, which is then sent over a stream.</summary>
    private static IEnumerable<T[]> Pack<T>(
        IEnumerable<T> things,
        Func<T, int> sizeOf,
        Func<int, int> roomOfPacket
    )
    {
        List<T> packet = [];
        var index = 0;
        var room = roomOfPacket(index);

        foreach (var thing in things)
        {
            if (sizeOf(thing) > room && packet.Count > 0)
            {
                yield return [.. packet];
                packet.Clear();
                room = roomOfPacket(++index);
            }

            packet.Add(thing);
            room -= sizeOf(thing);
        }

        if (packet.Count > 0)
        {
            yield return [.. packet];
        }
    }

    private void Confirm(Pending pending, HandoverReply reply)
    {
        _pending.Remove(pending);
        _window = pending.Sends == 1 ? Math.Min(MaxWindow, _window + 1) : _window;

        if (reply.Role != HandoverRole.Left)
        {
            pending.Request.Replied?.Invoke(reply.Body);
        }
    }

    private void WatchStream()
    {
        var waiting = _pending.FindAll(one => one.IsOnStream);

        if (clock.HasReached(_barrierAt) && (waiting.Count > 0 || (_wantsStream && !_hasStream)))
        {
            _barrier ??= new(sender.DrawNumber(), waiting);
            _barrierAt = clock.After(StreamTimeout);
            sender.Send(peer, _barrier.Number, new(HandoverKind.Store) { NeedsStream = true });
        }

        if (waiting.Find(one => one.Request.Items.Length > 0) is not { } first)
        {
            return;
        }

        _silentSince ??= clock.Now;

        if (
            clock.GetElapsedTime(_silentSince.Value) >= 2 * StreamTimeout
            && member.Paths.PassesDatagrams(peer)
        )
        {
            first.Fallback ??= new(member, new Transfer(member, sender, clock, peer), first.Request.Items);
            first.Fallback.Advance();
        }
    }

    private void EndStage()
    {
        _stages.Dequeue().Dispose();

        if (_stages.Count == 0 && _last is { } last)
        {
            _last = null;
            Add(last);
        }
    }

    private void Send(Pending pending)
    {
        _window = pending.Sends++ == 0 ? _window : Math.Max(1, _window / 2);

        if (sender.Send(peer, pending.Number, pending.Request) == PacketChannel.Datagram)
        {
            pending.DueAt = clock.After(Math.Min(pending.Sends, MaxBackoffFactor) * DatagramTimeout);
            return;
        }

        pending.DueAt = null;
        _barrierAt = clock.After(StreamTimeout);
    }

    /// <summary>Returns the bytes that a packet may hold. Until a stream has proven to work, that is a datagram's room, as TCP may be blocked.</summary>
    private int ChooseRoom(int index, int streamRoom)
    {
        _wantsStream |= index >= MaxDatagrams && member.Options.Streams;
        return index >= MaxDatagrams && _hasStream ? streamRoom : DatagramRoom;
    }

    private sealed class Pending(uint number, HandoverRequest request)
    {
        public uint Number => number;

        public HandoverRequest Request => request;

        public int Sends { get; set; }

        /// <summary>When to send the request; null while the request is on a stream.</summary>
        public HandoverTime? DueAt { get; set; } = default(HandoverTime);

        public bool IsOnStream => DueAt is null;

        public UdpFallback? Fallback { get; set; }
    }

    /// <param name="Preceding">The requests that were on the stream before the barrier was first sent.</param>
    private sealed record Barrier(uint Number, List<Pending> Preceding);
}
