namespace Swim.Core

open Swim

/// The return of a forgotten member that has reused its identity (R12.15). Its packets look like delayed ones, and the gossip
/// about it looks like stale gossip. So a member that holds its tombstone believes neither, and asks the member itself.
[<RequireQualifiedAccess>]
module internal Readmission =

    /// Whether an identity that was Down at this incarnation can pass its tombstone neither by renewing nor by refuting.
    let hasNoOtherWay (step: StepContext<'Id>) (identity: 'Id) (incarnation: uint16) : bool =
        RuleEdition.hasReadmission step.State.RuleEdition
        && (step.DownIsFinal || incarnation = MemberRecord.Highest)
        && (step.Identities.Renew identity).IsNone

    /// Whether exactly this identity has a tombstone that only its own word can lift.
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

    /// Answers a packet whose sender may have been reused.
    let askSender (step: StepContext<'Id>) (packet: inref<Packet<'Id>>) : unit =
        let source = packet.Header.Source

        let isFarewell (record: MemberRecord<'Id>) =
            not record.IsActive && step.Identities.SameIdentity(record.Identity, source)

        // A member that left answers each question with its own Down (R12.6), so asking again would never end.
        if not (Seq.exists isFarewell packet.Updates) then
            ask step source

            // The sender would otherwise suspect us. With syncs it repeats the Ping over a stream (R16.5), and a stranger's
            // datagram has no room for a second answer (R18.4).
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

    /// What a sync answers to an active record at the address of a buried identity that may have been reused. The tombstone's Down
    /// would end that member again at those that have readmitted it, so the answer is one that can be refuted.
    let doubt (step: StepContext<'Id>) (buried: 'Id) (told: MemberRecord<'Id>) : MemberRecord<'Id> voption =
        let record = MemberRecord.normal step.DownIsFinal told

        let isNewer =
            not (step.Identities.SameIdentity(record.Identity, buried))
            && step.Identities.WinsAddressConflict(record.Identity, buried)

        if isNewer then
            // It lacked only room in the table (R18.4), and the tombstone says nothing about it.
            ValueNone
        elif record.Status = MemberStatus.Suspect && not step.DownIsFinal then
            ValueSome(MemberRecord.down record.Identity record.Incarnation)
        else
            ValueSome(MemberRecord.suspect record.Identity record.Incarnation)
