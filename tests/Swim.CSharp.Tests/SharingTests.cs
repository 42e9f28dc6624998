namespace Swim.CSharp.Tests;

/// <summary>What members say to all others: metadata, states, events and answers (R17).</summary>
public sealed class SharingTests
{
    private readonly ScriptedRuntime _runtime = new();
    private readonly ScriptedRuntime _peerRuntime = new();
    private readonly SwimInstance<NodeIdentity> _instance = Start(Self);
    private readonly SwimInstance<NodeIdentity> _peer = Start(Peer);

    public SharingTests()
    {
        _instance.ApplyMany([Alive(Peer)], disseminate: false, _runtime);
        _peer.ApplyMany([Alive(Self)], disseminate: false, _peerRuntime);
    }

    [Fact]
    public void Metadata_is_known_to_the_member_itself_and_to_others()
    {
        _instance.SetMetadata("zone=a"u8.ToArray(), _runtime);
        _instance.SetMetadata("zone=b"u8.ToArray(), _runtime);
        Carry();

        foreach (var snapshot in new[] { _instance.Snapshot, _peer.Snapshot })
        {
            Assert.True(snapshot.TryGetMetadata(Self, out var metadata));
            Assert.Equal("zone=b"u8, metadata.Span);
            Assert.False(snapshot.TryGetMetadata(Peer, out metadata));
            Assert.True(metadata.IsEmpty);
            Assert.False(snapshot.TryGetMetadata(At(1, generation: 2), out _));
            Assert.False(snapshot.TryGetMetadata(At(3), out _));
        }
    }

    [Fact]
    public void The_latest_value_of_a_key_stands_at_every_member()
    {
        _instance.SetState("größe", new byte[] { 1 }, _runtime);
        _instance.SetState("other", default, _runtime);
        Carry();
        _peer.SetState("größe", new byte[] { 2 }, _peerRuntime);
        Carry();

        foreach (var snapshot in new[] { _instance.Snapshot, _peer.Snapshot })
        {
            Assert.True(snapshot.TryGetState("größe", out var value));
            Assert.Equal([2], value.ToArray());
            Assert.True(snapshot.TryGetState("other", out value));
            Assert.True(value.IsEmpty);
            Assert.False(snapshot.TryGetState("missing", out _));
            Assert.Equal(
                [("größe", Peer), ("other", Self)],
                snapshot.States.Select(item => (item.Key, item.Owner)).OrderBy(item => item.Key)
            );
        }
    }

    /// <summary>A removal that gave up its room too early would let an older value return.</summary>
    [Fact]
    public void R17_4_a_removal_keeps_an_older_value_out_until_it_is_spent_and_then_dropped()
    {
        var older = Set(1);
        var removal = Set();

        _instance.DropState(removal, _runtime);
        Assert.False(Returns());
        _instance.SpendState(removal, _runtime);
        Assert.False(Returns());
        _instance.DropState(removal, _runtime);
        Assert.True(Returns());

        bool Returns()
        {
            _instance.Restate(older, _runtime);
            return _instance.Snapshot.TryGetState("key", out var value) && !value.IsEmpty;
        }
    }

    [Fact]
    public void R17_4_only_the_present_removal_of_a_key_can_be_spent_and_dropped()
    {
        var value = Set(1);
        Forget(value);
        Assert.Equal(value, Assert.Single(_instance.Snapshot.States));

        var earlier = Set();
        Set();
        Forget(earlier);
        _instance.Restate(value, _runtime);
        Assert.DoesNotContain(value, _instance.Snapshot.States);

        void Forget(SharedItem<NodeIdentity> state)
        {
            _instance.SpendState(state, _runtime);
            _instance.DropState(state, _runtime);
        }
    }

    [Fact]
    public void An_event_is_delivered_once_to_each_member_and_its_answer_to_the_publisher_alone()
    {
        _instance.PublishEvent("deploy", new byte[] { 7 }, _runtime);
        var sent = _runtime.Datagrams();
        Assert.NotEmpty(sent);

        foreach (var packet in sent.Concat(sent))
        {
            Assert.Equal(SwimError.None, _peer.HandleData(packet.Data.Span, _peerRuntime));
        }

        var asked = Assert.Single(_peerRuntime.Delivered);
        Assert.Equal(asked, Assert.Single(_runtime.Delivered));
        Assert.Equal((SharedItemKind.Event, "deploy", Self), (asked.Kind, asked.Key, asked.Owner));
        Assert.Equal([7], asked.Content.ToArray());
        Assert.Empty(_peer.Snapshot.States);

        _peer.AnswerEvent(asked, new byte[] { 8 }, _peerRuntime);
        Carry();
        Assert.Single(_peerRuntime.Delivered);
        var answer = _runtime.Delivered[^1];
        Assert.Equal((SharedItemKind.Answer, "deploy", Peer), (answer.Kind, answer.Key, answer.Owner));
        Assert.Equal(asked.Version, answer.Version);
        Assert.Equal([8], answer.Content.ToArray());
    }

    /// <summary>No datagram has room for it, so the other member is given a notice, and asks.</summary>
    [Fact]
    public void The_largest_content_with_the_longest_key_arrives_over_a_stream()
    {
        var key = new string('€', 80);
        var value = new byte[65_536];
        new Random(1).NextBytes(value);
        _instance.SetState(key, value, _runtime);
        Carry();

        Assert.True(_peer.Snapshot.TryGetState(key, out var known));
        Assert.True(known.Span.SequenceEqual(value));
        Assert.Equal([false], _peerRuntime.Answers);
        Assert.Equal([true], _runtime.Answers);
    }

    [Fact]
    public void The_memory_of_a_content_belongs_to_the_caller()
    {
        var value = new byte[] { 1, 2, 3 };
        _instance.SetState("key", value, _runtime);
        value[0] = 99;
        Assert.True(_instance.Snapshot.TryGetState("key", out var known));
        Assert.Equal([1, 2, 3], known.ToArray());
    }

    [Theory]
    [InlineData("")]
    [InlineData("123456789 123456789 123456789 123456789 123456789 123456789 123456789 123456789 1")]
    public void A_key_out_of_bounds_is_named_and_changes_nothing(string key)
    {
        AssertNames("key", () => _instance.SetState(key, default, _runtime));
        AssertNames("name", () => _instance.PublishEvent(key, default, _runtime));
        AssertNames("asked", () => _instance.AnswerEvent(Event(key, Peer), default, _runtime));
        AssertNothingHappened();
    }

    /// <summary>Half of a surrogate pair, which UTF-8 cannot hold. An attribute cannot hold it either.</summary>
    [Fact]
    public void A_key_that_is_no_text_is_named_and_changes_nothing() =>
        A_key_out_of_bounds_is_named_and_changes_nothing("half of a pair: \ud83e");

    [Fact]
    public void A_content_out_of_bounds_is_named_and_changes_nothing()
    {
        var large = new byte[65_537];
        AssertNames("content", () => _instance.SetMetadata(large, _runtime));
        AssertNames("value", () => _instance.SetState("key", large, _runtime));
        AssertNames("payload", () => _instance.PublishEvent("name", large, _runtime));
        AssertNames("answer", () => _instance.AnswerEvent(Event("name", Peer), large, _runtime));
        AssertNothingHappened();
    }

    [Fact]
    public void Missing_arguments_are_named()
    {
        AssertNames("key", () => _instance.SetState(null!, default, _runtime));
        AssertNames("name", () => _instance.PublishEvent(null!, default, _runtime));
        AssertNames("asked", () => _instance.AnswerEvent(null!, default, _runtime));
        AssertNames("asked", () => _instance.AnswerEvent(Event("name", default), default, _runtime));
        AssertNames("key", () => _instance.Snapshot.TryGetState(null!, out _));
        AssertNames("runtime", () => _instance.SetMetadata(default, null!));
        AssertNames("runtime", () => _instance.SetState("key", default, null!));
        AssertNames("runtime", () => _instance.PublishEvent("name", default, null!));
        AssertNames("runtime", () => _instance.AnswerEvent(Event("name", Peer), default, null!));
        AssertNothingHappened();
    }

    [Fact]
    public void Only_an_event_can_be_answered()
    {
        _instance.SetState("key", default, _runtime);
        var state = Assert.Single(_runtime.Delivered);
        AssertNames("asked", () => _instance.AnswerEvent(state, default, _runtime));
    }

    [Fact]
    public void A_member_that_left_says_nothing()
    {
        _instance.LeaveCluster(_runtime);
        _runtime.Datagrams();

        Action[] operations =
        [
            () => _instance.SetMetadata(default, _runtime),
            () => _instance.SetState("key", default, _runtime),
            () => _instance.PublishEvent("name", default, _runtime),
            () => _instance.AnswerEvent(Event("name", Peer), default, _runtime),
        ];

        Assert.All(operations, operation =>
            Assert.Equal(SwimError.NotConnected, Assert.Throws<SwimException>(operation).Error)
        );
        AssertNothingHappened();
    }

    [Fact]
    public void A_runtime_that_throws_at_an_item_still_sends_it()
    {
        var failing = new ScriptedRuntime { OnDeliver = () => throw new IOException("no room") };
        Assert.Throws<IOException>(() => _instance.PublishEvent("name", default, failing));
        Assert.Equal((1, 1), (failing.Datagrams().Count, failing.Scheduled.Count));
        _instance.PublishEvent("name", default, _runtime);
        Assert.Single(_runtime.Delivered);
    }

    private static SwimInstance<NodeIdentity> Start(NodeIdentity identity) =>
        new(identity, SwimConfig.Lan(), NodeIdentityCodec.Instance, randomSeed: 1);

    private static SharedItem<NodeIdentity> Event(string name, NodeIdentity owner) =>
        new(SharedItemKind.Event, name, owner, version: 1, length: 0, ReadOnlyMemory<byte>.Empty);

    private static void AssertNames(string argument, Action misuse) =>
        Assert.Equal(argument, Assert.ThrowsAny<ArgumentException>(misuse).ParamName);

    private void AssertNothingHappened()
    {
        Assert.Empty(_runtime.Delivered);
        Assert.Empty(_runtime.Datagrams());
        Assert.Equal(0, _runtime.Tries);
        Assert.Empty(_instance.Snapshot.States);
        Assert.False(_instance.Snapshot.TryGetMetadata(Self, out _));
    }

    /// <summary>Brings each member what the other sent, until both are silent.</summary>
    private SharedItem<NodeIdentity> Set(params byte[] value)
    {
        _instance.SetState("key", value, _runtime);
        return Assert.Single(_instance.Snapshot.States);
    }

    private void Carry()
    {
        while (_runtime.CarryTo(_peer, _peerRuntime) + _peerRuntime.CarryTo(_instance, _runtime) > 0) { }
    }
}
