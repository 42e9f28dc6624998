namespace Swim.CSharp.Tests;

/// <summary>
/// foca's <c>handle_data</c>: every error that data from the network can come back with, as a code, with
/// the state as it was (R9).
/// </summary>
public sealed class HandleDataTests
{
    private static readonly NodeIdentity Peer = Nodes.At(2);

    private readonly Driver _driver = new Driver().Knowing(Nodes.Alive(Peer), Nodes.Down(Nodes.At(3)));

    [Fact]
    public void A_packet_that_is_larger_than_the_limit_is_refused()
    {
        // Valid but for its size, so that nothing but the size can be the reason.
        var packet = Packet(MessageKind.Gossip, Nodes.At(9), broadcasts: [new byte[1400 - 42 - 2 + 1]]);
        Assert.Equal(1401, packet.Length);
        AssertRefused(SwimError.DataTooBig, packet);
        var largest = Packet(MessageKind.Gossip, Nodes.At(9), broadcasts: [new byte[1400 - 42 - 2]]);
        Assert.NotEqual(SwimError.DataTooBig, _driver.Instance.HandleData(largest, _driver.Runtime));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_packet_from_our_own_identity_or_address_is_refused(ulong generation)
    {
        var ourselves = Nodes.At(1, generation);
        AssertRefused(SwimError.DataFromOurselves, Packet(MessageKind.Gossip, ourselves));
        AssertRefused(SwimError.DataFromOurselves, Packet(MessageKind.Announce, ourselves));
    }

    /// <summary>
    /// Answers are no larger than questions; but a refutation goes to others, one of whom has a name that
    /// leaves no room for a header. It is said, and the others are told all the same.
    /// </summary>
    [Fact]
    public void A_packet_whose_header_exceeds_the_limit_is_reported_and_the_others_are_sent()
    {
        var self = new NamedIdentity("self", 1);
        var peer = new NamedIdentity("peer", 1);
        var endless = new NamedIdentity(new string('e', 150), 1);
        var config = SwimConfig.Simple() with { MaxPacketSize = 128 };
        var instance = new SwimInstance<NamedIdentity>(self, config, NamedCodec.Instance, 1);
        var runtime = new AccumulatingRuntime<NamedIdentity>();
        MemberRecord<NamedIdentity>[] known =
        [
            new(peer, 0, MemberStatus.Alive, null),
            new(endless, 0, MemberStatus.Alive, null),
        ];
        instance.ApplyMany(known, disseminate: false, runtime);

        var packet = new WirePacket<NamedIdentity>(
            new PacketHeader<NamedIdentity>(peer, 0, self, MessageKind.Gossip, null!, 0, 0),
            [new MemberRecord<NamedIdentity>(self, 0, MemberStatus.Suspect, null)],
            []
        );

        var error = instance.HandleData(Wire.Encode(NamedCodec.Instance, packet), runtime);

        Assert.Equal(SwimError.Encode, error);
        Assert.Equal(1, instance.Snapshot.Incarnation);
        Assert.True(runtime.TryTakePacket(out var sent));
        Assert.Equal(peer, sent.Destination);
        Assert.False(runtime.TryTakePacket(out _));
    }

    [Fact]
    public void A_missing_runtime_is_misuse()
    {
        var exception = Assert.Throws<ArgumentNullException>(() => _driver.Instance.HandleData([], null!));
        Assert.Equal("runtime", exception.ParamName);
    }

    private static byte[] Packet(MessageKind kind, NodeIdentity from, byte[][]? broadcasts = null)
    {
        var header = new PacketHeader<NodeIdentity>(from, 0, Driver.Self, kind, default, 0, 0);
        var packet = new WirePacket<NodeIdentity>(header, [], broadcasts ?? []);
        return Wire.Encode(NodeIdentityCodec.Instance, packet);
    }

    private void AssertRefused(SwimError error, byte[] data)
    {
        var before = _driver.Instance.Snapshot;
        Assert.Equal(error, _driver.Instance.HandleData(data, _driver.Runtime));
        Assert.Equal(0, _driver.Runtime.Backlog);
        Assert.Equal(before.MembershipState, _driver.Instance.MembershipState);
        Assert.Equal(before.UpdatesBacklog, _driver.Instance.UpdatesBacklog);
        Assert.Equal(before.Incarnation, _driver.Instance.Snapshot.Incarnation);
    }
}
