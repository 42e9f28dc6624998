namespace Swim.CSharp.Tests;

/// <summary>
/// foca's <c>handle_data</c>: every error that data from the network can come back with, as a code, with
/// the state as it was (R9).
/// </summary>
public sealed class HandleDataTests
{
    private readonly Driver _driver = new Driver().Knowing(Alive(Peer), Down(At(3)));

    [Fact]
    public void A_packet_that_is_larger_than_the_limit_is_refused()
    {
        // Valid but for its size, so that nothing but the size can be the reason.
        var packet = Packet(MessageKind.Gossip, At(9), broadcasts: [new byte[1400 - 42 - 2 + 1]]);
        Assert.Equal(1401, packet.Length);
        AssertRefused(SwimError.DataTooBig, packet);
        var largest = Packet(MessageKind.Gossip, At(9), broadcasts: [new byte[1400 - 42 - 2]]);
        Assert.NotEqual(SwimError.DataTooBig, _driver.Instance.HandleData(largest, _driver.Runtime));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_packet_from_our_own_identity_or_address_is_refused(ulong generation)
    {
        var ourselves = At(1, generation);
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
        instance.ApplyMany([Alive(peer), Alive(endless)], disseminate: false, runtime);
        var packet = Wire.Of(Header(MessageKind.Gossip, peer, self), [Suspect(self)]);
        var error = instance.HandleData(Wire.Encode(NamedCodec.Instance, packet), runtime);

        Assert.Equal(SwimError.Encode, error);
        Assert.Equal(1, instance.Snapshot.Incarnation);
        Assert.True(runtime.TryTakePacket(out var sent));
        Assert.Equal(peer, sent.Destination);
        Assert.False(runtime.TryTakePacket(out _));
    }

    private static byte[] Packet(MessageKind kind, NodeIdentity from, params byte[][] broadcasts) =>
        Wire.Encode(Wire.Of(Header(kind, from, Self), [], broadcasts));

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
