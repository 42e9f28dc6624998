namespace Swim.Host;

/// <summary>
/// Sends one member a series of requests, and repeats each until it is confirmed. The series has stages, and a stage begins when the one before
/// it is confirmed. So the age of a value, for example, cannot overtake the value.
/// </summary>
internal sealed class Transfer(
    HostedMember member,
    HandoverSender sender,
    HandoverClock clock,
    NodeIdentity peer
)
{
    // So many of the largest requests take half of the queue of a stream.
    private const int Window = 4;

    // The first requests of a stage are datagrams, because those need no connection, and also pass where TCP is blocked.
    private const int MaxDatagrams = 32;

    private static readonly TimeSpan DatagramTimeout = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan StreamTimeout = TimeSpan.FromMilliseconds(250);

    private readonly Queue<IEnumerator<HandoverRequest>> _stages = [];
    private readonly List<Pending> _pending = [];

    public NodeIdentity Peer => peer;

    public bool IsDone => _stages.Count == 0;

    /// <summary>The items that it leaves out, because they need a stream and this member has none.</summary>
    public List<SharedItem<NodeIdentity>> Omitted { get; } = [];

    /// <summary>When it began, or got its latest confirmation.</summary>
    public HandoverTime AdvancedAt { get; private set; } = clock.Now;

    public int DatagramRoom => sender.RoomIn(PacketChannel.Datagram, peer);

    public void Add(params IEnumerable<HandoverRequest> stage) => _stages.Enqueue(stage.GetEnumerator());

    /// <summary>Omits the active members that an earlier request has named. Its leaves are repeated, because it could not say how old they are.</summary>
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
                .Select(some => new HandoverRequest(HandoverKind.Take, Array.ConvertAll(some, periodsLeft))
                {
                    Records = some,
                })
        );

    public void AddBroadcasts(IEnumerable<ReadOnlyMemory<byte>> payloads) =>
        Add(
            Pack(payloads, payload => payload.Length + sizeof(ushort), _ => DatagramRoom)
                .Select(some => new HandoverRequest(HandoverKind.Take) { Broadcasts = some })
        );

    /// <summary>The newest items go first, because other members are least likely to have them. Those for datagrams precede those for a stream.</summary>
    public void AddItems(IEnumerable<SharedItem<NodeIdentity>> items)
    {
        var room = DatagramRoom;
        var streamRoom = sender.RoomIn(PacketChannel.Stream, peer);
        var bySendable = items.ToLookup(item =>
            member.Options.Streams || member.Instance.SizeOf(item) <= room
        );
        Omitted.AddRange(bySendable[false]);
        var ordered = bySendable[true]
            .OrderBy(item => member.Instance.SizeOf(item) > room)
            .ThenByDescending(item => item.Version);
        Add(
            Pack(ordered, member.Instance.SizeOf, index => RoomOf(index, streamRoom))
                .Select(some => new HandoverRequest(HandoverKind.Take) { Items = some })
        );
    }

    public void AddAges(ILifetimes lifetimes, IEnumerable<SharedItem<NodeIdentity>> items)
    {
        var expiring = items.Where(item => lifetimes.RemainingOf(item.Key, item.Version) is not null);
        Add(
            Pack(expiring, AgeComparison.SizeOf, index => RoomOf(index, SharedItem.MaxLength / 2))
                .Select(some => AgeComparison.Request(lifetimes, some))
        );
    }

    /// <summary>Returns whether the reply answers one of its requests.</summary>
    public bool Take(HandoverReply reply)
    {
        if (reply.Sender != peer || _pending.Find(one => reply.Answers(one.Number)) is not { } answered)
        {
            return false;
        }

        _pending.Remove(answered);
        AdvancedAt = clock.Now;
        answered.Request.Replied?.Invoke(reply.Body);
        return true;
    }

    /// <summary>Sends the requests that have room in the window, and repeats those that are overdue.</summary>
    public void Advance()
    {
        while (_pending.Count < Window && _stages.TryPeek(out var stage))
        {
            if (stage.MoveNext())
            {
                _pending.Add(new(sender.DrawNumber(), stage.Current));
            }
            else if (_pending.Count == 0)
            {
                _stages.Dequeue().Dispose();
            }
            else
            {
                break;
            }
        }

        foreach (var pending in _pending.Where(one => one.DueAt <= clock.Now))
        {
            var channel = sender.Send(peer, pending.Number, pending.Request);
            pending.Sends++;
            pending.DueAt = clock.After(
                pending.Sends * (channel == PacketChannel.Stream ? StreamTimeout : DatagramTimeout)
            );
        }
    }

    /// <summary>Divides things among packets. A thing that exceeds the room gets a packet of its own, which then takes a stream.</summary>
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

    private int RoomOf(int index, int streamRoom) =>
        index < MaxDatagrams || !member.Options.Streams ? DatagramRoom : streamRoom;

    private sealed record Pending(uint Number, HandoverRequest Request)
    {
        public int Sends { get; set; }

        public HandoverTime DueAt { get; set; }
    }
}
