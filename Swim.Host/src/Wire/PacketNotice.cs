using System.Buffers.Binary;

namespace Swim.Host;

/// <summary>
/// What a member says of a packet to the address that it came from, so that its sender can say why it is not let in. It is
/// plain, and changes little: any sender can write one.
/// </summary>
/// <param name="Reason">
/// Why the packet was refused: <see cref="SwimError.ForeignCluster"/>, <see cref="SwimError.UnknownKey"/> or
/// <see cref="SwimError.NotEncrypted"/>. <see cref="SwimError.None"/> if it was not, but names another address as that of its
/// sender.
/// </param>
/// <param name="Refused">The id of the key of the packet; 0 if it was plain, or if the reason is no key.</param>
/// <param name="Used">The id of the key that the member sends with; 0 if it sends plain packets, or if the reason is no key.</param>
internal readonly record struct PacketNotice(SwimError Reason, uint Refused, uint Used)
{
    /// <summary>The bytes of a notice, with those before it.</summary>
    public const int Size = UsedOffset + sizeof(uint);

    private const int ReasonOffset = Envelope.TagSize + 1;
    private const int RefusedOffset = ReasonOffset + 1;
    private const int UsedOffset = RefusedOffset + sizeof(uint);

    public void Write(uint tag, Span<byte> envelope)
    {
        BinaryPrimitives.WriteUInt32BigEndian(envelope, tag);
        envelope[Envelope.TagSize] = Envelope.NoticeKind;
        envelope[ReasonOffset] = (byte)Reason;
        BinaryPrimitives.WriteUInt32BigEndian(envelope[RefusedOffset..], Refused);
        BinaryPrimitives.WriteUInt32BigEndian(envelope[UsedOffset..], Used);
    }

    /// <summary>Null if it is no notice. Those of other clusters are refused by their tag.</summary>
    public static PacketNotice? Read(ReadOnlySpan<byte> envelope) =>
        envelope.Length == Size
        && (SwimError)envelope[ReasonOffset]
            is SwimError.None
                or SwimError.UnknownKey
                or SwimError.NotEncrypted
            ? new PacketNotice(
                (SwimError)envelope[ReasonOffset],
                BinaryPrimitives.ReadUInt32BigEndian(envelope[RefusedOffset..]),
                BinaryPrimitives.ReadUInt32BigEndian(envelope[UsedOffset..])
            )
            : null;
}
