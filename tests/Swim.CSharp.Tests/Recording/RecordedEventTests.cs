using System.Net;

namespace Swim.CSharp.Tests.Recording;

/// <summary>Every kind of entry and of event comes back from a recording as it was.</summary>
public sealed class RecordedEventTests
{
    private static readonly NodeIdentity Peer = At(2, generation: ulong.MaxValue);
    private static readonly NodeIdentity Other = new(
        new IPEndPoint(IPAddress.Parse("2001:db8::3"), 65535),
        generation: 0
    );

    private static readonly byte[][] Items = [new byte[] { 1, 2, 3 }, new byte[] { 4 }];

    private static readonly SharedItem<NodeIdentity> Stated = new(
        SharedItemKind.State,
        "key",
        Other,
        version: 5,
        length: 3,
        Items[0]
    );

    private static readonly SharedItem<NodeIdentity> Published = new(
        SharedItemKind.Event,
        "größer",
        Other,
        version: ulong.MaxValue,
        length: 3,
        Items[0]
    );

    private static readonly State<NodeIdentity> Before = State.create(At(1), 42);

    private static readonly CoreEvent[] All =
    [
        .. Enum.GetValues<MessageKind>().Select(kind => Received(kind, [], [])),
        Received(MessageKind.SyncRecords, [Alive(Peer, 7)], [], PacketChannel.Stream, Published),
        Received(MessageKind.Items, [], [], PacketChannel.Stream, Published, Published.Notice),
        Received(MessageKind.Gossip, [Suspect(Other, 65535), Down(Peer)], Items),
        Received(MessageKind.Feed, [], Items),
        Received(MessageKind.Broadcast, [], Items),
        Received(MessageKind.SyncRecords, [Alive(Peer, 7)], []),
        Received(MessageKind.SyncReply, [Down(Peer)], [], PacketChannel.Stream),
        Received(MessageKind.Ping, [], [], PacketChannel.Stream),
        Received(MessageKind.Gossip, [Alive(Peer, 7)], Items, PacketChannel.Stream),
        CoreEvent.NewTimerFired(CoreTimer.NewProbeRandomMember(ulong.MaxValue)),
        CoreEvent.NewTimerFired(CoreTimer.NewSendIndirectProbe(Other, 128)),
        CoreEvent.NewTimerFired(CoreTimer.NewChangeSuspectToDown(Peer, 65535, 3, 127)),
        CoreEvent.NewTimerFired(CoreTimer.NewPeriodicAnnounce(1)),
        CoreEvent.NewTimerFired(CoreTimer.NewPeriodicAnnounceDown(2)),
        CoreEvent.NewTimerFired(CoreTimer.NewPeriodicGossip(3)),
        CoreEvent.NewTimerFired(CoreTimer.NewRemoveDown(Other, 65535)),
        CoreEvent.NewTimerFired(CoreTimer.ResetRenewals),
        CoreEvent.NewTimerFired(CoreTimer.ResetReminders),
        CoreEvent.NewTimerFired(CoreTimer.NewRemoveTombstone(1UL << 63)),
        CoreEvent.NewTimerFired(CoreTimer.NewSendNack(Other, uint.MaxValue)),
        CoreEvent.NewTimerFired(CoreTimer.NewAskDown(ulong.MaxValue)),
        CoreEvent.NewTimerFired(CoreTimer.NewSyncDue(ulong.MaxValue)),
        CoreEvent.NewTimerFired(CoreTimer.NewForgetEvent(Other, ulong.MaxValue)),
        CoreEvent.NewAnnounceTo(NodeIdentity.Unknown(Peer.EndPoint)),
        CoreEvent.GossipNow,
        CoreEvent.BroadcastNow,
        CoreEvent.LeaveCluster,
        CoreEvent.NewChangeIdentity(Other),
        CoreEvent.ReuseDownIdentity,
        CoreEvent.NewApplyMany(ArraySegment<MemberRecord<NodeIdentity>>.Empty, true),
        CoreEvent.NewApplyMany(new[] { Alive(Peer, 7), Down(Other, 0) }, false),
        CoreEvent.NewBroadcastAccepted(new CoreTopicKey(1, 1), Items[0]),
        CoreEvent.NewBroadcastAccepted(new CoreTopicKey(1, 1), default),
        CoreEvent.BroadcastsHandled,
        CoreEvent.NewHealthObserved(false),
        CoreEvent.NewStreamFailed(Other),
        CoreEvent.NewPortReportedClosed(Other),
        CoreEvent.NewCrashSuspected(Other),
        CoreEvent.PassOnNews,
        CoreEvent.NewShare(SharedItemKind.Metadata, "", Items[0]),
        CoreEvent.NewShare(SharedItemKind.State, "größer", default),
        CoreEvent.NewAnswerEvent(Published, Items[0]),
        .. Enum.GetValues<StateChange>().Select(change => CoreEvent.NewChangeState(change, Stated)),
    ];

    public static TheoryData<int> Indices => [.. Enumerable.Range(0, All.Length)];

    [Theory]
    [MemberData(nameof(Indices))]
    public void An_event_comes_back_as_it_was_or_with_zeros_for_its_payloads(int index)
    {
        Same.Events(All[index], RoundTrip(All[index], keepsPayloads: true).Event);
        Same.Events(All[index], RoundTrip(All[index], keepsPayloads: false).Event, withPayloads: false);
    }

    /// <summary>Released recordings have these bytes, so they must not follow a change of the enum.</summary>
    [Theory]
    [InlineData(StateChange.Say, 16)]
    [InlineData(StateChange.Restate, 17)]
    [InlineData(StateChange.Spend, 18)]
    [InlineData(StateChange.Drop, 19)]
    public void A_change_of_a_state_has_the_bytes_of_the_format(StateChange change, byte expected)
    {
        var writer = new ByteWriter(64);
        var events = new EventWriter<NodeIdentity>(NodeIdentityCodec.Instance, keepsPayloads: true);
        events.Write(writer, State.create(Self, 1), CoreEvent.NewChangeState(change, Stated));
        Assert.Equal([16, expected], writer.Written[..2].ToArray());
    }

    [Fact]
    public void There_is_a_case_for_every_event_and_every_timer()
    {
        Assert.Equal(19, All.Select(happened => happened.Tag).Distinct().Count());
        var timers = All.Where(happened => happened.IsTimerFired).Select(happened => happened.timer!.Tag);
        Assert.Equal(14, timers.Distinct().Count());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    [InlineData(1000)]
    public void Answers_come_back_in_their_order(int count)
    {
        var random = new Random(count);
        bool[] answers = [.. Enumerable.Range(0, count).Select(_ => random.Next(2) == 0)];
        var bytes = Tape.Write(tape => tape.Note(All[0], 0, answers));

        var entry = Assert.IsType<StepTaken<NodeIdentity>>(Assert.Single(Tape.ReadWhole(bytes)));
        Assert.Equal(answers, entry.Answers);
    }

    [Fact]
    public void The_lives_of_members_come_back_with_their_times()
    {
        var config = SwimConfig.Wan();
        var other = SwimConfig.Simple();

        var bytes = Tape.Write(
            tape =>
            {
                tape.MemberStarted(0, 5, At(1), ulong.MaxValue, config);
                tape.MemberStarted(int.MaxValue, 1_000_000, Other, 0, other);
                tape.ConfigChanged(0, 1_000_000, other);
                tape.MemberStopped(int.MaxValue, 1_000_007);
                tape.MemberStopped(0, long.MaxValue);
            },
            new RecordingOptions { StartedAt = 1_764_000_000_000_000, ProductVersion = "1.2.3-größer" }
        );

        Assert.Equal(
            [
                new MemberStarted<NodeIdentity>(1, 0, 5, At(1), ulong.MaxValue, config),
                new MemberStarted<NodeIdentity>(2, int.MaxValue, 1_000_000, Other, 0, other),
                new ConfigChanged<NodeIdentity>(3, 0, 1_000_000, other),
                new MemberStopped<NodeIdentity>(4, int.MaxValue, 1_000_007),
                new MemberStopped<NodeIdentity>(5, 0, long.MaxValue),
            ],
            Tape.ReadWhole(bytes)
        );

        using var reader = Tape.Open(bytes);

        Assert.Equal(
            new RecordingHeader(1_764_000_000_000_000, nameof(NodeIdentity), "", "1.2.3-größer"),
            reader.Header
        );
    }

    /// <summary>What is not in a recording is told by its own version, such as 0.1.0.</summary>
    [Fact]
    public void The_version_is_that_of_the_library() =>
        Assert.Matches(@"^\d+\.\d+\.\d+[^+]*$", new RecordingOptions().ProductVersion);

    private static StepTaken<NodeIdentity> RoundTrip(CoreEvent happened, bool keepsPayloads)
    {
        var bytes = Tape.Write(
            tape => tape.Stepped(3, 9, Before, happened, [true], Before, Effects<NodeIdentity>.Empty),
            new RecordingOptions { KeepsPayloads = keepsPayloads }
        );

        var entry = Assert.IsType<StepTaken<NodeIdentity>>(Assert.Single(Tape.ReadWhole(bytes)));
        Assert.Equal((1, 3, 9, 0), (entry.Number, entry.Member, entry.Microseconds, entry.EffectCount));
        Assert.Equal([true], entry.Answers);
        return entry;
    }

    private static CoreEvent Received(
        MessageKind kind,
        MemberRecord<NodeIdentity>[] updates,
        byte[][] items,
        PacketChannel channel = PacketChannel.Datagram,
        params SharedItem<NodeIdentity>[] shared
    )
    {
        var shape = Header(kind, Peer, Self);
        var header = Header(
            kind,
            Peer,
            Self,
            shape.HasProbeNumber ? uint.MaxValue : 0,
            shape.NamesMember ? Other : default,
            65535
        );
        var part = Message.isSync(kind) ? AnyPart.Of(new Random(1), kind) : null;

        // A packet that is only for items has one at least.
        shared = kind > MessageKind.SyncReply && shared.Length == 0 ? [Published] : shared;
        return CoreEvent.NewPacketReceived(
            Wire.Of(header, updates, items)
                .With(kind == MessageKind.Ack ? ulong.MaxValue : 0, part, shared, channel)
        );
    }
}
