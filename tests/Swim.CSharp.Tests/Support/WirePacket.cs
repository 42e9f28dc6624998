using Swim.Core;

namespace Swim.CSharp.Tests.Support;

/// <summary>A packet with its parts in plain sight.</summary>
internal sealed record WirePacket<TIdentity>(
    PacketHeader<TIdentity> Header,
    IReadOnlyList<MemberRecord<TIdentity>> Updates,
    IReadOnlyList<byte[]> Broadcasts
)
{
    public MessageKind Kind => Header.Kind;
    public TIdentity Destination => Header.Destination;

    /// <summary>The digest of an Ack (R16.2); 0 if it tells none.</summary>
    public ulong Digest { get; init; }

    /// <summary>The part of a message of a sync (R16.3); null in all other kinds.</summary>
    public SyncPart? Sync { get; init; }

    /// <summary>Shared items (R17), in the kinds that may have them.</summary>
    public IReadOnlyList<SharedItem<TIdentity>> Items { get; init; } = [];
}

/// <summary>Makes packets as another member would, and reads those that an instance sends.</summary>
internal static class Wire
{
    public const int LargestPacket = 65_507;

    // More than any packet has, so that tests can make one that is too long.
    private const int Room = 140_000;

    [ThreadStatic]
    private static byte[]? _buffer;

    public static byte[] Encode<TIdentity>(ICodec<TIdentity> codec, WirePacket<TIdentity> packet)
        where TIdentity : IIdentity<TIdentity>
    {
        var value = new Packet<TIdentity>(
            packet.Header,
            packet.Updates.ToArray(),
            packet.Broadcasts.Select(item => new ReadOnlyMemory<byte>(item)).ToArray(),
            packet.Digest,
            PacketExtras<TIdentity>.Of(packet.Sync, packet.Items.ToArray()),
            PacketChannel.Datagram
        );

        var buffer = _buffer ??= new byte[Room];
        Assert.True(new PacketCodec<TIdentity>(codec).TryEncode(value, buffer, out var length));
        return buffer[..length];
    }

    public static WirePacket<TIdentity> Decode<TIdentity>(ICodec<TIdentity> codec, ReadOnlySpan<byte> data)
        where TIdentity : IIdentity<TIdentity>
    {
        var error = new PacketCodec<TIdentity>(codec).Decode(data, out var packet);
        Assert.Equal(SwimError.None, error);

        return new WirePacket<TIdentity>(
            packet.Header,
            [.. packet.Updates],
            [.. packet.Broadcasts.Select(item => item.ToArray())]
        )
        {
            Digest = packet.Digest,
            Sync = packet.Sync,
            Items = [.. packet.Items],
        };
    }
}
