using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>
/// What a member answers to the first encrypted packet of a session that it does not know (R18.2). A packet of a session is
/// believed only once the session has said this in answer to a packet of ours that is new: so it cannot be a copy of what
/// was sent long ago.
/// </summary>
/// <param name="Answered">The packet that this answers, which shows that the sender of the Hello is there now.</param>
/// <param name="Asks">Whether the sender wants a Hello in return. Its session is believed from this Hello on.</param>
/// <param name="Value">
/// In a Hello that asks, how long ago the sender began, in milliseconds. In one that answers, the oldest number of the
/// sender's session that the other may accept: the first that was sent after the other began.
/// </param>
/// <param name="Source">The member to answer.</param>
/// <param name="Ring">Which ring of keys the sender has (R18.3); only in a Hello that answers.</param>
internal readonly record struct Hello(
    PacketNumber Answered,
    bool Asks,
    uint Value,
    NodeIdentity Source,
    KeyRingId Ring
)
{
    /// <summary>The bytes of a Hello from an IPv6 endpoint, the most that it can have.</summary>
    public const int MaxSize = SourceOffset + 27 + KeyRingId.Size;

    private const int FlagOffset = Envelope.NonceSize;
    private const int ValueOffset = FlagOffset + 1;
    private const int SourceOffset = ValueOffset + sizeof(uint);

    public int Write(Span<byte> destination)
    {
        Answered.Write(destination);
        BinaryPrimitives.WriteUInt32BigEndian(destination[ValueOffset..], Value);
        destination[FlagOffset] = Asks ? (byte)1 : (byte)0;
        var length = SourceOffset + NodeIdentityCodec.EncodeIdentity(Source, destination[SourceOffset..]);

        if (Asks)
        {
            return length;
        }

        Ring.Write(destination[length..]);
        return length + KeyRingId.Size;
    }

    /// <summary>Reads what <see cref="Write"/> wrote; null if it is something else.</summary>
    public static Hello? Read(ReadOnlySpan<byte> source)
    {
        var (at, asks) = (SourceOffset, source.Length > FlagOffset && source[FlagOffset] == 1);
        return
            source.Length >= SourceOffset
            && source[FlagOffset] <= 1
            && NodeIdentityCodec.TryDecodeIdentity(source, ref at, out var identity)
            && source.Length - at == (asks ? 0 : KeyRingId.Size)
            ? new Hello(
                PacketNumber.Read(source),
                asks,
                BinaryPrimitives.ReadUInt32BigEndian(source[ValueOffset..]),
                identity,
                asks ? default : KeyRingId.Read(source[at..])
            )
            : null;
    }
}
