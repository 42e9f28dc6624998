using System.Buffers.Binary;
using System.IO.Hashing;

namespace Swim.Host;

/// <summary>
/// R16.13: the answer to a request to join that has named another address than its receiver's own. It is an Announce, so that a member of an
/// earlier release joins by it. The core ignores the generation of an Announce's destination, so that field says which address was asked.
/// </summary>
internal static class Referral
{
    /// <summary>Whether a packet asks a seed, of which it knows only the address.</summary>
    public static bool IsRequest(in PacketHeader<NodeIdentity> header) =>
        header is { Kind: MessageKind.Announce, Destination.Generation: 0 };

    public static bool IsRequestOf(NodeIdentity asker, ReadOnlySpan<byte> packet) =>
        SigningCodec.AnnounceIn(packet) is { } header && IsRequest(header) && header.Source == asker;

    /// <summary>It is never zero, so that no referral causes another. It has 41 bits, so that it is a time in 1970, which renews no identity.</summary>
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
