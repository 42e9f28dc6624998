using Swim.Core;

namespace Swim.Foca.Tests;

/// <summary>R19: foca's packets, byte for byte.</summary>
public sealed class PacketVectorTests
{
    // foca's own limit of the packets in the file.
    private const int MaxPacketSize = 1400;

    [Fact]
    public void Every_packet_of_foca_is_read_and_written_as_it_is()
    {
        var vectors = FocaVector.Read("packets.jsonl");
        Assert.Equal(365, vectors.Count);
        Offenders.AssertNone(
            vectors
                .Select(vector => (vector, Fault: FaultOf(vector)))
                .Where(pair => pair.Fault is not null)
                .Select(pair => $"{pair.vector}: {pair.Fault}")
        );
    }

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
    public void Every_answer_of_foca_is_read_and_written_as_it_is(string file)
    {
        var answers = FocaVector
            .Read(file)
            .Where(vector => vector.Foca is not null)
            .SelectMany(vector => vector.Foca!.Answers.Select(answer => (vector, answer)))
            .ToList();
        Assert.NotEmpty(answers);
        Offenders.AssertNone(
            from pair in answers
            let fault = FaultOf(pair.vector.Format, pair.answer)
            where fault is not null
            select $"{pair.vector}: {fault}"
        );
    }

    private static string? FaultOf(FocaFormat codec, FocaVector.AnswerText answer)
    {
        var format = FocaProtocol.Create(codec).CreateFormat();
        var bytes = Convert.FromHexString(answer.Hex);
        var error = format.Decode(bytes, PacketChannel.Datagram, out var packet);
        var header = packet.Header;

        return error != SwimError.None ? $"{error}"
            : header.Destination != answer.To.Value
            || header.Kind != answer.Message.Value
            || (byte)header.ProbeNumber != answer.Message.ProbeNumber
            || header.Named != answer.Message.Named
                ? $"{header} in place of {answer}"
            : WrittenFault(format, packet, answer.Hex);
    }

    private static string? FaultOf(FocaVector vector)
    {
        var format = FocaProtocol.Create(vector.Format).CreateFormat();
        var error = format.Decode(vector.Bytes, PacketChannel.Datagram, out var packet);

        if (error != SwimError.None)
        {
            return $"{error}";
        }

        var (header, expected) = (packet.Header, vector.Description!);

        if (
            header.Source != expected.Src.Value
            || header.SourceIncarnation != expected.SrcIncarnation
            || header.Destination != expected.Dst.Value
            || header.Kind != expected.Message.Value
            || header.Named != expected.Message.Named
            || (byte)header.ProbeNumber != expected.Message.ProbeNumber
        )
        {
            return $"{header} in place of {expected}";
        }

        if (!packet.Updates.SequenceEqual(vector.Updates.Select(update => update.Value)))
        {
            return $"other updates: {string.Join(", ", packet.Updates)}";
        }

        if (
            !packet
                .Broadcasts.Select(item => Convert.ToHexStringLower(item.Span))
                .SequenceEqual(vector.Broadcasts)
        )
        {
            return "other broadcasts";
        }

        return WrittenFault(format, packet, vector.Hex);
    }

    private static string? WrittenFault(
        IPacketFormat<FocaIdentity> format,
        in Packet<FocaIdentity> packet,
        string hex
    )
    {
        var written = new byte[Math.Max(MaxPacketSize, hex.Length)];
        var isWritten = format.TryEncode(packet, written, out var length);
        var text = Convert.ToHexStringLower(written.AsSpan(0, length));
        return isWritten && text == hex ? null : $"written as {text} and not {hex}";
    }
}
