namespace Swim;

/// <summary>Encodes and decodes packet headers and member records.</summary>
/// <remarks>
/// Sizes are exact: encoding writes as many bytes as the size method returns, from 1 to 65,000. Decoding
/// accepts exactly what encoding writes, reads no further than it reports, and returns false for anything
/// else. If decoding throws, the packet is rejected as <see cref="SwimError.Decode"/>. The packet's framing
/// (magic number, version, checksum, counts and lengths) is the same for every codec. Corresponds to foca's
/// <c>Codec</c>.
/// <para>
/// <see cref="SwimIdentityCodec{TIdentity}"/> is a ready codec for an identity of your own. If you write a whole
/// codec, it must keep every field of <see cref="PacketHeader{TIdentity}"/> and
/// <see cref="MemberRecord{TIdentity}"/> with its full range, which <see cref="SwimCodecCheck"/> tests.
/// </para>
/// </remarks>
/// <typeparam name="TIdentity">The type of the members' identities.</typeparam>
public interface ICodec<TIdentity>
{
    /// <summary>Returns the encoded size of a packet header, in bytes.</summary>
    int GetHeaderSize(in PacketHeader<TIdentity> header);

    /// <summary>Writes a header to the start of <paramref name="destination"/>, which has room for it.</summary>
    void EncodeHeader(in PacketHeader<TIdentity> header, Span<byte> destination);

    /// <summary>
    /// Decodes a packet header from the start of <paramref name="source"/>, and returns false if there is no
    /// valid one.
    /// </summary>
    bool TryDecodeHeader(ReadOnlySpan<byte> source, out PacketHeader<TIdentity> header, out int bytesRead);

    /// <summary>Returns the encoded size of a member record, in bytes.</summary>
    int GetMemberSize(in MemberRecord<TIdentity> member);

    /// <summary>
    /// Writes a member record to the start of <paramref name="destination"/>, which has room for it.
    /// </summary>
    void EncodeMember(in MemberRecord<TIdentity> member, Span<byte> destination);

    /// <summary>
    /// Decodes a member record from the start of <paramref name="source"/>, and returns false if there is no
    /// valid one.
    /// </summary>
    bool TryDecodeMember(ReadOnlySpan<byte> source, out MemberRecord<TIdentity> member, out int bytesRead);
}
