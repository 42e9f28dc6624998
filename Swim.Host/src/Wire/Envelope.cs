using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Swim.Host;

/// <summary>
/// The bytes around each packet on the wire, in datagrams and in frames of streams. <c>spec/wire-format.md</c> describes
/// them byte by byte.
/// </summary>
internal static class Envelope
{
    /// <summary>The bytes before a plain packet: the tag of the cluster.</summary>
    public const int TagSize = sizeof(uint);

    /// <summary>Behind the tag of an encrypted packet. A plain one begins with another byte, that of its frame.</summary>
    public const byte PacketKind = 1;

    /// <summary>Behind the tag of a <see cref="Hello"/>.</summary>
    public const byte HelloKind = 2;

    /// <summary>Behind the tag of a <see cref="PacketNotice"/>, which is plain.</summary>
    public const byte NoticeKind = 3;

    /// <summary>Behind the tag of a <see cref="KeyState"/>, for a member that joins.</summary>
    public const byte KeysKind = 4;

    /// <summary>Behind the tag of a <see cref="ChannelGreeting"/>, which is the first frame of a channel's connection.</summary>
    public const byte ChannelKind = 5;

    /// <summary>The session of the sender, and the number of the packet in it.</summary>
    public const int NonceSize = sizeof(ulong) + sizeof(uint);

    /// <summary>The bytes that prove that a member with the key wrote the packet.</summary>
    public const int ProofSize = 16;

    private const int KeyOffset = TagSize + 1;

    /// <summary>What is authenticated and not encrypted: tag, kind and key.</summary>
    public const int NonceOffset = KeyOffset + sizeof(uint);

    /// <summary>Where the encrypted content begins.</summary>
    public const int ContentOffset = NonceOffset + NonceSize;

    /// <summary>The bytes around an encrypted content.</summary>
    public const int Overhead = ContentOffset + ProofSize;

    /// <summary>The most bytes that an envelope adds to a packet. An encrypted packet is without its frame.</summary>
    public const int MaxAdded = Overhead - PacketFrame.Size;

    /// <summary>The tag of a cluster: the first bytes of the SHA-256 of its name.</summary>
    public static uint TagOf(string clusterName)
    {
        // The default name. With it, a member without keys never loads the cryptography of the system: several megabytes.
        if (clusterName == "swim")
        {
            return 0xD493_F886;
        }

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(clusterName), hash);
        return BinaryPrimitives.ReadUInt32BigEndian(hash);
    }

    public static uint Tag(ReadOnlySpan<byte> envelope) => BinaryPrimitives.ReadUInt32BigEndian(envelope);

    public static uint Key(ReadOnlySpan<byte> envelope) =>
        BinaryPrimitives.ReadUInt32BigEndian(envelope[KeyOffset..]);

    public static PacketNumber Number(ReadOnlySpan<byte> envelope) =>
        PacketNumber.Read(envelope[NonceOffset..]);

    /// <summary>Writes what precedes an encrypted content.</summary>
    public static void WriteStart(Span<byte> envelope, uint tag, byte kind, uint key, PacketNumber number)
    {
        BinaryPrimitives.WriteUInt32BigEndian(envelope, tag);
        envelope[TagSize] = kind;
        BinaryPrimitives.WriteUInt32BigEndian(envelope[KeyOffset..], key);
        number.Write(envelope[NonceOffset..]);
    }

    /// <summary>The start of a buffer, or a new array if that is too small. The buffer does not grow, because a member gets few packets of a stream.</summary>
    public static Span<byte> Room(byte[] buffer, int size) =>
        size <= buffer.Length ? buffer.AsSpan(0, size) : new byte[size];
}

/// <summary>Names one encrypted packet of a cluster: no two have the same.</summary>
/// <param name="Session">Drawn when the sender started.</param>
/// <param name="Number">Grows with each packet of the session.</param>
internal readonly record struct PacketNumber(ulong Session, uint Number)
{
    public static PacketNumber Read(ReadOnlySpan<byte> source) =>
        new(
            BinaryPrimitives.ReadUInt64BigEndian(source),
            BinaryPrimitives.ReadUInt32BigEndian(source[sizeof(ulong)..])
        );

    public void Write(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, Session);
        BinaryPrimitives.WriteUInt32BigEndian(destination[sizeof(ulong)..], Number);
    }
}
