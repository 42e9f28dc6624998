using FsCheck;
using FsCheck.Fluent;

namespace Swim.CSharp.Tests;

/// <summary>
/// What holds of whole packets (R9.1, R8.6), by FsCheck: each survives its bytes. Swim.Fuzz begins with bytes.
/// A failure prints the random seed that replays it.
/// </summary>
[Trait("Tier", "Long")]
public sealed class PacketProperties
{
    private static readonly Config Many = Config.QuickThrowOnFailure.WithMaxTest(2_000);

    private static readonly PacketCodec<NodeIdentity> Codec = new(NodeIdentityCodec.Instance);

    private static readonly Core.Rules<NodeIdentity> Rules = Tape.RulesOf(SwimConfig.Lan());

    /// <summary>The core packs by these sizes (R8.6).</summary>
    [Fact]
    public void A_packet_comes_back_as_it_was_and_needs_exactly_the_room_of_its_parts() =>
        Prop.ForAll(
                AnyPacket.Packets.ToArbitrary(),
                packet =>
                {
                    var bytes = BytesOf(packet);
                    Assert.Equal(SwimError.None, Codec.Decode(bytes, out var decoded));
                    Assert.True(Same(packet, Wire.Decode(NodeIdentityCodec.Instance, bytes)));
                    Assert.Equal(bytes.Length, Core.Packet.size(Rules, decoded));
                    Assert.True(Codec.TryEncode(decoded, new byte[bytes.Length], out var length));
                    Assert.Equal(bytes.Length, length);
                    Assert.False(Codec.TryEncode(decoded, new byte[bytes.Length - 1], out _));
                }
            )
            .Check(Many);

    private static byte[] BytesOf(WirePacket<NodeIdentity> packet) =>
        Wire.Encode(NodeIdentityCodec.Instance, packet);

    private static bool Same(WirePacket<NodeIdentity> left, WirePacket<NodeIdentity> right) =>
        left.Header == right.Header
        && left.Digest == right.Digest
        && Equals(left.Sync, right.Sync)
        && left.Items.SequenceEqual(right.Items)
        && left.Updates.SequenceEqual(right.Updates)
        && left.Broadcasts.Count == right.Broadcasts.Count
        && left.Broadcasts.Zip(right.Broadcasts).All(pair => pair.First.AsSpan().SequenceEqual(pair.Second));
}
