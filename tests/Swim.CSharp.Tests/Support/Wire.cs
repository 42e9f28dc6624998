namespace Swim.CSharp.Tests.Support;

/// <summary>Packets and their bytes.</summary>
internal static class Wire
{
    public static Packet<T> Of<T>(
        PacketHeader<T> header,
        MemberRecord<T>[]? updates = null,
        params byte[][] broadcasts
    ) =>
        Packet.create(
            header,
            updates ?? [],
            Array.ConvertAll(broadcasts, item => new ReadOnlyMemory<byte>(item))
        );

    public static Packet<T> With<T>(
        this Packet<T> packet,
        ulong digest = 0,
        SyncPart? sync = null,
        SharedItem<T>[]? items = null,
        PacketChannel channel = PacketChannel.Datagram
    ) =>
        new(
            packet.Header,
            packet.Updates,
            packet.Broadcasts,
            digest,
            PacketExtras<T>.Of(sync, items ?? []),
            channel
        );

    public static byte[] Encode<T>(ICodec<T> codec, Packet<T> packet)
        where T : IIdentity<T>
    {
        // More than any packet has, so that tests can make one that is too long.
        var buffer = new byte[140_000];
        Assert.True(new PacketCodec<T>(codec).TryEncode(packet, buffer, out var length));
        return buffer[..length];
    }

    public static byte[] Encode(Packet<NodeIdentity> packet) => Encode(NodeIdentityCodec.Instance, packet);

    public static Packet<T> Decode<T>(ICodec<T> codec, ReadOnlyMemory<byte> data)
        where T : IIdentity<T>
    {
        Assert.Equal(SwimError.None, new PacketCodec<T>(codec).Decode(data.Span, out var packet));
        return packet;
    }

    public static Packet<NodeIdentity> Decode(OutgoingPacket<NodeIdentity> sent)
    {
        var packet = Decode(NodeIdentityCodec.Instance, sent.Data);
        Assert.Equal(sent.Destination, packet.Header.Destination);
        return packet;
    }
}
