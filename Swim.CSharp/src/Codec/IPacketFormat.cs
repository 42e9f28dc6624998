using Swim.Core;

namespace Swim;

/// <summary>Encodes and decodes whole packets: the frame around what an <see cref="ICodec{TIdentity}"/> writes.</summary>
internal interface IPacketFormat<TIdentity> : ISizes<TIdentity>
{
    /// <summary>Writes a packet; false if the codec did not keep to its sizes, or the format has no such packet.</summary>
    bool TryEncode(in Packet<TIdentity> packet, Span<byte> destination, out int length);

    /// <summary>Reads a packet (R9.1). Its lists are valid until the next call; after an error all of it means nothing.</summary>
    SwimError Decode(ReadOnlySpan<byte> source, PacketChannel channel, out Packet<TIdentity> packet);
}
