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

    let private isSame (step: StepContext<'Id>) (left: MemberRecord<'Id>) (right: MemberRecord<'Id>) =
        left.Status = right.Status
        && left.Incarnation = right.Incarnation
        && step.Identities.SameIdentity(left.Identity, right.Identity)

    /// R8.6: the updates for one packet with `room` bytes for them. With `about`, that record goes first, whether
    /// it is queued or not (R12.14).
    let private takeUpdates (step: StepContext<'Id>) (about: MemberRecord<'Id> voption) room =
        let chosen = step.Chosen

        let leading, left =
            match about with
            | ValueNone -> -1, room
            | ValueSome record ->
                let slot = UpdateQueue.slotOf step record.Identity -1

                if slot >= 0 && isSame step step.State.Updates.Entries[slot].Item record then
                    slot, room
                else
                    let size = step.Rules.Sizes.MemberSize &record

                    if size <= room then
                        chosen.Add record
                        -1, room - size
                    else
                        -1, room

        let struct (updates, used) = Backlog.fill step.Owner left 0 leading chosen step.State.Updates
        step.SetUpdates updates
        struct (Arrays.segment chosen, used + room - left)

    let private takeBroadcasts (step: StepContext<'Id>) (receiver: 'Id) room =
        if step.State.Broadcasts.Count > 0 && step.Rules.AcceptsBroadcasts receiver then
            let chosen = ResizeArray()

            let struct (broadcasts, _) =
                Backlog.fill step.Owner room Rules.BroadcastOverhead -1 chosen step.State.Broadcasts

            step.SetBroadcasts broadcasts
            Arrays.segment (ResizeArray(Seq.map (fun item -> item.Payload) chosen))
        else
            ArraySegment.Empty

    let private emit (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        Strangers.count step &packet
        step.Emit(Send packet)

    let private emitPacket
        (step: StepContext<'Id>)
        (header: inref<PacketHeader<'Id>>)
        updates
        broadcasts
        digest
        =
        let packet =
            {
                Header = header
                Updates = updates
                Broadcasts = broadcasts
                Digest = digest
                Extras = null
                // R16.5: an answer goes back the way that the question came.
                Channel = (if header.Kind = MessageKind.Ack then step.Channel else PacketChannel.Datagram)
            }

        emit step &packet

    let headerTo (step: StepContext<'Id>) destination (message: Message<'Id>) : PacketHeader<'Id> =
        {
            Source = step.State.Identity
            SourceIncarnation = step.State.Incarnation
            Destination = destination
            Kind = message.Kind
            Named = message.Named
            ProbeNumber = message.ProbeNumber
            Health =
                (if message.Kind = MessageKind.Ack || message.Kind = MessageKind.Nack then
                     byte step.State.Health.Score
                 else
                     0uy)
        }

    /// R18.4: what we say of ourselves to a member that may not know us, so that there is room for its answer; nothing if it
    /// does not fit.
    let private ownRecord (step: StepContext<'Id>) room =
        let record = MemberRecord.alive step.State.Identity step.State.Incarnation
        let size = step.Rules.Sizes.MemberSize &record

        if step.Rules.Config.Syncs && size <= room then
            struct (ArraySegment [| record |], size)
        else
            struct (ArraySegment.Empty, 0)

    /// R8.5, R8.6: sends a message with the updates and custom broadcasts that it carries. If `mayBeEmpty` is
    /// false and it would carry nothing, it is not sent. `about` is the record that goes first (R12.14).
    let private sendAbout
        (step: StepContext<'Id>)
        (about: MemberRecord<'Id> voption)
        mayBeEmpty
        destination
        (message: Message<'Id>)
        : unit =
        let header = headerTo step destination message

        let isAck = message.Kind = MessageKind.Ack
        let bareSize = step.Rules.Sizes.HeaderSize &header
        let headerSize = if isAck then bareSize + Packet.DigestSize else bareSize

        if headerSize > step.Rules.Config.MaxPacketSize then
            step.Report SwimError.Encode
        else
            let countSize = if message.Kind = MessageKind.Broadcast then 0 else Rules.UpdatesOverhead
            let most = Strangers.longest step destination message.Kind step.Rules.Config.MaxPacketSize
            let room = most - headerSize - countSize

            let struct (updates, used) =
                if room <= 0 then
                    struct (ArraySegment.Empty, 0)
                elif message.Kind = MessageKind.Feed then
                    Feeding.choose step destination room
                elif message.Kind = MessageKind.Announce then
                    ownRecord step room
                elif
                    Message.carriesUpdates message.Kind && (step.State.Updates.Count > 0 || about.IsSome)
                then
                    takeUpdates step about room
                else
                    struct (ArraySegment.Empty, 0)

            let broadcasts =
                if room - used > 0 && Message.carriesBroadcasts message.Kind then
                    takeBroadcasts step destination (room - used)
                else
                    ArraySegment.Empty

            // R16.2: an answer says what we know.
            let digest =
                if isAck && step.Rules.Config.Syncs && headerSize <= most then
                    step.Digest
                else
                    0UL

            // An answer to a stranger has at least its header, which is as long as that of the question (R18.4).
            if
                (mayBeEmpty || updates.Count + broadcasts.Count > 0)
                && (bareSize <= most || Message.isAnswer message.Kind)
            then
                emitPacket step &header updates broadcasts digest

    /// Sends a message with all that rides along (R8.5).
    let send (step: StepContext<'Id>) (destination: 'Id) (message: Message<'Id>) : unit =
        // A broadcast whose items do not fit any more has nothing to say.
        sendAbout step ValueNone (message.Kind <> MessageKind.Broadcast) destination message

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

    /// Pings a member.
    let sendPing (step: StepContext<'Id>) (destination: 'Id) (message: Message<'Id>) : unit =
        sendAbout step (firstFor step destination) true destination message

    /// Sends a message with this record and nothing else.
    let sendRecord (step: StepContext<'Id>) destination message (record: MemberRecord<'Id>) : unit =
        let header = headerTo step destination message

        let size =
            step.Rules.Sizes.HeaderSize &header
            + Rules.UpdatesOverhead
            + step.Rules.Sizes.MemberSize &record

        if size > step.Rules.Config.MaxPacketSize then
            step.Report SwimError.Encode
        elif
            Strangers.leavesRoomForRecord step destination
            || size <= Strangers.longest step destination message.Kind size
        then
            emitPacket step &header (ArraySegment [| record |]) ArraySegment.Empty 0UL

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
            Strangers.longest step destination kind most

    let private emitExtras (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) channel extras : unit =
        let packet = { packet with Extras = extras; Channel = channel }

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
        let packet =
            Packet.create (headerTo step destination message) ArraySegment.Empty ArraySegment.Empty

        emitExtras step &packet channel (PacketExtras.Of(null, Arrays.segment items))

    /// R16.5: pings a member over a stream, with nothing that rides along but a suspicion of it (R12.14).
    let sendPingOverStream (step: StepContext<'Id>) (destination: 'Id) (message: Message<'Id>) : unit =
        let updates =
            match firstFor step destination with
            | ValueSome record -> ArraySegment [| record |]
            | ValueNone -> ArraySegment.Empty

        let packet = Packet.create (headerTo step destination message) updates ArraySegment.Empty

        step.Emit(Send { packet with Channel = PacketChannel.Stream })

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
        let packet =
            Packet.create (headerTo step destination message) (Arrays.segment records) ArraySegment.Empty

        emitExtras step &packet channel (PacketExtras.Of(part, Arrays.segment items))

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
        let header = headerTo step asked.Header.Source message
        let fits = step.Rules.Sizes.HeaderSize &header <= Packet.size step.Rules asked

        if fits then
            emitPacket step &header ArraySegment.Empty ArraySegment.Empty 0UL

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
        let config = step.Rules.Config

        let helpers =
            Choosing.withWitness step config.IndirectProbes (ValueSome probed) (config.MaxLocalHealth > 0)

        sendToAll step helpers message
        helpers

    /// R8.4: sends what is queued to `count` active members, as long as any of it fits.
    let gossipTo (step: StepContext<'Id>) count : unit =
        for destination in Choosing.withWitness step count ValueNone false do
            sendAbout step ValueNone false destination Message.gossip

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
