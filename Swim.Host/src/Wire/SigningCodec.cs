namespace Swim.Host;

/// <summary>What the codec needs of a member that signs (R18.5).</summary>
internal interface ISignatures
{
    /// <summary>ECDSA with P-256 and SHA-256: the two numbers of a signature, or of a public key.</summary>
    const int SignatureSize = 64;

    void Write(NodeIdentity member, ushort incarnation, Span<byte> destination);

    ushort Believed(NodeIdentity member, ushort incarnation, ReadOnlySpan<byte> signature, bool isSender);
}

/// <summary>
/// The codec of a node, which can read signatures (R18.5): a header or a record whose incarnation is above 0 may follow on a
/// mark and the signature of its member. A node that does not sign reads past them.
/// </summary>
internal sealed class SigningCodec(ISignatures? signatures) : ICodec<NodeIdentity>
{
    /// <summary>In the place of a message kind, and of the family of an address, of which there is none that high.</summary>
    private const byte SignedMark = 31;

    private const int Overhead = 1 + ISignatures.SignatureSize;

    private static readonly NodeIdentityCodec Codec = NodeIdentityCodec.Instance;

    /// <summary>The codec of a node that does not sign.</summary>
    public static SigningCodec Unsigned { get; } = new(null);

    /// <summary>The header of a packet, signed or not; null if it has none.</summary>
    public static PacketHeader<NodeIdentity>? HeaderOf(ReadOnlySpan<byte> packet) =>
        packet.Length > PacketFrame.Size
        && Unsigned.TryDecodeHeader(packet[PacketFrame.Size..], out var header, out _)
            ? header
            : null;

    /// <summary>The header of an Announce; null for any other packet, of which it decodes only the signed ones.</summary>
    public static PacketHeader<NodeIdentity>? AnnounceIn(ReadOnlySpan<byte> packet) =>
        packet.Length > PacketFrame.Size
        && packet[PacketFrame.Size] is (byte)MessageKind.Announce or SignedMark
        && HeaderOf(packet) is { Kind: MessageKind.Announce } header
            ? header
            : null;

    public int GetHeaderSize(in PacketHeader<NodeIdentity> header) =>
        Codec.GetHeaderSize(header) + (IsSigned(header.SourceIncarnation) ? Overhead : 0);

    public void EncodeHeader(in PacketHeader<NodeIdentity> header, Span<byte> destination) =>
        Codec.EncodeHeader(header, Sign(header.Source, header.SourceIncarnation, destination));

    public bool TryDecodeHeader(
        ReadOnlySpan<byte> source,
        out PacketHeader<NodeIdentity> header,
        out int bytesRead
    )
    {
        var signature = TakeSignature(ref source);
        var isRead = Codec.TryDecodeHeader(source, out header, out bytesRead);
        var said = header.SourceIncarnation;

        // With another incarnation the sender would be told that it is Down, and answer the same again, without end.
        return isRead
            && IsInPlace(signature, said, ref bytesRead)
            && (
                !IsSigned(said)
                || signatures!.Believed(header.Source, said, signature, isSender: true) == said
            );
    }

    public int GetMemberSize(in MemberRecord<NodeIdentity> member) =>
        Codec.GetMemberSize(member) + (IsSigned(member.Incarnation) ? Overhead : 0);

    public void EncodeMember(in MemberRecord<NodeIdentity> member, Span<byte> destination) =>
        Codec.EncodeMember(member, Sign(member.Identity, member.Incarnation, destination));

    public bool TryDecodeMember(
        ReadOnlySpan<byte> source,
        out MemberRecord<NodeIdentity> member,
        out int bytesRead
    )
    {
        var signature = TakeSignature(ref source);

        if (
            !Codec.TryDecodeMember(source, out member, out bytesRead)
            || !IsInPlace(signature, member.Incarnation, ref bytesRead)
        )
        {
            return false;
        }

        if (IsSigned(member.Incarnation))
        {
            var proved = signatures!.Believed(
                member.Identity,
                member.Incarnation,
                signature,
                isSender: false
            );
            member = new MemberRecord<NodeIdentity>(member.Identity, proved, member.Status, member.Accuser);
        }

        return true;
    }

    // By the incarnation alone, as a packet has room for a record long before the record is written.
    private bool IsSigned(ushort incarnation) => signatures is not null && incarnation > 0;

    /// <summary>Writes the signature where there has to be one. Returns the rest.</summary>
    private Span<byte> Sign(NodeIdentity member, ushort incarnation, Span<byte> destination)
    {
        if (!IsSigned(incarnation))
        {
            return destination;
        }

        destination[0] = SignedMark;
        signatures!.Write(member, incarnation, destination[1..Overhead]);
        return destination[Overhead..];
    }

    private static ReadOnlySpan<byte> TakeSignature(ref ReadOnlySpan<byte> source)
    {
        if (source.Length <= Overhead || source[0] != SignedMark)
        {
            return default;
        }

        var signature = source[1..Overhead];
        source = source[Overhead..];
        return signature;
    }

    /// <summary>Whether there is no signature where there cannot be one; counts its bytes.</summary>
    private static bool IsInPlace(ReadOnlySpan<byte> signature, ushort incarnation, ref int bytesRead)
    {
        bytesRead += signature.IsEmpty ? 0 : Overhead;
        return signature.IsEmpty || incarnation > 0;
    }
}
