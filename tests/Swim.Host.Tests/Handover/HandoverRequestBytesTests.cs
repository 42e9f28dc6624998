using Swim.Core;

namespace Swim.Host.Tests;

/// <summary>
/// The six requests of handovers and their replies.
/// Each listing is the content of a note <c>swim:handover</c>: its kind, its role, its number and its body.
/// </summary>
public sealed class HandoverRequestBytesTests
{
    private const uint Number = 0x01020304;

    private static readonly SharedItem<NodeIdentity> State = new(
        SharedItemKind.State,
        "a",
        GoldenBytes.Identity("10.0.0.9:7946#1"),
        7,
        1,
        new byte[] { 1 }
    );

    private static readonly SharedItem<NodeIdentity> LongState = new(
        SharedItemKind.State,
        "b",
        State.Owner,
        9,
        100,
        Enumerable.Range(0, 100).Select(number => (byte)number).ToArray()
    );

    private readonly VirtualCluster _cluster = new();
    private readonly VirtualMachine _asker;
    private readonly VirtualMachine _peer;
    private readonly Notes _requests;
    private readonly Notes _replies;

    public HandoverRequestBytesTests()
    {
        var all = _cluster.Form(2);
        (_peer, _asker) = (all[0], all[1]);
        Array.ForEach(all, one => one.Do(() => one.Member.Instance.Adopt(State, one.Member.Runtime)));
        _cluster.Run(1);
        (_requests, _replies) = (Notes.At(_peer), Notes.At(_asker));
    }

    [Fact]
    public void A_request_is_a_SyncReply_for_the_last_places_and_its_reply_has_items()
    {
        var (request, reply) = Exchange(HandoverRequest.Status);

        Assert.Equal((MessageKind.SyncReply, PacketChannel.Datagram), (request.Kind, request.Channel));
        Assert.Equal([true], request.Part!.Ranges);
        Assert.Equal((0xffff0303, 0xffff0303), (request.Part.First, request.Part.Last));
        Assert.Equal((MessageKind.Items, PacketChannel.Datagram), (reply.Kind, reply.Channel));
        Assert.All([request, reply], note => Assert.Equal(_asker.Identity, note.Items[0].Owner));
    }

    [Fact]
    public void Status_has_room_for_the_sum_of_the_items_and_a_time()
    {
        var (request, reply) = Exchange(HandoverRequest.Status);

        GoldenBytes.AssertEqual("00 00 04030201 0000000000000000 00000000", request.Content);
        GoldenBytes.AssertEqual("00 02 04030201 ce5d56994cc9f50f", reply.Content.AsSpan()[..^sizeof(uint)]);
    }

    [Fact]
    public void Compare_has_a_sum_for_each_range_and_its_reply_a_bit()
    {
        var data = _asker.Member.Snapshot.Data;

        var (request, equal) = Exchange(
            new(HandoverKind.Compare, ItemComparison.WriteChecksums(data, ranges: 4))
        );
        var (_, differing) = Exchange(new(HandoverKind.Compare, new byte[16]));

        GoldenBytes.AssertEqual("01 00 04030201 ce5d5699 00000000 00000000 00000000", request.Content);
        GoldenBytes.AssertEqual("01 02 04030201 0f", equal.Content);
        GoldenBytes.AssertEqual("01 02 04030201 0e", differing.Content);
    }

    [Fact]
    public void Take_has_the_periods_of_each_leave()
    {
        var leave = LeaveOf(State.Owner);

        var (request, reply) = Exchange(new(HandoverKind.Store, new byte[] { 20 }) { Records = [leave] });

        GoldenBytes.AssertEqual("02 00 04030201 14", request.Content);
        Assert.Equal([leave], request.Records);
        GoldenBytes.AssertEqual("02 02 04030201", reply.Content);

        // The peer passes the leave on, so its clock advances, and the first of the periods is no longer whole.
        Assert.Equal(19, _peer.Parts.Handovers.RecentLeaves.PeriodsLeft(leave));
    }

    [Fact]
    public void Ages_have_keys_versions_and_remaining_times()
    {
        var (request, reply) = Exchange(AgeComparison.Request(_asker.Parts.Lifetimes, [State]));

        GoldenBytes.AssertEqual("03 00 04030201 0100 'a' 0700000000000000 ffffffff", request.Content);
        GoldenBytes.AssertEqual("03 02 04030201 ffffffff", reply.Content);
    }

    [Fact]
    public void Collect_has_the_notice_of_an_answer_and_takes_a_stream()
    {
        var notice = new SharedItem<NodeIdentity>(
            SharedItemKind.Answer,
            "q",
            _peer.Identity,
            7,
            2000,
            default
        );

        Send(new(HandoverKind.Collect) { Items = [notice] });
        var request = Await(_requests, HandoverKind.Collect);

        GoldenBytes.AssertEqual("04 00 04030201", request.Content);
        Assert.Equal(PacketChannel.Stream, request.Channel);
        Assert.Equivalent(
            new
            {
                Kind = SharedItemKind.Answer,
                Key = "q",
                Version = 7UL,
                IsNotice = true,
            },
            request.Items[1]
        );
    }

    [Fact]
    public void News_have_the_leave_of_the_asker_and_come_in_a_Take_over_a_stream()
    {
        _asker.Process.Stop(finishSeconds: 1);
        var request = Await(_requests, HandoverKind.News);
        var reply = Await(_replies, HandoverKind.News);
        var news = _replies.All[_replies.All.IndexOf(reply) - 1];

        GoldenBytes.AssertEqual($"05 00 {request.Number}", request.Content[..6]);
        Assert.Equal(6 + (256 * 4), request.Content.Length);
        Assert.Equal([LeaveOf(_asker.Identity)], request.Records);
        GoldenBytes.AssertEqual("02 00 00000000", news.Content);
        Assert.Equal(_peer.Identity, news.Records[0].Identity);
        GoldenBytes.AssertEqual($"05 02 {request.Number}", reply.Content);
        Assert.All([request, news, reply], note => Assert.Equal(PacketChannel.Stream, note.Channel));
    }

    [Theory]
    [InlineData(nameof(LeaverProgress.IsHandingOver), "01")]
    [InlineData(nameof(LeaverProgress.HasHandedOver), "02")]
    public void Status_of_a_member_that_has_left_begins_with_its_sign(string sign, string expected)
    {
        var (request, _) = Exchange(HandoverRequest.StatusWith(Enum.Parse<LeaverProgress>(sign)));

        GoldenBytes.AssertEqual($"00 00 04030201 {expected} 00000000000000 00000000", request.Content);
    }

    [Fact]
    public void Take_of_items_gets_their_count_and_a_bit_for_each_whose_content_is_wanted()
    {
        var (_, reply) = Exchange(new(HandoverKind.Store) { Items = [State, LongState.Notice] });

        GoldenBytes.AssertEqual("02 02 04030201 0200 02", reply.Content);
    }

    [Fact]
    public void News_have_256_sums_and_get_notices_and_then_the_contents_that_they_name()
    {
        var sums = new ItemNews(_asker.Member, _ => { }).AddQuestion(new(HandoverKind.News), Number);
        _peer.Do(() => _peer.Member.Instance.Adopt(LongState, _peer.Member.Runtime));

        var (request, notices) = Exchange(sums);
        var (_, contents) = Exchange(new(HandoverKind.News) { Items = [LongState.Notice] });

        const int Range = 26;
        var expected =
            $"05 00 04030201 {new string('0', Range * 8)} ce5d5699 {new string('0', (255 - Range) * 8)}";
        GoldenBytes.AssertEqual(expected, request.Content);
        Assert.All([notices, contents], reply => GoldenBytes.AssertEqual("05 02 04030201", reply.Content));
        Assert.Equal([("b", true)], notices.Items.Skip(1).Select(item => (item.Key, item.IsNotice)));
        Assert.Equal([("b", false)], contents.Items.Skip(1).Select(item => (item.Key, item.IsNotice)));
    }

    private static MemberRecord<NodeIdentity> LeaveOf(NodeIdentity identity) =>
        new(identity, ushort.MaxValue, MemberStatus.Down, accuser: null);

    private void Send(HandoverRequest request) =>
        _asker.Do(() => _asker.Parts.Handovers.Sender.Send(_peer.Identity, Number, request));

    private (Note Request, Note Reply) Exchange(HandoverRequest request)
    {
        _requests.All.Clear();
        _replies.All.Clear();
        Send(request);
        return (Await(_requests, request.Kind), Await(_replies, request.Kind));
    }

    private Note Await(Notes notes, HandoverKind kind)
    {
        _cluster.Within(1, () => notes.All.Exists(IsIt));
        return notes.All.First(IsIt);

        bool IsIt(Note note) => note.Content[0] == (byte)kind;
    }

    /// <summary>A packet whose first item is a note.</summary>
    private sealed record Note(
        MessageKind Kind,
        PacketChannel Channel,
        SyncPart? Part,
        MemberRecord<NodeIdentity>[] Records,
        SharedItem<NodeIdentity>[] Items,
        byte[] Content
    )
    {
        /// <summary>The bytes of the number, which a member draws for the requests that it makes by itself.</summary>
        public string Number => Convert.ToHexStringLower(Content, 2, sizeof(uint));
    }

    /// <summary>Keeps the notes that a member receives, and passes each packet on to its handovers.</summary>
    private sealed class Notes(IPacketTap<NodeIdentity> handovers) : IPacketTap<NodeIdentity>
    {
        public List<Note> All { get; } = [];

        public static Notes At(VirtualMachine machine)
        {
            var notes = new Notes(machine.Member.Instance.Tap!);
            machine.Member.Instance.Tap = notes;
            return notes;
        }

        public bool TryIntercept(in Packet<NodeIdentity> packet, ISwimRuntime<NodeIdentity> runtime)
        {
            if (packet.Items is [{ Kind: SharedItemKind.Answer, Key: "swim:handover", Version: 0 } note, ..])
            {
                All.Add(
                    new(
                        packet.Header.Kind,
                        packet.Channel,
                        packet.Sync,
                        [.. packet.Updates],
                        [.. packet.Items],
                        note.Content.ToArray()
                    )
                );
            }

            return handovers.TryIntercept(packet, runtime);
        }

        public bool TryDeferRequest(
            NodeIdentity destination,
            ArraySegment<SharedItem<NodeIdentity>> notices
        ) => handovers.TryDeferRequest(destination, notices);
    }
}
