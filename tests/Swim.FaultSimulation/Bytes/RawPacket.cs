using System.Security.Cryptography;

namespace Swim.FaultSimulation;

/// <summary>A plain datagram of the cluster with the default name.</summary>
internal sealed record RawPacket(PacketHeader<NodeIdentity> Header, byte[] Data)
{
    public static byte[] Tag { get; } = SHA256.HashData("swim"u8)[..4];

    /// <summary>Of our cluster, and no packet.</summary>
    public static byte[] Junk(int length) => [.. Tag, .. new byte[length]];

    public static byte[] Encode(
        PacketHeader<NodeIdentity> header,
        MemberRecord<NodeIdentity>[]? updates = null,
        params byte[][] broadcasts
    )
    {
        var items = Array.ConvertAll(broadcasts, item => new ReadOnlyMemory<byte>(item));
        Span<byte> bytes = stackalloc byte[4096];
        var codec = new PacketCodec<NodeIdentity>(NodeIdentityCodec.Instance);
        Assert.True(codec.TryEncode(Packet.create(header, updates ?? [], items), bytes, out var length));
        return [.. Tag, .. bytes[..length]];
    }

    public static RawPacket Decode(byte[] data)
    {
        Assert.True(
            NodeIdentityCodec.Instance.TryDecodeHeader(
                data.AsSpan(Tag.Length + PacketFrame.Size),
                out var header,
                out _
            )
        );
        return new RawPacket(header, data);
    }

    public override string ToString() => Header.Kind.ToString();
}
