namespace Swim.Foca.Tests.Mixed;

/// <summary>R19.3: the member that stands for foca in the simulations does what foca did.</summary>
public sealed class SeedMemberTests
{
    [Theory]
    [InlineData("packets.jsonl")]
    [InlineData("edges.jsonl")]
    public void A_packet_has_the_effect_that_it_had_on_foca(string file) =>
        // It reads a packet as a whole, and so nothing of one with a broken end.
        FocaVector.Check(file, vector => vector.Foca is { Result: not "MalformedPacket" }, AssertEffect);

    private static void AssertEffect(FocaVector vector)
    {
        var identity = (vector.Receiver ?? vector.Description!.Dst).Value;
        var format = FocaProtocol.Create(vector.Format).CreateFormat();
        var answers = new List<PacketHeader<FocaIdentity>>();
        var network = new VirtualNetwork
        {
            Loses = (_, _) => true,
            Sees = (_, data) =>
            {
                Assert.Equal(SwimError.None, format.Decode(data, PacketChannel.Datagram, out var packet));
                answers.Add(packet.Header);
            },
        };
        var member = new SeedMember(network, identity, SwimConfig.FocaLan(10), vector.Format);
        member.Receive(vector.Bytes);
        Assert.Equal((vector.Foca!.Known ?? member.Known).ToHashSet(), member.Known.ToHashSet());
        vector.AssertAnswers(answers);
    }
}
