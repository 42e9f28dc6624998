using System.Buffers.Binary;
using Swim.Core;

namespace Swim;

/// <summary>
/// Encodes and decodes packets: the frame around what an <see cref="ICodec{TIdentity}"/> writes.
/// <c>spec/wire-format.md</c> describes it byte by byte.
/// </summary>
/// <param name="codec">The codec of headers and member records.</param>
/// <param name="host">The host that judges the versions and ages of shared items, if there is one.</param>
internal sealed class PacketCodec<TIdentity>(ICodec<TIdentity> codec, HostView? host = null)
    : IPacketFormat<TIdentity>
{
    private readonly ItemBytes<TIdentity> _items = new(codec, host);
    private readonly PacketTail<TIdentity> _tail = new(codec);

    public int HeaderSize(in PacketHeader<TIdentity> header) =>
        PacketFrame.Size + codec.GetHeaderSize(header);

    public int MemberSize(in MemberRecord<TIdentity> record) => codec.GetMemberSize(record);

    /// <summary>Writes a packet; false if the codec did not keep to its sizes.</summary>
    public bool TryEncode(in Packet<TIdentity> packet, Span<byte> destination, out int length)
    {
        length = 0;
        ref readonly var header = ref Packet.header(packet);
        var headerSize = codec.GetHeaderSize(header);

        if (PacketFrame.Size + headerSize > destination.Length)
        {
            return false;
        }

        codec.EncodeHeader(header, destination.Slice(PacketFrame.Size, headerSize));
        length = PacketFrame.Size + headerSize;
        var isBare =
            header.Kind < MessageKind.SyncDigest
            && packet.Digest == 0
            && packet.Extras is null
            && packet.Updates.Count + packet.Broadcasts.Count == 0;

        if (!isBare && !TryEncodeRest(packet, destination, ref length))
        {
            return false;
        }

        PacketFrame.Write(destination[..length]);
        return true;
    }

    private bool TryEncodeRest(in Packet<TIdentity> packet, Span<byte> destination, ref int length)
    {
        ref readonly var header = ref Packet.header(packet);
        var at = length;

        if (!SyncBytes.TryWrite(packet, destination[at..], out var written))
        {
            return false;
        }

        at += written;

        if (packet.Extras?.Items.Count > 0 || header.Kind > MessageKind.SyncReply)
        {
            if (!_items.TryWrite(packet.Items.AsSpan(), destination[at..], out written))
            {
                return false;
            }

            at += written;
        }

        if (packet.Updates.Count + packet.Broadcasts.Count > 0 && header.Kind != MessageKind.Broadcast)
        {
            if (destination.Length - at < Rules.UpdatesOverhead)
            {
                return false;
            }

            BinaryPrimitives.WriteUInt16BigEndian(destination[at..], (ushort)packet.Updates.Count);
            at += Rules.UpdatesOverhead;
        }

        if (!_tail.TryWrite(packet, destination[at..], out written))
        {
            return false;
        }

        length = at + written;
        return true;
    }

    /// <summary>
    /// Reads a packet (R9.1). Its lists are valid until the next call. If the user's codec throws, the packet cannot
    /// be decoded.
    /// </summary>
    public SwimError Decode(ReadOnlySpan<byte> source, out Packet<TIdentity> packet) =>
        Decode(source, PacketChannel.Datagram, out packet);

    /// <summary>The same, for a packet that came by this channel.</summary>
    public SwimError Decode(ReadOnlySpan<byte> source, PacketChannel channel, out Packet<TIdentity> packet)
    {
        if (!PacketFrame.IsValid(source))
        {
            return Refuse(SwimError.Decode, out packet);
        }

        try
        {
            return DecodeBody(source[PacketFrame.Size..], channel, out packet);
        }
#pragma warning disable CA1031 // An exception of the codec at data from the network is the data's fault.
        catch (Exception)
#pragma warning restore CA1031
        {
            return Refuse(SwimError.Decode, out packet);
        }
    }

    private SwimError DecodeBody(ReadOnlySpan<byte> body, PacketChannel channel, out Packet<TIdentity> packet)
    {
        if (
            !codec.TryDecodeHeader(body, out var header, out var headerSize)
            || !IsWithin(headerSize, body.Length)
            || header.Kind > MessageKind.ItemRequest
            || header.Health > LocalHealth.Worst
            || (header.Health > 0 && !header.HasHealth)
            || IsMissing(header.Source)
            || IsMissing(header.Destination)
            || (header.NamesMember && IsMissing(header.Named))
        )
        {
            return Refuse(SwimError.Decode, out packet);
        }

        if (headerSize == body.Length && header.Kind < MessageKind.SyncDigest)
        {
            packet = new Packet<TIdentity>(
                header,
                ArraySegment<MemberRecord<TIdentity>>.Empty,
                ArraySegment<ReadOnlyMemory<byte>>.Empty,
                0,
                null,
                channel
            );
            return SwimError.None;
        }

        return DecodeRest(header, body[headerSize..], channel, out packet);
    }

    private SwimError DecodeRest(
        in PacketHeader<TIdentity> header,
        ReadOnlySpan<byte> rest,
        PacketChannel channel,
        out Packet<TIdentity> packet
    )
    {
        if (!SyncBytes.TryRead(header.Kind, ref rest, out var digest, out var sync, out var hasItems))
        {
            return Refuse(SwimError.MalformedPacket, out packet);
        }

        SharedItem<TIdentity>[] items = [];

        if (hasItems && !_items.TryRead(ref rest, out items))
        {
            return Refuse(SwimError.MalformedPacket, out packet);
        }

        var error = DecodeUpdatesOf(header.Kind, ref rest, out var updateCount);

        if (error != SwimError.None)
        {
            return Refuse(error, out packet);
        }

        if (!PacketTail<TIdentity>.TryReadBroadcasts(rest, out var broadcasts))
        {
            return Refuse(SwimError.MalformedPacket, out packet);
        }

        packet = new Packet<TIdentity>(
            header,
            _tail.Updates(updateCount),
            broadcasts,
            digest,
            PacketExtras<TIdentity>.Of(sync, items),
            channel
        );

        return SwimError.None;
    }

    private static SwimError Refuse(SwimError error, out Packet<TIdentity> packet)
    {
        packet = default;
        return error;
    }

    /// <summary>Takes the updates of a packet of this kind, and refuses what may not follow there.</summary>
    private SwimError DecodeUpdatesOf(MessageKind kind, ref ReadOnlySpan<byte> rest, out int updateCount)
    {
        updateCount = 0;

        if (rest.IsEmpty)
        {
            return SwimError.None;
        }

        if (kind == MessageKind.SyncDigest || kind > MessageKind.SyncReply || rest.Length == 1)
        {
            return SwimError.MalformedPacket;
        }

        if (kind == MessageKind.Broadcast)
        {
            return SwimError.None;
        }

        var error = _tail.ReadUpdates(ref rest, out updateCount);

        // A packet without updates and broadcasts has no count. An Announce has at most the record of its sender, and a
        // TurnUndead its reason.
        var isMalformed =
            (updateCount == 0 && rest.IsEmpty)
            || (kind >= MessageKind.SyncDigest && !rest.IsEmpty)
            || (
                kind is MessageKind.Announce or MessageKind.TurnUndead && (updateCount != 1 || !rest.IsEmpty)
            );

        return error == SwimError.None && isMalformed ? SwimError.MalformedPacket : error;
    }

    private static bool IsMissing(TIdentity? identity) => PacketTail<TIdentity>.IsMissing(identity);

    private static bool IsWithin(int size, int length) => PacketTail<TIdentity>.IsWithin(size, length);
}
