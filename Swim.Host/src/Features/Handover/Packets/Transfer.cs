namespace Swim.Host;

/// <summary>
/// Sends one member a series of requests over a stream, and repeats each request until it is confirmed. The series has stages, and a stage begins when the
/// previous stage is confirmed. So the age of a value, for example, cannot overtake the value.
/// <para>
/// A stream may be only slow, and copies of long requests would make it slower. So when a stream is silent, an empty request, the barrier, follows the others.
/// A stream keeps the order, so the confirmation of the barrier shows that the earlier requests were lost, and only then are they repeated.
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
    private const int Window = 8;

    // Limits the bytes of one request, because a slow link must confirm a request before a leaving member times out.
    private const int Room = SharedItem.MaxLength;

    private const int ShortLength = 1024;

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(250);

    private readonly Queue<IEnumerator<HandoverRequest>> _stages = [];
    private readonly Dictionary<uint, HandoverRequest> _pending = [];
    private HandoverRequest? _last;

    // The barrier's number, and those of the requests that were on the stream before it was first sent.
    private (uint Number, uint[] Preceding)? _barrier;
    private HandoverTime _barrierAt;

    public NodeIdentity Peer => peer;

    public bool IsDone => _stages.Count == 0;

    /// <summary>When the transfer began, or got its latest confirmation.</summary>
    public HandoverTime AdvancedAt { get; private set; } = clock.Now;

    /// <summary>Sorts items for sending: short items first, of which many pass quickly, and then by newest, because peers are least likely to have those.</summary>
    public static IEnumerable<SharedItem<NodeIdentity>> InOrder(
        IEnumerable<SharedItem<NodeIdentity>> items
    ) => items.OrderBy(item => item.Length > ShortLength).ThenByDescending(item => item.Version);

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
            Pack(records.Except(asked.Records.Where(one => one.IsActive)), record =>
                    member.Instance.SizeOf(record) + sizeof(byte)
                )
                .Select(some => new HandoverRequest(HandoverKind.Store, Array.ConvertAll(some, periodsLeft))
                {
                    Records = some,
                })
        );

    public void AddBroadcasts(IEnumerable<ReadOnlyMemory<byte>> payloads) =>
        Add(
            Pack(payloads, payload => payload.Length + sizeof(ushort))
                .Select(some => new HandoverRequest(HandoverKind.Store) { Broadcasts = some })
        );

    public void AddItems(IEnumerable<SharedItem<NodeIdentity>> items, ItemsAnswered answered) =>
        Add(
            Pack(InOrder(items), member.Instance.SizeOf)
                .Select(some => new HandoverRequest(HandoverKind.Store)
                {
                    Items = some,
                    Replied = reply => answered(some, ItemReceipt.Read(reply, some)),
                })
        );

    public void AddAges(ILifetimes lifetimes, IEnumerable<SharedItem<NodeIdentity>> items)
    {
        var expiring = items.Where(item => lifetimes.RemainingOf(item.Key, item.Version) is not null);
        Add(
            Pack(expiring, AgeComparison.SizeOf, Room / 2)
                .Select(some => AgeComparison.Request(lifetimes, some))
        );
    }

    /// <summary>Handles a reply, and returns whether the reply confirms a request of this transfer. A barrier does not count as a request.</summary>
    public bool TryAccept(HandoverReply reply)
    {
        if (reply.Sender == peer && _barrier is var (number, preceding) && reply.Number == number)
        {
            _barrier = null;
            Array.ForEach(Array.FindAll(preceding, _pending.ContainsKey), lost => Send(lost, _pending[lost]));
        }

        if (reply.Sender != peer || !_pending.Remove(reply.Number, out var answered))
        {
            return false;
        }

        (AdvancedAt, _barrierAt) = (clock.Now, clock.After(Timeout));

        if (reply.Role != HandoverRole.Left)
        {
            answered.Replied?.Invoke(reply.Body);
        }

        return true;
    }

    /// <summary>Sends the requests that have room in the window, and the barrier if the stream is silent.</summary>
    public void Advance()
    {
        while (_pending.Count < Window && _stages.TryPeek(out var stage))
        {
            if (stage.MoveNext())
            {
                var number = sender.DrawNumber();
                Send(number, _pending[number] = stage.Current);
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

        if (_pending.Count > 0 && clock.HasReached(_barrierAt))
        {
            _barrier ??= (sender.DrawNumber(), [.. _pending.Keys]);
            Send(_barrier.Value.Number, new(HandoverKind.Store));
        }
    }

    /// <summary>Divides elements among requests. An element that exceeds the room gets a request of its own.</summary>
    private static IEnumerable<T[]> Pack<T>(IEnumerable<T> things, Func<T, int> sizeOf, int room = Room)
    {
        List<T> packet = [];
        var size = 0;

        foreach (var thing in things)
        {
            if (size + sizeOf(thing) > room && packet.Count > 0)
            {
                yield return [.. packet];
                packet.Clear();
                size = 0;
            }

            packet.Add(thing);
            size += sizeOf(thing);
        }

        if (packet.Count > 0)
        {
            yield return [.. packet];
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

    private void Send(uint number, HandoverRequest request)
    {
        _barrierAt = clock.After(Timeout);
        sender.Send(peer, number, request with { NeedsStream = true });
    }
}
