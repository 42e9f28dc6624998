namespace Swim.Core

open System
open Swim

/// Packets (R8.5, R8.6): their receivers, and the updates and custom broadcasts that they carry.
[<RequireQualifiedAccess>]
module internal Sending =

    /// The bytes of the largest packet over a stream: a shared item of the largest size, and more.
    [<Literal>]
    let MaxStreamPacketSize = 131_072

    /// The bytes of the largest datagram of a sync, or with shared items.
    [<Literal>]
    let MaxSyncDatagramSize = 1_200

    /// What a member is told first that we ping. One that is suspected is told that, so that it can refute at once
    /// (R12.14). One that may not know us is told who we are, so that there is room for its answer (R18.4).
    let private firstFor (step: StepContext<'Id>) (destination: 'Id) : MemberRecord<'Id> voption =
        let position = MemberTable.findActive step.Identities destination step.State.Members

        if position < 0 then
            ValueNone
        else
            let row = &step.State.Members.Rows.Cells.Reference position

            if row.Status = MemberStatus.Suspect && step.Rules.Config.NotifySuspects then
                ValueSome step.State.Members[position]
            elif step.Rules.Config.Syncs && not row.Remarks.HasAnswered then
                ValueSome(MemberRecord.alive step.State.Identity step.State.Incarnation)
            else
                ValueNone

    let private isSame (step: StepContext<'Id>) (left: MemberRecord<'Id>) (right: MemberRecord<'Id>) =
        left.Status = right.Status
        && left.Incarnation = right.Incarnation
        && step.Identities.SameIdentity(left.Identity, right.Identity)

    /// Adds a record to those of the packet if it fits. Returns the bytes that it takes then.
    let private offer (step: StepContext<'Id>) (record: inref<MemberRecord<'Id>>) (room: int) : int =
        let size = step.Rules.Sizes.MemberSize &record

        if size <= room then
            step.Outbox.Records.Add record
            size
        else
            0

    /// R8.6: adds the updates that fit to the records of the packet, those at `leading` first. Returns their bytes.
    let private takeUpdates (step: StepContext<'Id>) (leading: int) (room: int) : int =
        if step.State.Updates.Count = 0 then
            0
        else
            let struct (updates, used) =
                Backlog.fill step.Owner room 0 leading step.Outbox.Records step.State.Updates

            step.SetUpdates updates
            used

    /// R12.14: adds the updates of a ping. One record may have to go first, whether it is queued or not. Returns their bytes.
    let private takeUpdatesFor (step: StepContext<'Id>) (pinged: 'Id) (room: int) : int =
        match firstFor step pinged with
        | ValueNone -> takeUpdates step -1 room
        | ValueSome record ->
            let slot = UpdateQueue.slotOf step &record.Identity

            if slot >= 0 && isSame step step.State.Updates.Entries[slot].Item record then
                takeUpdates step slot room
            else
                let used = offer step &record room
                used + takeUpdates step -1 (room - used)

    /// R18.4: what we say of ourselves to a member that may not know us, so that there is room for its answer.
    let private takeOwnRecord (step: StepContext<'Id>) (room: int) : int =
        let record = MemberRecord.alive step.State.Identity step.State.Incarnation
        if step.Rules.Config.Syncs then offer step &record room else 0

    /// R8.7: takes the custom broadcasts that fit into `room` bytes, if the receiver may have any.
    let private takeBroadcasts (step: StepContext<'Id>) (receiver: 'Id) (room: int) : ArraySegment<Payload> =
        if step.State.Broadcasts.Count > 0 && step.Rules.AcceptsBroadcasts receiver then
            let chosen = ResizeArray<BroadcastItem>()

            let struct (broadcasts, _) =
                Backlog.fill step.Owner room Rules.BroadcastOverhead -1 chosen step.State.Broadcasts

            step.SetBroadcasts broadcasts
            Arrays.segment (chosen.ConvertAll(fun item -> item.Payload))
        else
            ArraySegment.Empty

    /// The header of a message from this member.
    let headerTo (step: StepContext<'Id>) (destination: 'Id) (message: Message<'Id>) : PacketHeader<'Id> =
        let hasHealth = message.Kind = MessageKind.Ack || message.Kind = MessageKind.Nack
        let health = if hasHealth then byte step.State.Health.Score else 0uy

        {
            Source = step.State.Identity
            SourceIncarnation = step.State.Incarnation
            Destination = destination
            Kind = message.Kind
            Named = message.Named
            ProbeNumber = message.ProbeNumber
            Health = health
        }

    /// A datagram with this message that carries nothing else.
    let private bare (step: StepContext<'Id>) (destination: 'Id) (message: Message<'Id>) : Packet<'Id> =
        Packet.create (headerTo step destination message) ArraySegment.Empty ArraySegment.Empty

    let private emit (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        Strangers.count step &packet
        step.Emit(Send packet)

    /// R8.5: returns the records that a message of this kind carries in `room` bytes, and the bytes that they take.
    let private takeRecords
        (step: StepContext<'Id>)
        (header: inref<PacketHeader<'Id>>)
        (isPing: bool)
        (room: int)
        : struct (ArraySegment<MemberRecord<'Id>> * int) =
        if room <= 0 then
            struct (ArraySegment.Empty, 0)
        elif header.Kind = MessageKind.Feed then
            Feeding.choose step header.Destination room
        else
            let used =
                match header.Kind with
                | MessageKind.Announce -> takeOwnRecord step room
                | _ when isPing -> takeUpdatesFor step header.Destination room
                | kind when Message.carriesUpdates kind -> takeUpdates step -1 room
                | _ -> 0

            struct (step.Outbox.TakeRecords(), used)

    /// R8.5, R8.6: sends a packet with this header, and with the updates and custom broadcasts that its message carries. If
    /// `mayBeEmpty` is false and the packet would carry nothing, it is not sent.
    let private load
        (step: StepContext<'Id>)
        (header: inref<PacketHeader<'Id>>)
        (isPing: bool)
        (mayBeEmpty: bool)
        : unit =
        let kind = header.Kind
        let isAck = kind = MessageKind.Ack
        let bareSize = step.Rules.Sizes.HeaderSize &header
        let headerSize = if isAck then bareSize + Packet.DigestSize else bareSize

        if headerSize > step.Rules.Config.MaxPacketSize then
            step.Report SwimError.Encode
        else
            let countSize = if kind = MessageKind.Broadcast then 0 else Rules.UpdatesOverhead
            let most = Strangers.longest step &header.Destination kind step.Rules.Config.MaxPacketSize
            let room = most - headerSize - countSize
            let struct (updates, used) = takeRecords step &header isPing room
            let left = room - used

            let broadcasts =
                if left > 0 && Message.carriesBroadcasts kind then
                    takeBroadcasts step header.Destination left
                else
                    ArraySegment.Empty

            // R16.2: an Ack carries the digest, so that the prober can tell whether the two of us know the same.
            let digest =
                if isAck && step.Rules.Config.Syncs && headerSize <= most then
                    step.Digest
                else
                    0UL

            // R18.4: a stranger always gets the header of its answer, because that is no longer than its question.
            if
                (mayBeEmpty || updates.Count + broadcasts.Count > 0)
                && (bareSize <= most || Message.isAnswer kind)
            then
                // R16.5: an Ack goes back over the channel that the Ping came by.
                let channel = if isAck then step.Channel else PacketChannel.Datagram

                let packet =
                    {
                        Header = header
                        Updates = updates
                        Broadcasts = broadcasts
                        Digest = digest
                        Extras = null
                        Channel = channel
                    }

                emit step &packet

    /// Sends a message with all that rides along (R8.5).
    let send (step: StepContext<'Id>) (destination: 'Id) (message: Message<'Id>) : unit =
        let header = headerTo step destination message
        // A broadcast whose items do not fit any more has nothing to say.
        load step &header false (message.Kind <> MessageKind.Broadcast)

    /// Pings a member.
    let sendPing (step: StepContext<'Id>) (destination: 'Id) (message: Message<'Id>) : unit =
        let header = headerTo step destination message
        load step &header true true

    /// Sends a message with this record and nothing else.
    let sendRecord (step: StepContext<'Id>) destination message (record: MemberRecord<'Id>) : unit =
        let packet = { bare step destination message with Updates = ArraySegment [| record |] }
        let size = Packet.sizeOf step.Rules &packet

        if size > step.Rules.Config.MaxPacketSize then
            step.Report SwimError.Encode
        elif
            Strangers.leavesRoomForRecord step destination
            || size <= Strangers.longest step &destination message.Kind size
        then
            emit step &packet

    /// R12.6: what a member that left answers with: its own Down and nothing else.
    let sendOwnDown (step: StepContext<'Id>) (destination: 'Id) : unit =
        sendRecord step destination Message.gossip (step.Departed step.State.Identity)

    /// The bytes of the largest packet of this channel. What is about a sync or shared items stays within what every
    /// network with IPv6 lets through.
    let mostOf (step: StepContext<'Id>) (channel: PacketChannel) : int =
        if channel = PacketChannel.Stream then
            MaxStreamPacketSize
        else
            min MaxSyncDatagramSize step.Rules.Config.MaxPacketSize

    /// The bytes of the largest packet of this channel that this member may get now (R18.4).
    let mostFor
        (step: StepContext<'Id>)
        (destination: 'Id)
        (kind: MessageKind)
        (channel: PacketChannel)
        : int =
        let most = mostOf step channel

        if channel = PacketChannel.Stream then
            most
        else
            Strangers.longest step &destination kind most

    /// R18.4: sends the packet unless it is longer than a stranger may get.
    let private emitIfAllowed (step: StepContext<'Id>) (packet: Packet<'Id>) : unit =
        if Strangers.allows step &packet then
            emit step &packet

    /// R17: sends shared items, or asks for their contents.
    let sendItems
        (step: StepContext<'Id>)
        (message: Message<'Id>)
        destination
        channel
        (items: ResizeArray<SharedItem<'Id>>)
        : unit =
        emitIfAllowed
            step
            { bare step destination message with
                Extras = PacketExtras.Of(null, Arrays.segment items)
                Channel = channel
            }

    /// R16.5: pings a member over a stream, with nothing that rides along but a suspicion of it (R12.14).
    let sendPingOverStream (step: StepContext<'Id>) (destination: 'Id) (message: Message<'Id>) : unit =
        let updates =
            match firstFor step destination with
            | ValueSome record -> ArraySegment [| record |]
            | ValueNone -> ArraySegment.Empty

        let packet =
            { bare step destination message with
                Updates = updates
                Channel = PacketChannel.Stream
            }

        emit step &packet

    /// R16.3: sends a message of a sync, which has room for what it says.
    let sendSync
        (step: StepContext<'Id>)
        (message: Message<'Id>)
        destination
        channel
        (part: SyncPart)
        (records: ResizeArray<MemberRecord<'Id>>)
        (items: ResizeArray<SharedItem<'Id>>)
        : unit =
        emitIfAllowed
            step
            { bare step destination message with
                Updates = Arrays.segment records
                Extras = PacketExtras.Of(part, Arrays.segment items)
                Channel = channel
            }

    /// R13.4: tells a member that is not active here why not, so that it can rise above that: the record at its
    /// address, or what a tombstone says of it. With `DownIsFinal` the message alone says all.
    let sendTurnUndead (step: StepContext<'Id>) (destination: 'Id) : unit =
        let reason =
            if step.DownIsFinal then
                ValueNone
            else
                match MemberTable.tryFind step.Identities destination step.State.Members with
                // Who accused it is no reason.
                | ValueSome known -> ValueSome { known with Accuser = null }
                | ValueNone ->
                    Tombstones.tryFind step.Identities destination step.State.Tombstones
                    |> ValueOption.map (fun stone -> MemberRecord.down stone.Identity stone.Incarnation)

        match reason with
        | ValueSome record -> sendRecord step destination Message.turnUndead record
        | ValueNone -> send step destination Message.turnUndead

    /// R13.6: answers a packet that calls us by an old name with who we are now, if that is no larger than the
    /// packet. If we know no other member, we ask to be let in. Returns whether it was sent.
    let sendReminder (step: StepContext<'Id>) (asked: inref<Packet<'Id>>) : bool =
        let isAlone = step.State.Connection = ConnectionState.Idle
        let message = if isAlone then Message.announce else Message.gossip
        let packet = bare step asked.Header.Source message
        let fits = Packet.sizeOf step.Rules &packet <= Packet.sizeOf step.Rules &asked

        if fits then
            emit step &packet

        fits

    let private sendToAll (step: StepContext<'Id>) (destinations: ResizeArray<'Id>) (message: Message<'Id>) =
        for destination in destinations do
            send step destination message

    /// Sends one message to each of `count` active members, chosen at random.
    let sendToChosen (step: StepContext<'Id>) count (message: Message<'Id>) : unit =
        sendToAll step (Choosing.active step count ValueNone false) message

    /// R7.3, R14.6: asks helpers to ping a member: active ones, and only Alive ones where local health is on. Returns
    /// whom it asked.
    let askHelpers (step: StepContext<'Id>) (probed: 'Id) (message: Message<'Id>) : ResizeArray<'Id> =
        let config = &step.Rules.Config

        let helpers =
            Choosing.withContact step config.IndirectProbes (ValueSome probed) (config.MaxLocalHealth > 0)

        sendToAll step helpers message
        helpers

    /// Sends what is queued to one member, if any of it fits.
    let gossipWith (step: StepContext<'Id>) (destination: 'Id) : unit =
        let header = headerTo step destination Message.gossip
        load step &header false false

    /// R8.4: sends what is queued to `count` active members, as long as any of it fits.
    let gossipTo (step: StepContext<'Id>) count : unit =
        for destination in Choosing.withContact step count ValueNone false do
            gossipWith step destination

    /// R8.2: sends what is queued to a few active members.
    let gossip (step: StepContext<'Id>) : unit =
        sendToChosen step step.Rules.Config.IndirectProbes Message.gossip

    /// R8.3: sends custom broadcasts alone to a few active members that may have them, for as long as
    /// any are queued. As foca promises a transmission whenever a member may have it, the draw continues
    /// until enough were found or all were asked: it costs one question for each refusal.
    let broadcast (step: StepContext<'Id>) : unit =
        let mutable sent = 0
        let draw = step.Draw
        draw.Begin(0, step.State.Members.ActiveCount, step.Rules.Config.IndirectProbes)

        let mutable position = if step.State.Broadcasts.Count = 0 then -1 else draw.Next(&step.Random)

        while position >= 0 do
            let identity = step.State.Members[position].Identity

            if step.Rules.AcceptsBroadcasts identity then
                send step identity Message.broadcast
                sent <- sent + 1

            position <-
                if sent < step.Rules.Config.IndirectProbes && step.State.Broadcasts.Count > 0 then
                    draw.Next(&step.Random)
                else
                    -1
