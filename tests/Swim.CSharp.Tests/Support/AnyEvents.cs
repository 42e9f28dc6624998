namespace Swim.CSharp.Tests.Support;

/// <summary>A key of the tests: a newer version of a topic makes the older ones worthless.</summary>
internal sealed class CoreTopicKey(int topic, int version) : BroadcastKey
{
    public override bool Invalidates(BroadcastKey other) =>
        other is CoreTopicKey key && key.IsOlder(topic, version);

    private bool IsOlder(int newerTopic, int newerVersion) => topic == newerTopic && version < newerVersion;
}

/// <summary>
/// Events as an enemy or a broken host would make them: from and about any member, timers that were asked for and
/// timers that were not, operations at any time. The random seed fixes all of it.
/// </summary>
internal sealed class AnyEvents(Random random)
{
    private static readonly ushort[] Incarnations = [0, 0, 0, 1, 2, 65534, 65535];

    private readonly List<CoreTimer> _timers = [];

    /// <summary>The next thing that happens to a member in that state.</summary>
    public CoreEvent Next(State<NodeIdentity> state) =>
        random.Next(10) switch
        {
            < 5 => CoreEvent.NewPacketReceived(Packet(state)),
            < 8 => CoreEvent.NewTimerFired(Timer(state)),
            _ => Operation(state),
        };

    /// <summary>Keeps the timers that were asked for, to let them fire later in any order.</summary>
    public void Keep(Effects<NodeIdentity> effects) =>
        _timers.AddRange(effects.OfType<Effect<NodeIdentity>.Schedule>().Select(effect => effect.timer));

    public Packet<NodeIdentity> Packet(State<NodeIdentity> state)
    {
        var kind = (MessageKind)random.Next((int)MessageKind.ItemRequest + 1);
        var hasUpdates =
            kind
            is not (
                MessageKind.Announce
                or MessageKind.Broadcast
                or MessageKind.TurnUndead
                or MessageKind.SyncDigest
                or MessageKind.Items
                or MessageKind.ItemRequest
            );
        var to = random.Next(8) == 0 ? AnyMember(state) : state.Identity;

        var header = new PacketHeader<NodeIdentity>(
            AnyMember(state),
            Incarnation(),
            to,
            kind,
            kind is >= MessageKind.PingReq and <= MessageKind.ForwardedAck ? AnyMember(state) : default,
            kind is <= MessageKind.ForwardedAck or MessageKind.Nack ? Number(state) : 0,
            0
        );

        var updates = hasUpdates ? random.Next(5) : 0;
        var broadcasts = Message.carriesBroadcasts(kind) ? random.Next(3) : 0;

        return new Packet<NodeIdentity>(
            header,
            Records(state, updates),
            Enumerable.Range(0, broadcasts).Select(_ => Payload(1 + random.Next(40))).ToArray(),
            kind == MessageKind.Ack ? (ulong)random.Next(3) : 0,
            PacketExtras<NodeIdentity>.Of(
                Message.isSync(kind) ? AnyPart.Of(random, kind) : null,
                AnyItem.Of(random, kind, () => AnyMember(state))
            ),
            random.Next(3) == 0 ? PacketChannel.Stream : PacketChannel.Datagram
        );
    }

    private CoreTimer Timer(State<NodeIdentity> state)
    {
        if (_timers.Count > 0 && random.Next(8) != 0)
        {
            var at = random.Next(_timers.Count);
            var timer = _timers[at];
            _timers.RemoveAt(at);
            return timer;
        }

        var token = random.Next(3) == 0 ? ulong.MaxValue : state.Token;

        return random.Next(11) switch
        {
            10 => CoreTimer.NewForgetEvent(AnyMember(state), (ulong)random.Next(1, 6)),
            8 => CoreTimer.ResetRenewals,
            9 => CoreTimer.ResetReminders,
            0 => CoreTimer.NewProbeRandomMember(token),
            1 => CoreTimer.NewSendIndirectProbe(AnyMember(state), token),
            2 => CoreTimer.NewChangeSuspectToDown(AnyMember(state), Incarnation(), 0, token),
            3 => CoreTimer.NewPeriodicAnnounce(token),
            4 => CoreTimer.NewPeriodicAnnounceDown(token),
            5 => CoreTimer.NewPeriodicGossip(token),
            6 => CoreTimer.NewRemoveDown(AnyMember(state), Incarnation()),
            _ => CoreTimer.NewRemoveTombstone((ulong)random.Next(6)),
        };
    }

    private CoreEvent Operation(State<NodeIdentity> state) =>
        random.Next(20) switch
        {
            19 => CoreEvent.PassOnNews,
            18 => CoreEvent.NewCrashSuspected(AnyMember(state)),
            17 => CoreEvent.NewPortReportedClosed(AnyMember(state)),
            0 => CoreEvent.NewAnnounceTo(AnyMember(state)),
            1 => CoreEvent.GossipNow,
            2 or 3 => CoreEvent.BroadcastNow,
            4 => CoreEvent.ReuseDownIdentity,
            5 when random.Next(3) == 0 => CoreEvent.LeaveCluster,
            5 => CoreEvent.NewChangeIdentity(AnyMember(state)),
            6 => CoreEvent.NewApplyMany(Records(state, random.Next(6)), random.Next(4) != 0),
            7 => CoreEvent.BroadcastsHandled,
            8 => CoreEvent.NewStreamFailed(
                state.Sync.Peer.IsSome && random.Next(3) != 0 ? state.Sync.Peer.Value : AnyMember(state)
            ),
            9 or 10 => CoreEvent.NewShare(
                SharedItemKind.State,
                AnyItem.Key(random),
                // Now and then more than a datagram has room for.
                Payload(random.Next(6) == 0 ? 2_000 : random.Next(60))
            ),
            11 => CoreEvent.NewShare(SharedItemKind.Metadata, "", Payload(random.Next(60))),
            12 => CoreEvent.NewShare(SharedItemKind.Event, AnyItem.Key(random), Payload(random.Next(60))),
            13 => CoreEvent.NewAnswerEvent(Asked(state), Payload(random.Next(60))),
            _ => CoreEvent.NewBroadcastAccepted(
                new CoreTopicKey(random.Next(6), random.Next(8)),
                // Now and then nothing at all, or more than a packet takes.
                Payload(random.Next(12) == 0 ? random.Next(2) * 70_000 : random.Next(60))
            ),
        };

    private SharedItem<NodeIdentity> Asked(State<NodeIdentity> state) =>
        new(
            SharedItemKind.Event,
            AnyItem.Key(random),
            AnyMember(state),
            (ulong)random.Next(1, 6),
            0,
            ReadOnlyMemory<byte>.Empty
        );

    private MemberRecord<NodeIdentity>[] Records(State<NodeIdentity> state, int count) =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ =>
                    Core.MemberRecord.create(AnyMember(state), Incarnation(), (MemberStatus)random.Next(3))
                ),
        ];

    private ReadOnlyMemory<byte> Payload(int length)
    {
        var bytes = new byte[length];
        random.NextBytes(bytes);
        return bytes;
    }

    private ushort Incarnation() => Incarnations[random.Next(Incarnations.Length)];

    private uint Number(State<NodeIdentity> state) =>
        random.Next(3) == 0 ? (uint)random.Next(4) : state.Probe.Number;

    // Few addresses and few generations, so that what is said of them meets; often one that is known.
    private NodeIdentity AnyMember(State<NodeIdentity> state)
    {
        var isKnown = state.Members.Count > 0 && random.Next(3) != 0;
        return isKnown
            ? state.Members[random.Next(state.Members.Count)].Identity
            : At(random.Next(1, 12), (ulong)random.Next(1, 5));
    }
}
