namespace Swim.Core

open Swim

/// R12.15: the return of a forgotten member that has reused its identity. Its packets look like delayed packets, and the gossip about it looks stale. So a
/// member that has a tombstone (the record of a forgotten Down member) for that identity believes neither, and asks the returning member directly.
[<RequireQualifiedAccess>]
module internal Readmission =

    /// Whether an identity that was Down at this incarnation can overcome its tombstone neither by renewing the identity nor by refuting.
    let hasNoOtherWay (step: StepContext<'Id>) (identity: 'Id) (incarnation: uint16) : bool =
        RuleEdition.hasReadmission step.State.RuleEdition
        && (step.DownIsFinal || incarnation = MemberRecord.Highest)
        && (step.Identities.Renew identity).IsNone

    /// Whether exactly this identity has a tombstone that only a message from the member itself can lift.
    let mayBeReused (step: StepContext<'Id>) (identity: 'Id) : bool =
        match Tombstones.tryFind step.Identities identity step.State.Tombstones with
        | ValueSome stone ->
            step.Identities.SameIdentity(stone.Identity, identity)
            && hasNoOtherWay step identity stone.Incarnation
        | ValueNone -> false

    /// Asks a member whether it takes part. Members of each release, and those of foca, answer that with a Feed. A Defunct
    /// member does not ask, because its Announce would lift its own tombstone at the receiver.
    let private ask (step: StepContext<'Id>) (identity: 'Id) : unit =
        if step.State.Connection <> ConnectionState.Defunct then
            Sending.send step identity Message.announce

    /// Handles a packet whose sender may have reused its identity: asks the sender whether it takes part, and may acknowledge its Ping.
    let askSender (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        let source = packet.Header.Source

        let isFarewell (record: MemberRecord<'Id>) =
            not record.IsActive && step.Identities.SameIdentity(record.Identity, source)

        // A member that left answers each question with its own Down (R12.6), so asking again would never end.
        if not (Seq.exists isFarewell packet.Updates) then
            ask step source

            // Acknowledge a Ping, because the sender would otherwise suspect us. With syncs the sender repeats the Ping over a stream (R16.5), and an unknown
            // sender's datagram has no room for a second answer (R18.4).
            if
                packet.Header.Kind = MessageKind.Ping
                && step.State.Connection <> ConnectionState.Defunct
                && not step.Rules.Config.Syncs
            then
                Sending.send step source (Message.ack packet.Header.ProbeNumber)

    /// Asks the first member that these updates call active and that may have been reused. One question for each packet keeps
    /// a forged packet from causing many.
    let askRumoured (step: StepContext<'Id>) (updates: System.ArraySegment<MemberRecord<'Id>>) : unit =
        let isRumoured (record: MemberRecord<'Id>) =
            record.IsActive
            && mayBeReused step record.Identity
            && not (step.IsAtOurAddress record.Identity)

        updates |> Seq.tryFind isRumoured |> Option.iter (fun record -> ask step record.Identity)

    /// Returns what a sync answers to an active record at an address whose tombstoned identity may have been reused. The answer is a record that the member can
    /// refute, because the tombstone's Down would end the member again at the peers that have readmitted it.
    let doubt (step: StepContext<'Id>) (buried: 'Id) (told: MemberRecord<'Id>) : MemberRecord<'Id> voption =
        let record = MemberRecord.normal step.DownIsFinal told

        let isNewer =
            not (step.Identities.SameIdentity(record.Identity, buried))
            && step.Identities.WinsAddressConflict(record.Identity, buried)

        if isNewer then
            // The newer identity lacked only room in the table (R18.4), and the tombstone says nothing about it.
            ValueNone
        elif record.Status = MemberStatus.Suspect && not step.DownIsFinal then
            ValueSome(MemberRecord.down record.Identity record.Incarnation)
        else
            ValueSome(MemberRecord.suspect record.Identity record.Incarnation)
