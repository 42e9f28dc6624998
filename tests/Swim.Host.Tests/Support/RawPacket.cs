using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;

namespace Swim.Host.Tests.Support;

/// <summary>Packets by hand, as <c>spec/wire-format.md</c> says, plain and of the cluster "swim".</summary>
internal sealed record RawPacket(PacketHeader<NodeIdentity> Header, byte[] Data)
{
    // Tag of the cluster, magic, version, checksum.
    private const int ChecksumOffset = 7;
    private const int FrameSize = 11;

    /// <summary>What each packet of the cluster "swim" begins with.</summary>
    public static byte[] Tag { get; } = SHA256.HashData("swim"u8)[..4];

    /// <summary>A datagram of the cluster "swim" with a packet of so many bytes, which are all 0.</summary>
    public static byte[] Junk(int length) => [.. Tag, .. new byte[length]];

    /// <summary>Makes a packet with updates and custom broadcasts.</summary>
    public static byte[] Encode(
        PacketHeader<NodeIdentity> header,
        IReadOnlyCollection<MemberRecord<NodeIdentity>>? updates = null,
        IReadOnlyCollection<byte[]>? broadcasts = null
    )
    {
        var codec = NodeIdentityCodec.Instance;
        var packet = new byte[65507];
        ReadOnlySpan<byte> start = [.. Tag, 0x53, 0x57, 2];
        start.CopyTo(packet);
        codec.EncodeHeader(header, packet.AsSpan(FrameSize));
        var at = FrameSize + codec.GetHeaderSize(header);

        if (updates is { Count: > 0 } || broadcasts is { Count: > 0 })
        {
            // An Ack has a digest before what it carries (R16.2). With 0 it tells none.
            at += header.Kind == MessageKind.Ack ? sizeof(ulong) : 0;
            BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(at), (ushort)(updates?.Count ?? 0));
            at += 2;
        }

        foreach (var update in updates ?? [])
        {
            codec.EncodeMember(update, packet.AsSpan(at));
            at += codec.GetMemberSize(update);
        }

        foreach (var item in broadcasts ?? [])
        {
            BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(at), (ushort)item.Length);
            item.CopyTo(packet, at + 2);
            at += 2 + item.Length;
        }

        var checksum = Checksum(packet.AsSpan(FrameSize..at));
        BinaryPrimitives.WriteUInt32BigEndian(packet.AsSpan(ChecksumOffset), checksum);
        return packet[..at];
    }

    /// <summary>Puts another IPv4 address in the place of that of the sender.</summary>
    public static void ChangeSender(Span<byte> packet, uint address)
    {
        // After the kind, the incarnation, and the family of the address.
        BinaryPrimitives.WriteUInt32BigEndian(packet[(FrameSize + 4)..], address);
        BinaryPrimitives.WriteUInt32BigEndian(packet[ChecksumOffset..], Checksum(packet[FrameSize..]));
    }

    /// <summary>Reads the header of a packet that a node sent.</summary>
    public static RawPacket Decode(byte[] data)
    {
        Assert.True(
            NodeIdentityCodec.Instance.TryDecodeHeader(data.AsSpan(FrameSize), out var header, out _),
            $"not a packet: {Convert.ToHexString(data)}"
        );

        return new RawPacket(header, data);
    }

    public override string ToString() => Header.Kind.ToString();

    private static uint Checksum(ReadOnlySpan<byte> data)
    {
        var checksum = uint.MaxValue;

        foreach (var octet in data)
        {
            checksum = BitOperations.Crc32C(checksum, octet);
        }

        return ~checksum;
    }
}
