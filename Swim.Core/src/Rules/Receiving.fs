namespace Swim.Core

open System
open Swim

/// Packets and batches of updates (R3.4, R9).
[<RequireQualifiedAccess>]
module internal Receiving =

    /// R13.5: whether an identity at our address wins over ours, which does not know of it yet.
    let private isNewerThanOurs (step: StepContext<'Id>) (identity: 'Id) =
        step.State.Connection <> ConnectionState.Defunct
        && step.Identities.WinsAddressConflict(identity, step.State.Identity)

    /// R3.4: an update about an identity at our address. Another one than ours is an identity that we gave up, or an
    /// impostor: Down, whatever its status says. If it is newer than ours, we renew (R13.5).
    let private mergeOwn (step: StepContext<'Id>) (origin: UpdateOrigin) (record: inref<MemberRecord<'Id>>) =
        if step.IsOurs record.Identity then
            OwnIdentity.update step record.Incarnation record.Status
        else
            let mayFollow = not step.DownIsFinal && isNewerThanOurs step record.Identity

            // Ours is above the rival's after this, so others learn of ours, and nothing of the rival.
            let isClaimed = mayFollow && OwnIdentity.claimed step record

            let origin =
                if origin.Disseminates && not isClaimed then
                    UpdateOrigin.identityChange
                else
                    UpdateOrigin.knownIdentityChange

            let departed = step.Departed record.Identity
            Merging.update step origin &departed |> ignore

    /// R3.4, R18.4: updates, of which so many about our own address count at the most. Returns whether a tombstone rejected any.
    let private applyUpTo
        (step: StepContext<'Id>)
        (mostOwn: int)
        (origin: UpdateOrigin)
        (updates: Span<MemberRecord<'Id>>)
        : bool =
        let mutable own = 0
        let mutable isAnyBuried = false

        for index in 0 .. updates.Length - 1 do
            let record = &updates[index]

            if not (step.IsAtOurAddress &record.Identity) then
                if (Merging.update step origin &record).IsBuried then
                    isAnyBuried <- true
            elif own < mostOwn then
                own <- own + 1
                mergeOwn step origin &record

        isAnyBuried

    /// R3.4: updates that the caller gives.
    let applyMany (step: StepContext<'Id>) origin (updates: ArraySegment<MemberRecord<'Id>>) : unit =
        applyUpTo step Int32.MaxValue origin (updates.AsSpan()) |> ignore
        ConnectionRules.adjust step ChangeCause.Gossip

    /// R9.4: merges the header of a packet as an update that says that its sender is Alive. An Announce also re-admits a
    /// forgotten member whose identity cannot renew, because that member has no other way back (R12.7). So does the Feed
    /// by which it answers our question (R12.15).
    let private mergeSender (step: StepContext<'Id>) (header: inref<PacketHeader<'Id>>) : Merged =
        let origin =
            if header.Kind = MessageKind.Announce && (step.Identities.Renew header.Source).IsNone then
                UpdateOrigin.announce
            elif header.Kind = MessageKind.Feed && Readmission.mayBeReused step header.Source then
                UpdateOrigin.announce
            else
                UpdateOrigin.gossip

        let record = MemberRecord.alive header.Source header.SourceIncarnation
        Merging.update step origin &record

    /// R5.3, R13.3: obeys a TurnUndead. Returns whether we have another identity or incarnation because of it.
    let private obey (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : bool =
        let identity = step.State.Identity
        let incarnation = step.State.Incarnation
        OwnIdentity.obey step packet.Updates
        not (step.IsOurs identity) || step.State.Incarnation <> incarnation

    /// R9.4: the sender is Down here, so its updates are not believed. R12.4: a TurnUndead is answered with one
    /// only by a member that took a new identity or incarnation because of it. R12.15: a sender that may have reused its
    /// identity is asked instead.
    let private distrust (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) =
        let mayAnswer = packet.Header.Kind <> MessageKind.TurnUndead || obey step &packet

        if mayAnswer && Readmission.mayBeReused step packet.Header.Source then
            Readmission.askSender step &packet
        elif step.Rules.Config.NotifyDownMembers && mayAnswer && not step.State.HasLeft then
            Sending.sendTurnUndead step packet.Header.Source

    /// R12.6: a member that left answers with its own Down and nothing else.
    let private answerAsLeft (step: StepContext<'Id>) (header: inref<PacketHeader<'Id>>) =
        match header.Kind with
        | MessageKind.Ping
        | MessageKind.PingReq
        | MessageKind.IndirectPing
        | MessageKind.Announce -> Sending.sendOwnDown step header.Source
        | _ -> ()

    /// R9.6: what an Active member does about each kind of message.
    let private react (step: StepContext<'Id>) (header: inref<PacketHeader<'Id>>) =
        let source = header.Source
        let named = header.Named
        let number = header.ProbeNumber

        match header.Kind with
        | MessageKind.Ping -> Sending.send step source (Message.ack number)
        | MessageKind.Announce -> Sending.send step source Message.feed
        | MessageKind.Ack ->
            Health.hear step &header

            if step.Channel = PacketChannel.Stream then
                Probing.acknowledgeOverStream step source number
            else
                Probing.acknowledge step source number
        | MessageKind.Nack ->
            Health.hear step &header
            Probing.hearNack step source number
        | MessageKind.PingReq ->
            Crashes.hearRequest step named number
            Helping.ping step source named number
        | MessageKind.IndirectPing -> Sending.send step source (Message.indirectAck named number)
        | MessageKind.IndirectAck -> Helping.forward step source named number
        | MessageKind.ForwardedAck -> Probing.acknowledgeForwarded step source named number
        | MessageKind.TurnUndead -> OwnIdentity.declaredDown step
        | _ -> ()

    /// R9.6: answers the message.
    let answer (step: StepContext<'Id>) (header: inref<PacketHeader<'Id>>) : unit =
        if step.State.HasLeft then
            answerAsLeft step &header
        elif step.State.Connection = ConnectionState.Active then
            react step &header

    /// R9.5, R9.6: the answer waits for the broadcast handler if the packet has custom broadcasts.
    let private offerBroadcasts (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) =
        for index in 0 .. packet.Broadcasts.Count - 1 do
            step.Emit(OfferBroadcast(packet.Header.Source, packet.Broadcasts[index]))

        step.Change().Unanswered <- Some packet.Header

    /// R9.3: whether the packet is meant for us. To announce it is enough to know our address.
    let private isForUs (step: StepContext<'Id>) (header: inref<PacketHeader<'Id>>) =
        step.IsOurs &header.Destination
        || (header.Kind = MessageKind.Announce && step.IsAtOurAddress &header.Destination)

    /// R19.4: where a Down is final, a packet for a newer identity at our address says that others know one. The next renewal
    /// goes above it.
    let private hearNewerLife (step: StepContext<'Id>) (header: inref<PacketHeader<'Id>>) =
        if
            step.IsAtOurAddress header.Destination
            && isNewerThanOurs step header.Destination
            && (step.Identities.Renew step.State.Identity).IsSome
        then
            let life = MemberRecord.alive header.Destination 0us
            mergeOwn step UpdateOrigin.known &life

            // In a full table the record may have taken the place of the last active member (R4.3).
            if step.State.Connection = ConnectionState.Active && step.State.Members.ActiveCount = 0 then
                ConnectionRules.adjust step ChangeCause.Gossip

    /// R9.3: whether the third member of an indirect message is at our address: under this identity, or under
    /// one that we gave up, it is us.
    let private namesUs (step: StepContext<'Id>) (header: inref<PacketHeader<'Id>>) =
        header.NamesMember && step.IsAtOurAddress &header.Named

    /// R13.6: a packet for another identity at our address. A caller that has our old name missed our renewal, and
    /// would declare us Down, so it is told who we are now.
    let private remind (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) =
        let claims = step.State.Claims
        let source = packet.Header.Source
        let isSource other = step.Identities.SameAddress(other, source)

        if
            not step.DownIsFinal
            && step.State.Connection <> ConnectionState.Defunct
            && step.IsAtOurAddress packet.Header.Destination
            && List.length claims.Reminded < AddressClaims.MaxReminders
            && not (List.exists isSource claims.Reminded)
            && Sending.sendReminder step &packet
        then
            if claims.Reminded.IsEmpty then
                step.Schedule(ResetReminders, AddressClaims.ReminderWindow)

            step.Change().Claims <- { claims with Reminded = source :: claims.Reminded }

    /// R13.6: senders may be reminded again.
    let resetReminders (step: StepContext<'Id>) : unit =
        let claims = step.State.Claims

        if not claims.Reminded.IsEmpty then
            step.Change().Claims <- { claims with Reminded = [] }

    /// R17: shared items, or a request for their contents.
    let private takeItems (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        let source = packet.Header.Source

        if step.State.Connection <> ConnectionState.Defunct then
            match packet.Header.Kind with
            | MessageKind.ItemRequest -> Answering.answerRequest step source packet.Items
            // R16.3: what we lacked in a sync that we began is known to the others.
            | MessageKind.SyncRecords ->
                Sharing.accept step source false step.State.Sync.IsJoining packet.Items
            | MessageKind.SyncReply -> Sharing.accept step source true step.State.Sync.IsJoining packet.Items
            | _ -> Sharing.accept step source true false packet.Items

    /// R13.3: a TurnUndead of an active member, which is among the first to know what we do about it.
    let private hearReason (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        if step.State.Connection = ConnectionState.Active && obey step &packet then
            Sending.send step packet.Header.Source Message.gossip

    /// R9.5: the payload of a packet whose sender is active.
    let private believe (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) =
        let kind = packet.Header.Kind
        // R13.4: the record of a TurnUndead is about us, and no update of the table.
        let isReason = kind = MessageKind.TurnUndead && not step.DownIsFinal

        if packet.Updates.Count > 0 && not isReason then
            // R16.3: what we lacked in a sync that we began is known to the others.
            let origin =
                if kind = MessageKind.SyncRecords then
                    UpdateOrigin.known
                else
                    UpdateOrigin.gossip
            // R18.4: an honest packet has one record about an address. So a forged one makes us gossip or renew once.
            if applyUpTo step 1 origin (packet.Updates.AsSpan()) then
                Readmission.askRumoured step packet.Updates

        ConnectionRules.adjust step ChangeCause.Gossip

        if step.State.AwaitingActive && step.IsOurs &packet.Header.Destination then
            ConnectionRules.acknowledge step

        if Message.carriesItems kind then
            takeItems step &packet

        if Message.isSync kind then
            Syncing.answer step &packet
        elif isReason then
            hearReason step &packet
        else
            if packet.Digest <> 0UL then
                Syncing.hearDigest step packet.Header.Source packet.Digest

            if packet.Broadcasts.Count = 0 then
                answer step &packet.Header
            else
                offerBroadcasts step &packet

    /// R9.3 to R9.6: a packet of another member.
    let private receiveFromOther (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        let header = &packet.Header
        let wasIdle = step.State.Connection = ConnectionState.Idle
        let activeBefore = step.State.Members.ActiveCount
        let ourViewAloneBefore = step.State.Members.OurViewAloneCount

        if step.DownIsFinal && not (step.IsOurs &header.Destination) then
            hearNewerLife step &header

        if not (isForUs step &header) then
            remind step &packet
        elif namesUs step &header then
            // Checked before anything is applied, so that the error leaves the state as it was.
            step.Report SwimError.IndirectForOurselves
        else
            Strangers.beginPacket step &packet
            let sender = mergeSender step &header
            Strangers.verifySender step &packet sender.HasAnswered

            if sender.HasNoRoom then
                // We know nothing of it that we could tell it.
                ()
            elif not sender.IsActive then
                distrust step &packet
            else
                if step.State.RollCall.Round > 0 then
                    CallingRoll.hear step header.Source header.Kind

                if not step.State.RollCall.Excused.IsEmpty then
                    CallingRoll.hearExcused step header.Source

                believe step &packet

                if step.State.RollCall.ReunionPeriods > 0 then
                    Reunion.recall step activeBefore ourViewAloneBefore

                // R16.4: a member that joins learns all that the first other one knows, unless that one joins too.
                if wasIdle && header.Kind <> MessageKind.Announce then
                    Syncing.join step header.Source (Reunion.isReturn step ourViewAloneBefore)

    /// R9.2 to R9.6: a decoded packet.
    let receive (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        step.Channel <- packet.Channel

        if step.IsAtOurAddress &packet.Header.Source then
            step.Report SwimError.DataFromOurselves
        else
            receiveFromOther step &packet
