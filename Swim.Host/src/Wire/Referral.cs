using System.Buffers.Binary;
using System.IO.Hashing;

namespace Swim.Host;

/// <summary>
/// R16.13: a referral answers a join request that was addressed to another address than the receiver's own. The referral is an Announce.
/// The core ignores the generation of an Announce's destination, so that field carries a hash of the address that was asked.
/// </summary>
internal static class Referral
{
    /// <summary>Whether a packet is a join request to a seed, of which the sender knows only the address.</summary>
    public static bool IsRequest(in PacketHeader<NodeIdentity> header) =>
        header is { Kind: MessageKind.Announce, Destination.Generation: 0 };

    public static bool IsRequestOf(NodeIdentity asker, ReadOnlySpan<byte> packet) =>
        SigningCodec.AnnounceIn(packet) is { } header && IsRequest(header) && header.Source == asker;

    /// <summary>
    /// Returns the hash of an address that a referral carries as a generation. The hash is never zero, so that no referral causes another referral. It has at
    /// most 41 bits, so that as a generation it is a time in 1970, which makes no member renew its identity.
    /// </summary>
    public static ulong NumberOf(NodeIdentity asked)
    {
        Span<byte> bytes = stackalloc byte[18];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, asked.AddressBits);
        BinaryPrimitives.WriteUInt16BigEndian(bytes[16..], (ushort)asked.Port);
        return (XxHash64.HashToUInt64(bytes) >> 24) + 1;
    }

    public static NodeIdentity DestinationFor(in PacketHeader<NodeIdentity> request) =>
        new(request.Source.EndPoint, NumberOf(request.Destination));
}
