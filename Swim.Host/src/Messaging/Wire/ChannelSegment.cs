using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>
/// The kind of a segment. The codes differ from those of <see cref="MessageKind"/>, so a segment is never mistaken for a packet of the membership
/// protocol.
/// </summary>
internal enum SegmentKind : byte
{
    /// <summary>Asks for a connection.</summary>
    Open = 0x80,

    /// <summary>Acknowledges segments, and may have the next bytes of the connection.</summary>
    Data,
    Close,
}

/// <summary>One datagram of a channel or a stream where TCP does not work (R20.14). It travels in the envelope of a packet.</summary>
/// <param name="Kind">The kind of the segment.</param>
/// <param name="Sender">The process that has sent the segment.</param>
/// <param name="Id">The random number that the opener has given to the connection.</param>
/// <param name="Token">The acceptor's random number, which the opener repeats to prove that it receives at its address; 0 in an Open.</param>
internal readonly record struct ChannelSegment(SegmentKind Kind, NodeIdentity Sender, ulong Id, ulong Token)
{
    // The most bytes of a segment. With its envelope, a segment then fits into the minimum MTU of IPv6, also through a tunnel.
    private const int MaxSize = 1100;

    private const int IdOffset = PacketFrame.Size + 1;
    private const int TokenOffset = IdOffset + sizeof(ulong);
    private const int NumberOffset = TokenOffset + sizeof(ulong);
    private const int ReceivedOffset = NumberOffset + sizeof(long);
    private const int SenderOffset = ReceivedOffset + sizeof(long);

    /// <summary>The sequence number, which counts the earlier segments with bytes in this direction; 0 if this segment has no bytes.</summary>
    public long Number { get; init; }

    /// <summary>The acknowledgement: how many consecutive segments with bytes the sender of this segment has received.</summary>
    public long Received { get; init; }

    public ReadOnlyMemory<byte> Bytes { get; init; }

    /// <summary>Whether the segment belongs to a stream of membership (R16.11). The id and the token of a stream are even, and those of a channel are odd.</summary>
    public bool IsOfStream => ulong.IsEvenInteger(Id);

    /// <summary>Whether the acceptor has taken the connection for the kind that its id names.</summary>
    public bool HasFittingToken => Token != 0 && ulong.IsEvenInteger(Token) == IsOfStream;

    /// <summary>
    /// Returns a random number that no other machine can guess, and that is not 0. It comes from a GUID, because the system's cryptography library is
    /// large.
    /// </summary>
    public static ulong DrawNumber(bool isOfStream = false)
    {
        var random = Guid.NewGuid().ToByteArray();
        var odd = (BitConverter.ToUInt64(random) ^ BitConverter.ToUInt64(random, sizeof(ulong))) | 3;
        return isOfStream ? odd - 1 : odd;
    }

    /// <summary>Returns how many bytes of the connection fit into one segment of this sender.</summary>
    public static int RoomIn(int maxPacketSize, NodeIdentity sender) =>
        Math.Min(maxPacketSize, MaxSize) - SenderOffset - NodeIdentityCodec.GetIdentitySize(sender);

    public byte[] ToPacket()
    {
        var bytesOffset = SenderOffset + NodeIdentityCodec.GetIdentitySize(Sender);
        var packet = new byte[bytesOffset + Bytes.Length];
        packet[PacketFrame.Size] = (byte)Kind;
        BinaryPrimitives.WriteUInt64BigEndian(packet.AsSpan(IdOffset), Id);
        BinaryPrimitives.WriteUInt64BigEndian(packet.AsSpan(TokenOffset), Token);
        BinaryPrimitives.WriteInt64BigEndian(packet.AsSpan(NumberOffset), Number);
        BinaryPrimitives.WriteInt64BigEndian(packet.AsSpan(ReceivedOffset), Received);
        NodeIdentityCodec.EncodeIdentity(Sender, packet.AsSpan(SenderOffset));
        Bytes.CopyTo(packet.AsMemory(bytesOffset));
        PacketFrame.Write(packet);
        return packet;
    }

    /// <summary>Reads what <see cref="ToPacket"/> wrote. Returns null for any other bytes.</summary>
    public static ChannelSegment? Read(ReadOnlySpan<byte> packet)
    {
        var at = SenderOffset;

        if (
            packet.Length < SenderOffset
            || packet.Length > MaxSize
            || (SegmentKind)packet[PacketFrame.Size] is < SegmentKind.Open or > SegmentKind.Close
            || !PacketFrame.IsValid(packet)
            || !NodeIdentityCodec.TryDecodeIdentity(packet, ref at, out var sender)
        )
        {
            return null;
        }

        var id = BinaryPrimitives.ReadUInt64BigEndian(packet[IdOffset..]);
        var token = BinaryPrimitives.ReadUInt64BigEndian(packet[TokenOffset..]);
        return new ChannelSegment((SegmentKind)packet[PacketFrame.Size], sender, id, token)
        {
            Number = BinaryPrimitives.ReadInt64BigEndian(packet[NumberOffset..]),
            Received = BinaryPrimitives.ReadInt64BigEndian(packet[ReceivedOffset..]),
            Bytes = packet[at..].ToArray(),
        };
    }
}
