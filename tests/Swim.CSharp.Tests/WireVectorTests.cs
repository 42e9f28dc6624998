using System.Text;

namespace Swim.CSharp.Tests;

/// <summary>The golden packets of <c>spec/vectors/packets.json</c>, both ways.</summary>
public sealed class WireVectorTests
{
    public static TheoryData<string> Names => [.. PacketVector.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_fields_and_the_bytes_give_each_other_in_exactly_the_room_that_the_core_computes(
        string name
    )
    {
        var (vector, codec) = (
            PacketVector.All[name],
            new PacketCodec<NodeIdentity>(NodeIdentityCodec.Instance)
        );
        var (packet, bytes) = (vector.ToPacket(), Convert.FromHexString(vector.Hex));
        var written = new byte[bytes.Length];
        Assert.False(codec.TryEncode(packet, written.AsSpan(1), out _));
        Assert.True(codec.TryEncode(packet, written, out var length));
        Assert.Equal(vector.Hex, Convert.ToHexStringLower(written[..length]));
        Assert.Equal(length, Packet.size(Tape.RulesOf(SwimConfig.Lan()), packet));
        Same.Packets(packet, Wire.Decode(NodeIdentityCodec.Instance, bytes));
    }

    [Fact]
    public void There_is_a_vector_for_every_kind_family_status_and_limit()
    {
        var packets = PacketVector.All.Values.Select(vector => vector.ToPacket()).ToList();
        var records = packets.SelectMany(packet => packet.Updates).ToList();

        var identities = packets
            .SelectMany(packet => new[] { packet.Header.Source, packet.Header.Destination })
            .ToList();

        foreach (var kind in Enum.GetValues<MessageKind>())
        {
            Assert.Contains(packets, packet => packet.Header.Kind == kind && packet.Header.Source.IsIPv4);
            Assert.Contains(packets, packet => packet.Header.Kind == kind && !packet.Header.Source.IsIPv4);
        }

        Assert.Equal(3, records.Select(record => record.Status).Distinct().Count());
        Assert.Contains(records, record => record.Accuser is { Identity.IsIPv4: true });
        Assert.Contains(records, record => record.Accuser is { Identity.IsIPv4: false });
        Assert.Contains(packets, packet => packet.Header.Kind == MessageKind.Ack && packet.Header.Health > 0);
        Assert.Contains(packets, packet => packet.Header.Health == 7);
        Assert.Contains(packets, packet => packet.Header.SourceIncarnation == ushort.MaxValue);
        Assert.Contains(packets, packet => packet.Header.ProbeNumber == uint.MaxValue);
        Assert.Contains(records, record => record.Incarnation == ushort.MaxValue);
        Assert.Contains(identities, identity => identity.Generation == ulong.MaxValue);
        Assert.Contains(identities, identity => identity.Port == 1);
        Assert.Contains(identities, identity => identity.Port == ushort.MaxValue);
    }

    [Theory]
    [InlineData(MessageKind.SyncDigest)]
    [InlineData(MessageKind.SyncRecords)]
    [InlineData(MessageKind.SyncReply)]
    public void There_is_a_vector_for_every_shape_of_a_sync(MessageKind kind)
    {
        var vectors = PacketVector.All.Values.Where(vector => vector.Kind == kind).ToList();

        foreach (var ranges in new[] { 1, 8, 256 })
        {
            Assert.Contains(vectors, vector => vector.Ranges == ranges);
        }

        Assert.Contains(vectors, vector => vector.Updates.Length == 0);
        Assert.Equal(kind != MessageKind.SyncDigest, vectors.Exists(vector => vector.Updates.Length > 0));
    }

    [Fact]
    public void There_is_a_vector_for_every_shape_of_an_item()
    {
        var items = PacketVector.All.Values.SelectMany(vector => vector.ToPacket().Items).ToList();

        foreach (var kind in Enum.GetValues<SharedItemKind>())
        {
            Assert.Contains(items, item => item.Kind == kind && !item.IsNotice);
        }

        Assert.Contains(items, item => item.IsNotice);
        Assert.Contains(items, item => item.Length == 0);
        Assert.Contains(items, item => item.IsNotice && item.Length == 65_536);
        Assert.Contains(items, item => item.Version == ulong.MaxValue);
        Assert.Contains(items, item => item.Key.Length == 80 && Encoding.UTF8.GetByteCount(item.Key) == 240);
        Assert.Contains(items, item => !item.Owner.IsIPv4);
    }

    /// <summary>The prose shows the same bytes as the vectors.</summary>
    [Fact]
    public void The_worked_examples_of_the_prose_are_vectors()
    {
        var examples = ExamplesIn(RepositoryFiles.Read("spec", "wire-format.md"));
        Assert.All(examples, example => Assert.Equal(PacketVector.All[example.Key].Hex, example.Value));
        Assert.NotEmpty(examples);
    }

    // An example is a block whose first line is its name; what follows a semicolon is a comment.
    private static Dictionary<string, string> ExamplesIn(string prose) =>
        prose
            .Split("```text\n; ")
            .Skip(1)
            .Select(rest => rest.Split("```")[0].Split('\n'))
            .ToDictionary(
                lines => lines[0],
                lines => string.Concat(lines.Skip(1).Select(line => line.Split(';')[0].Replace(" ", "")))
            );
}
