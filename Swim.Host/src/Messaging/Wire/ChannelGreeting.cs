using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Swim.Host;

/// <summary>The first frame in each direction of a channel's connection (R20.2). It is not encrypted, and the connection's keys are derived from it.</summary>
/// <param name="Tag">The tag of the cluster.</param>
/// <param name="Key">The id of the key of the connection; null if the connection is plain.</param>
/// <param name="Nonce">Random for an encrypted connection, so that no recorded connection can be replayed.</param>
/// <param name="To">The member that the sender expects at the other end.</param>
internal readonly record struct ChannelGreeting(
    uint Tag,
    uint? Key,
    UInt128 Nonce,
    NodeIdentity From,
    NodeIdentity To
)
{
    private const byte Version = 1;
    private const int VersionOffset = Envelope.TagSize + 1;
    private const int FlagOffset = VersionOffset + 1;
    private const int KeyOffset = FlagOffset + 1;
    private const int NonceOffset = KeyOffset + sizeof(uint);
    private const int NonceSize = 16;
    private const int FromOffset = NonceOffset + NonceSize;

    /// <summary>
    /// Creates a greeting. An unencrypted connection gets no nonce, so that a member without keys does not load the system's cryptography library.
    /// </summary>
    public static ChannelGreeting Create(uint tag, SwimKey? key, NodeIdentity from, NodeIdentity to)
    {
        var nonce = key is null
            ? UInt128.Zero
            : BinaryPrimitives.ReadUInt128BigEndian(RandomNumberGenerator.GetBytes(NonceSize));
        return new(tag, key?.Number, nonce, from, to);
    }

    /// <summary>Whether the first frame of a TCP connection asks for a channel.</summary>
    public static bool Begins(ReadOnlySpan<byte> frame) =>
        frame.Length > Envelope.TagSize && frame[Envelope.TagSize] == Envelope.ChannelKind;

    public byte[] ToBytes()
    {
        var toOffset = FromOffset + NodeIdentityCodec.GetIdentitySize(From);
        var bytes = new byte[toOffset + NodeIdentityCodec.GetIdentitySize(To)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, Tag);
        bytes[Envelope.TagSize] = Envelope.ChannelKind;
        bytes[VersionOffset] = Version;
        bytes[FlagOffset] = Key is null ? (byte)0 : (byte)1;
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(KeyOffset), Key ?? 0);
        BinaryPrimitives.WriteUInt128BigEndian(bytes.AsSpan(NonceOffset), Nonce);
        NodeIdentityCodec.EncodeIdentity(From, bytes.AsSpan(FromOffset));
        NodeIdentityCodec.EncodeIdentity(To, bytes.AsSpan(toOffset));
        return bytes;
    }

    /// <summary>Reads what <see cref="ToBytes"/> wrote. Returns null for any other bytes.</summary>
    public static ChannelGreeting? Read(ReadOnlySpan<byte> frame)
    {
        var at = FromOffset;

        if (
            frame.Length < FromOffset
            || !NodeIdentityCodec.TryDecodeIdentity(frame, ref at, out var from)
            || !NodeIdentityCodec.TryDecodeIdentity(frame, ref at, out var to)
        )
        {
            return null;
        }

        uint? key = frame[FlagOffset] == 0 ? null : BinaryPrimitives.ReadUInt32BigEndian(frame[KeyOffset..]);
        var nonce = BinaryPrimitives.ReadUInt128BigEndian(frame[NonceOffset..]);
        var greeting = new ChannelGreeting(Envelope.Tag(frame), key, nonce, from, to);

        // Only the canonical encoding is accepted, so that the keys depend on every byte that was sent.
        return frame.SequenceEqual(greeting.ToBytes()) ? greeting : null;
    }
}
