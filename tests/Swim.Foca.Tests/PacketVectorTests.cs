namespace Swim.Foca.Tests;

/// <summary>R19: foca's packets, byte for byte.</summary>
public sealed class PacketVectorTests
{
    // foca's own limit of the packets in the file.
    private const int MaxPacketSize = 1400;

    [Fact]
    public void Every_packet_of_foca_is_read_and_written_as_it_is() =>
        Assert.Equal(365, FocaVector.Check("packets.jsonl", _ => true, AssertPacket));

    /// <summary>With the identities of nodes too, which are stricter.</summary>
    [Fact]
    [Trait("Tier", "Long")]
    public void Each_packet_may_end_anywhere_and_have_any_bit_flipped()
    {
        foreach (var ofCodec in FocaVector.Read("packets.jsonl").GroupBy(vector => vector.Format))
        {
            var damage = new Damage<FocaIdentity>(FocaProtocol.Create(ofCodec.Key));
            var damageOfNodes = new Damage<NodeIdentity>(FocaProtocol.ForNodes(ofCodec.Key));

            foreach (var vector in ofCodec)
            {
                var bytes = vector.Bytes;

                for (var at = 0; at < bytes.Length; at++)
                {
                    Check(bytes.AsSpan(0, at));

                    for (var bit = 1; bit <= byte.MaxValue; bit <<= 1)
                    {
                        bytes[at] ^= (byte)bit;
                        Check(bytes);
                        bytes[at] ^= (byte)bit;
                    }
                }
            }

            void Check(ReadOnlySpan<byte> damaged)
            {
                if (!damage.IsHarmless(damaged) || !damageOfNodes.IsHarmless(damaged))
                {
                    Assert.Fail($"{ofCodec.Key} {Convert.ToHexStringLower(damaged)}");
                }
            }
        }
    }

    [Theory]
    [InlineData("packets.jsonl")]
    [InlineData("edges.jsonl")]
    public void Every_answer_of_foca_is_read_and_written_as_it_is(string file) =>
        FocaVector.Check(
            file,
            vector => vector.Foca?.Answers.Count > 0,
            vector =>
                Assert.All(vector.Foca!.Answers, answer =>
                    Read(vector.Format, answer.Hex, answer.To, answer.Message)
                )
        );

    private static void AssertPacket(FocaVector vector)
    {
        var expected = vector.Description!;
        var packet = Read(vector.Format, vector.Hex, expected.Dst, expected.Message);
        Assert.Equal(
            (expected.Src.Value, expected.SrcIncarnation),
            (packet.Header.Source, packet.Header.SourceIncarnation)
        );
        Assert.Equal(vector.Updates.Select(update => update.Value), packet.Updates.ToList());
        Assert.Equal(
            vector.Broadcasts,
            packet.Broadcasts.Select(item => Convert.ToHexStringLower(item.Span))
        );
    }

    /// <summary>The packet of these bytes, which must have this message and be written as they are.</summary>
    private static Packet<FocaIdentity> Read(
        FocaFormat codec,
        string hex,
        FocaVector.IdentityText to,
        FocaVector.MessageText message
    )
    {
        var (format, written) = (
            FocaProtocol.Create(codec).CreateFormat(),
            new byte[Math.Max(MaxPacketSize, hex.Length)]
        );
        Assert.Equal(
            SwimError.None,
            format.Decode(Convert.FromHexString(hex), PacketChannel.Datagram, out var packet)
        );
        var header = packet.Header;
        Assert.Equal(
            (to.Value, message.Value, message.ProbeNumber, message.Named),
            (header.Destination, header.Kind, (byte)header.ProbeNumber, header.Named)
        );
        Assert.True(format.TryEncode(packet, written, out var length));
        Assert.Equal(hex, Convert.ToHexStringLower(written[..length]));
        return packet;
    }
}
