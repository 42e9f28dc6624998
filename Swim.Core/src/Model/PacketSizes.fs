namespace Swim.Core

open System
open Swim

/// Functions that create packets and compute their encoded sizes.
[<RequireQualifiedAccess>]
module Packet =

    /// Creates a datagram packet from a header, membership updates and custom broadcasts, without a checksum,
    /// sync data or shared items.
    let create (header: PacketHeader<'Id>) updates broadcasts : Packet<'Id> =
        {
            Header = header
            Updates = updates
            Broadcasts = broadcasts
            Digest = 0UL
            Extras = null
            Channel = PacketChannel.Datagram
        }

    /// The header of a packet, without a copy.
    let internal header (packet: inref<Packet<'Id>>) : inref<PacketHeader<'Id>> = &packet.Header

    /// The size, in bytes, of the field that counts a packet's shared items. A packet of a sync omits the
    /// field if it has no items.
    [<Literal>]
    let ItemsOverhead = 2

    // Kind, version, length, whether there is a content, and the length of the key.
    let private itemOverhead = 1 + 8 + 4 + 1 + 2

    /// Returns the encoded size of a shared item, in bytes.
    let itemSize (rules: Rules<'Id>) (item: SharedItem<'Id>) : int =
        let owner = MemberRecord.alive item.Owner 0us
        let head = itemOverhead + rules.Sizes.MemberSize &owner
        let age = if item.CarriesAge then head + EventAge.Key.Length + EventAge.Size else 0
        head + Text.Encoding.UTF8.GetByteCount item.Key + item.Content.Length + age

    /// R17.11: an event goes without its age if only that keeps it from fitting into so many bytes.
    let internal fitting (rules: Rules<'Id>) (room: int) (item: SharedItem<'Id>) : SharedItem<'Id> =
        if
            item.CarriesAge
            && itemSize rules item > room
            && itemSize rules (item.Carrying false) <= room
        then
            item.Carrying false
        else
            item

    // R16.2
    /// The size, in bytes, of the checksum (`Packet.Digest`) between the header and the updates of an `Ack`.
    [<Literal>]
    let DigestSize = 8

    /// Returns the number of bytes that the checksum (`Packet.Digest`) takes in this packet. It is 0 for all
    /// kinds but `Ack`, and for an `Ack` without a checksum, updates or custom broadcasts.
    let digestSize (packet: inref<Packet<'Id>>) : int =
        if
            packet.Header.Kind = MessageKind.Ack
            && (packet.Digest <> 0UL || packet.Updates.Count + packet.Broadcasts.Count > 0)
        then
            DigestSize
        else
            0

    /// The bytes of the part of a sync and of the shared items.
    let private extrasSize (rules: Rules<'Id>) (packet: inref<Packet<'Id>>) : int =
        let mutable size =
            if isNull packet.Sync then
                0
            else
                SyncPart.SizeOf(packet.Sync.Sums.Length, packet.Sync.Ranges.Length)

        if packet.Items.Count > 0 || packet.Header.Kind >= MessageKind.Items then
            size <- size + ItemsOverhead

        for index in 0 .. packet.Items.Count - 1 do
            size <- size + itemSize rules packet.Items[index]

        size

    /// The bytes of the custom broadcasts, with their lengths.
    let private broadcastsSize (broadcasts: ArraySegment<Payload>) : int =
        let mutable size = 0

        for index in 0 .. broadcasts.Count - 1 do
            size <- size + Rules.BroadcastOverhead + broadcasts[index].Length

        size

    /// The bytes of these records.
    let internal recordsSize (rules: Rules<'Id>) (records: ArraySegment<MemberRecord<'Id>>) : int =
        let sizes = rules.Sizes
        let span = records.AsSpan()
        let mutable size = 0

        for index in 0 .. span.Length - 1 do
            size <- size + sizes.MemberSize &span[index]

        size

    /// The bytes of a packet but for its records.
    let internal sizeBesideRecords (rules: Rules<'Id>) (packet: inref<Packet<'Id>>) : int =
        let mutable size = rules.Sizes.HeaderSize &packet.Header + digestSize &packet

        if not (isNull packet.Extras) || packet.Header.Kind >= MessageKind.Items then
            size <- size + extrasSize rules &packet

        if
            packet.Updates.Count + packet.Broadcasts.Count > 0
            && packet.Header.Kind <> MessageKind.Broadcast
        then
            size <- size + Rules.UpdatesOverhead

        if packet.Broadcasts.Count > 0 then
            size + broadcastsSize packet.Broadcasts
        else
            size

    /// `size`, by reference.
    let internal sizeOf (rules: Rules<'Id>) (packet: inref<Packet<'Id>>) : int =
        /// Returns the encoded size of a packet, in bytes.
        let size = sizeBesideRecords rules &packet

        if packet.Updates.Count > 0 then
            size + recordsSize rules packet.Updates
        else
            size

    /// The bytes of a packet on the wire.
    let size (rules: Rules<'Id>) (packet: Packet<'Id>) : int = sizeOf rules &packet
