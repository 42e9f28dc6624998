using System.Buffers.Binary;

namespace Swim;

/// <summary>
/// The default codec, which encodes packet headers and member records for <see cref="NodeIdentity"/>.
/// </summary>
/// <remarks>It uses fixed layouts in network byte order, with one encoding for each value.</remarks>
public sealed class NodeIdentityCodec : ICodec<NodeIdentity>
{
    private const byte FamilyIPv4 = 4;
    private const byte FamilyIPv6 = 6;

    // Family, port and generation.
    private const int IdentityOverhead = 1 + 2 + 8;
    private const int IPv4Size = 4;
    private const int IPv6Size = 16;

    /// <summary>The shared instance of the codec, which is stateless.</summary>
    public static NodeIdentityCodec Instance { get; } = new();

    private static RecordLayout<NodeIdentity, IdentityBytes> Layout => default;

    /// <inheritdoc cref="ICodec{TIdentity}.GetHeaderSize"/>
    public int GetHeaderSize(in PacketHeader<NodeIdentity> header) => Layout.GetHeaderSize(header);

    /// <inheritdoc cref="ICodec{TIdentity}.EncodeHeader"/>
    public void EncodeHeader(in PacketHeader<NodeIdentity> header, Span<byte> destination) =>
        Layout.EncodeHeader(header, destination);

    /// <inheritdoc />
    public bool TryDecodeHeader(
        ReadOnlySpan<byte> source,
        out PacketHeader<NodeIdentity> header,
        out int bytesRead
    ) => Layout.TryDecodeHeader(source, out header, out bytesRead);

    /// <inheritdoc cref="ICodec{TIdentity}.GetMemberSize"/>
    public int GetMemberSize(in MemberRecord<NodeIdentity> member) => Layout.GetMemberSize(member);

    /// <inheritdoc cref="ICodec{TIdentity}.EncodeMember"/>
    public void EncodeMember(in MemberRecord<NodeIdentity> member, Span<byte> destination) =>
        Layout.EncodeMember(member, destination);

    /// <inheritdoc />
    public bool TryDecodeMember(
        ReadOnlySpan<byte> source,
        out MemberRecord<NodeIdentity> member,
        out int bytesRead
    ) => Layout.TryDecodeMember(source, out member, out bytesRead);

    internal static int GetIdentitySize(NodeIdentity identity) =>
        IdentityOverhead + (identity.IsIPv4 ? IPv4Size : IPv6Size);

    internal static int EncodeIdentity(NodeIdentity identity, Span<byte> destination)
    {
        var at = 1;

        if (identity.IsIPv4)
        {
            destination[0] = FamilyIPv4;
            BinaryPrimitives.WriteUInt32BigEndian(destination[at..], (uint)identity.AddressBits);
            at += IPv4Size;
        }
        else
        {
            destination[0] = FamilyIPv6;
            BinaryPrimitives.WriteUInt128BigEndian(destination[at..], identity.AddressBits);
            at += IPv6Size;
        }

        BinaryPrimitives.WriteUInt16BigEndian(destination[at..], (ushort)identity.Port);
        BinaryPrimitives.WriteUInt64BigEndian(destination[(at + 2)..], identity.Generation);
        return at + 2 + 8;
    }

    internal static bool TryDecodeIdentity(ReadOnlySpan<byte> source, ref int at, out NodeIdentity identity)
    {
        identity = default;

        if (at >= source.Length)
        {
            return false;
        }

        var family = source[at];
        var addressSize = family == FamilyIPv4 ? IPv4Size : IPv6Size;

        if (family is not (FamilyIPv4 or FamilyIPv6) || source.Length - at < IdentityOverhead + addressSize)
        {
            return false;
        }

        var rest = source[(at + 1)..];

        var address =
            family == FamilyIPv4
                ? NodeIdentity.MapIPv4(BinaryPrimitives.ReadUInt32BigEndian(rest))
                : BinaryPrimitives.ReadUInt128BigEndian(rest);

        var port = BinaryPrimitives.ReadUInt16BigEndian(rest[addressSize..]);
        var generation = BinaryPrimitives.ReadUInt64BigEndian(rest[(addressSize + 2)..]);
        at += IdentityOverhead + addressSize;

        // The canonical form of an IPv4-mapped address is the IPv4 one.
        return NodeIdentity.TryCreate(address, port, generation, out identity)
            && identity.IsIPv4 == (family == FamilyIPv4);
    }

    private readonly struct IdentityBytes : IIdentityBytes<NodeIdentity>
    {
        public int SizeOf(NodeIdentity identity) => GetIdentitySize(identity);

        public int Write(NodeIdentity identity, Span<byte> destination) =>
            EncodeIdentity(identity, destination);

        public bool TryRead(ReadOnlySpan<byte> source, ref int at, out NodeIdentity identity) =>
            TryDecodeIdentity(source, ref at, out identity);
    }
}
