using System.Net;
using Swim.Core;
using Swim.CSharp.Tests.Support;

namespace Swim.CSharp.Tests;

/// <summary>The ready codec for an identity of one's own, and the check for a whole codec.</summary>
public sealed class OwnCodecTests
{
    private static readonly NamedIdentity[] Named =
    [
        new("", 1),
        new("bob", 2),
        new(new('é', 100), int.MaxValue),
    ];

    private static readonly SwimIdentityCodec<NamedIdentity> Ready = new(
        (writer, identity) =>
        {
            writer.Write(identity.Name);
            writer.Write(identity.Life);
            writer.Write(identity.Renews);
        },
        reader => new(reader.ReadString(), reader.ReadInt32(), reader.ReadBoolean())
    );

    public static TheoryData<string, string> Mistakes =>
        new()
        {
            { "byte probe", "The codec loses PacketHeader.ProbeNumber: it reads 256 back as 0." },
            { "no health", "The codec loses PacketHeader.Health: it reads 1 back as 0." },
            { "byte incarnation", "The codec loses PacketHeader.SourceIncarnation: it reads 256 back as 0." },
            { "wrong named", "The codec loses PacketHeader.Named" },
            { "no accuser", "The codec loses MemberRecord.Accuser" },
            { "foca's kinds", "The codec throws NotSupportedException for the PacketHeader 'Nack" },
            { "size too large", "The codec does not write exactly the" },
            { "size too small", "The codec does not write exactly the" },
            { "no size", "The codec gives the size 0" },
            { "reads all", "bytes as read for the MemberRecord" },
            { "refuses Down", "The codec refuses the MemberRecord" },
            { "pads", "without its last byte" },
        };

    [Fact]
    public void The_codecs_of_the_library_pass_the_check()
    {
        NodeIdentity[] nodes =
        [
            new(IPEndPoint.Parse("10.0.0.1:1"), 1),
            new(IPEndPoint.Parse("[fd00::2]:65535"), ulong.MaxValue),
        ];

        Assert.Empty(SwimCodecCheck.FindFaults(NodeIdentityCodec.Instance, nodes));
        Assert.Empty(SwimCodecCheck.FindFaults(Ready, Named));
    }

    [Theory, MemberData(nameof(Mistakes))]
    public void The_check_names_the_one_mistake_of_a_codec(string mistake, string expected) =>
        Assert.Contains(
            expected,
            Assert.Single(SwimCodecCheck.FindFaults(new MistakenCodec(mistake), Named[..2]))
        );

    [Fact]
    public void The_check_names_the_identity_if_its_reader_loses_a_part()
    {
        var codec = new SwimIdentityCodec<NamedIdentity>(
            (writer, one) => writer.Write(one.Name),
            reader => new(reader.ReadString(), 1)
        );

        Assert.Contains(SwimCodecCheck.FindFaults(codec, Named), fault =>
            fault.Contains("loses MemberRecord.Identity")
        );
    }

    [Fact]
    public void The_check_needs_two_identities() =>
        Assert.Throws<ArgumentException>("identities", () =>
            SwimCodecCheck.FindFaults(Ready, Named[0], Named[0])
        );

    [Fact]
    public void A_function_that_closes_its_writer_harms_no_other_codec()
    {
        var closing = new SwimIdentityCodec<NamedIdentity>((writer, _) => writer.Dispose(), _ => Named[0]);

        Assert.Contains("throws ObjectDisposedException", SwimCodecCheck.FindFaults(closing, Named)[0]);
        Assert.Empty(SwimCodecCheck.FindFaults(Ready, Named));
    }

    [Fact]
    public void The_ready_codec_has_fixed_bytes()
    {
        var record = MemberRecord.accused(Named[1], 258, Named[0]);
        var bytes = new byte[Ready.GetMemberSize(record)];

        Ready.EncodeMember(record, bytes);

        Assert.Equal(
            "0009" + "03626F62" + "02000000" + "01" + "0102" + "03" + "0006" + "00" + "01000000" + "01",
            Convert.ToHexString(bytes)
        );
    }

    [Theory]
    [InlineData("0006" + "00" + "01000000" + "01" + "000000", true)]
    [InlineData("0006" + "00" + "01000000" + "02" + "000000", false)]
    [InlineData("0007" + "00" + "01000000" + "01" + "00" + "000000", false)]
    [InlineData("0007" + "01FF" + "01000000" + "01" + "000000", false)]
    [InlineData("FFFF" + "00" + "01000000" + "01" + "000000", false)]
    [InlineData("00", false)]
    public void The_ready_codec_reads_only_what_it_would_write(string hex, bool isValid) =>
        Assert.Equal(isValid, Ready.TryDecodeMember(Convert.FromHexString(hex), out _, out _));

    [Fact]
    public void The_ready_codec_refuses_an_identity_that_is_too_long_for_a_header()
    {
        var record = MemberRecord.alive(new NamedIdentity(new('x', 20_000), 1), 0);

        Assert.Contains(
            "at most 16000",
            Assert.Throws<ArgumentException>(() => Ready.GetMemberSize(record)).Message
        );
    }

    [Fact]
    public void Ready_rules_of_the_core_have_the_sizes_of_the_default_codec()
    {
        var sizes = Rules.numbered(SwimConfig.Lan()).Sizes;
        var format = new PacketCodec<NodeIdentity>(NodeIdentityCodec.Instance);
        var (pair, node) = (Tuple.Create(1, 1), new NodeIdentity(IPEndPoint.Parse("10.0.0.1:1"), 1));

        Assert.All(Enum.GetValues<MessageKind>(), kind =>
            Assert.Equal(
                format.HeaderSize(new(node, 0, node, kind, node, 0, 0)),
                sizes.HeaderSize(new(pair, 0, pair, kind, pair, 0, 0))
            )
        );
        Assert.Equal(
            format.MemberSize(MemberRecord.alive(node, 0)),
            sizes.MemberSize(MemberRecord.alive(pair, 0))
        );
        Assert.Equal(
            format.MemberSize(MemberRecord.accused(node, 0, node)),
            sizes.MemberSize(MemberRecord.accused(pair, 0, pair))
        );
    }

    /// <summary>The ready codec with one mistake.</summary>
    private sealed class MistakenCodec(string mistake) : ICodec<NamedIdentity>
    {
        public int GetHeaderSize(in PacketHeader<NamedIdentity> header) => Ready.GetHeaderSize(Kept(header));

        public void EncodeHeader(in PacketHeader<NamedIdentity> header, Span<byte> destination) =>
            Ready.EncodeHeader(Kept(header), destination);

        public bool TryDecodeHeader(
            ReadOnlySpan<byte> source,
            out PacketHeader<NamedIdentity> header,
            out int bytesRead
        ) => Ready.TryDecodeHeader(source, out header, out bytesRead);

        public int GetMemberSize(in MemberRecord<NamedIdentity> member) =>
            mistake switch
            {
                "size too large" => Ready.GetMemberSize(member) + 1,
                "size too small" => Ready.GetMemberSize(member) - 1,
                "no size" => 0,
                _ => Ready.GetMemberSize(Kept(member)),
            };

        public void EncodeMember(in MemberRecord<NamedIdentity> member, Span<byte> destination) =>
            Ready.EncodeMember(Kept(member), destination);

        public bool TryDecodeMember(
            ReadOnlySpan<byte> source,
            out MemberRecord<NamedIdentity> member,
            out int bytesRead
        )
        {
            var isValid = Ready.TryDecodeMember(
                mistake == "pads" ? [.. source, 0] : source,
                out member,
                out bytesRead
            );
            bytesRead = mistake == "reads all" ? source.Length : bytesRead;
            return isValid && !(mistake == "refuses Down" && member.Status == MemberStatus.Down);
        }

        private PacketHeader<NamedIdentity> Kept(PacketHeader<NamedIdentity> header) =>
            new(
                header.Source,
                mistake == "byte incarnation" ? (byte)header.SourceIncarnation : header.SourceIncarnation,
                header.Destination,
                mistake == "foca's kinds" && header.Kind > MessageKind.TurnUndead
                    ? throw new NotSupportedException()
                    : header.Kind,
                mistake == "wrong named" ? header.Source : header.Named,
                mistake == "byte probe" ? (byte)header.ProbeNumber : header.ProbeNumber,
                mistake == "no health" ? (byte)0 : header.Health
            );

        private MemberRecord<NamedIdentity> Kept(MemberRecord<NamedIdentity> member) =>
            mistake == "no accuser"
                ? MemberRecord.create(member.Identity, member.Incarnation, member.Status)
                : member;
    }
}
