namespace Swim.Core

open System.Runtime.CompilerServices
open Swim

/// Updates about other members (R2, R3).
[<RequireQualifiedAccess>]
module internal Merging =

    /// R3.2, R3.3, R12.11: starts the timers of a record that changed, and notifies the user of the change.
    let private follow
        (step: StepContext<'Id>)
        (record: inref<MemberRecord<'Id>>)
        (row: inref<Row<'Id>>)
        (event: inref<SwimEvent<'Id>>)
        : Merged =
        match record.Status with
        | MemberStatus.Down ->
            step.Schedule(RemoveDown(record.Identity, record.Incarnation), step.Rules.Config.DownLifetime)
            AskingDown.start step &record
        | MemberStatus.Suspect -> Suspicions.schedule step &record row.Suspicion
        | _ -> ()

        step.Notify event
        Merged.Known(changed = true, isActive = record.IsActive, hasAnswered = row.Remarks.HasAnswered)

    /// R12.7, R13.7: whether a tombstone at the address of this record stands against it. A tombstone rejects every
    /// identity that is not newer than the buried one, and the buried one unless it may be re-admitted or, where a
    /// Down can be refuted, has a higher incarnation.
    let private isBuried
        (step: StepContext<'Id>)
        (record: inref<MemberRecord<'Id>>)
        (origin: UpdateOrigin)
        : bool =
        match Tombstones.tryFind step.Identities record.Identity step.State.Tombstones with
        | ValueSome stone when step.Identities.SameIdentity(stone.Identity, record.Identity) ->
            not origin.ReadmitsForgotten
            && (step.DownIsFinal || record.Incarnation <= stone.Incarnation)
        | ValueSome stone -> step.Identities.WinsAddressConflict(stone.Identity, record.Identity)
        | ValueNone -> false

    /// R3.1: queues the update if it is disseminated, and returns its slot.
    let private enqueue
        (step: StepContext<'Id>)
        (record: inref<MemberRecord<'Id>>)
        slot
        (origin: UpdateOrigin)
        : int =
        if origin.Disseminates && not (Reunion.withholds step &record origin.Cause) then
            UpdateQueue.enqueue step &record slot
        else
            slot

    let private insert (step: StepContext<'Id>) (record: inref<MemberRecord<'Id>>) (origin: UpdateOrigin) =
        step.SetTombstones(Tombstones.remove step.Identities step.Owner record.Identity step.State.Tombstones)

        let slot = enqueue step &record -1 origin
        let suspicion = Suspicions.start step &record true
        let row = Row.create record slot suspicion
        step.SetMembers(MemberTable.insert step.Comparer step.Owner &step.Random row step.State.Members)
        let event = SwimEvent.added record origin.Cause
        follow step &record &row &event

    /// R2.4, R12.7, R18.4: a record at an address that the table does not have.
    let private admit
        (step: StepContext<'Id>)
        (record: inref<MemberRecord<'Id>>)
        (origin: UpdateOrigin)
        : Merged =
        if isBuried step &record origin then
            Merged.Buried
        elif Strangers.makeRoom step then
            insert step &record origin
        else
            step.Report SwimError.NoRoom
            Merged.NoRoom

    /// R2.2, R2.3: replaces the record that was found by a newer one.
    let private replace
        (step: StepContext<'Id>)
        (found: Found<'Id>)
        (record: inref<MemberRecord<'Id>>)
        (origin: UpdateOrigin)
        : Merged =
        let isSame = found.IsSame
        let before = &found.Cell
        let known = step.State.Members.Rows.RecordOf &before
        let slot = enqueue step &record before.Slot origin
        let suspicion = Suspicions.start step &record (not known.IsActive)

        // The health that a member reported and the faults of its link are remembered only while that identity is active.
        let remarks =
            if not isSame then Remarks.Of(0uy, 0uy, origin.IsOurViewAlone)
            elif record.IsActive then before.Remarks.Agreed
            else before.Remarks.Ended origin.IsOurViewAlone

        let earlier = if isSame then step.State.Members.Rows.ExtraOf &before else null
        let row = Row.make &record slot remarks (Row.extraWith suspicion earlier)

        step.SetMembers(
            MemberTable.replace step.Comparer step.Owner &step.Random found.Position &row step.State.Members
        )

        if record.IsActive && not known.IsActive then
            AskingDown.again step

            if isSame then
                Reunion.start step

        let event =
            if isSame then
                SwimEvent.revise &known &record origin.Cause
            else
                SwimEvent.renamed &known &record

        follow step &record &row &event

    /// R16.1: another member reports a Down that was our view alone until now, so the digest stops counting the member.
    let private agree (step: StepContext<'Id>) (position: int) : unit =
        let known = step.State.Members.Rows[position]
        let row = { known with Remarks = known.Remarks.Agreed }

        step.SetMembers(
            MemberTable.replace step.Comparer step.Owner &step.Random position &row step.State.Members
        )

    /// R2.2 to R2.4: decides whether a record is news, and stores it if it is. Every update passes through here, whether it
    /// comes from a packet, from the header of a packet, from a timer or from the caller.
    /// Inlining it and `update` saves an eighth of the instructions of a packet with known updates.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    let private merge
        (step: StepContext<'Id>)
        (origin: UpdateOrigin)
        (record: inref<MemberRecord<'Id>>)
        : Merged =
        let found = Finding.row step &record.Identity

        if found.Position < 0 then
            admit step &record origin
        else
            let row = &found.Cell

            if not found.IsSame then
                if step.Identities.WinsAddressConflict(row.Identity, record.Identity) then
                    Merged.Rejected
                else
                    replace step found &record origin
            elif MemberRecord.isSurpassed step.DownIsFinal row.Incarnation row.Status &record then
                replace step found &record origin
            else
                // A Down of an earlier incarnation has been refuted, so it does not agree with our view of this one.
                if
                    record.Status = MemberStatus.Down
                    && row.Remarks.IsOurViewAlone
                    && record.Incarnation = row.Incarnation
                then
                    agree step found.Position

                let isActive = MemberRecord.isActiveStatus row.Status
                Merged.Known(changed = false, isActive = isActive, hasAnswered = row.Remarks.HasAnswered)

    /// R7.5: a suspicion expired: the member is Down. Where others could confirm that and none did, it is no news for
    /// them (R14.2).
    let private declareDown (step: StepContext<'Id>) (identity: 'Id) incarnation (suspicion: Suspicion<'Id>) =
        let record = MemberRecord.normal step.DownIsFinal (MemberRecord.down identity incarnation)

        let isOurViewAlone = not (isNull suspicion) && suspicion.IsUnconfirmed
        let origin = if isOurViewAlone then UpdateOrigin.ownTimer else UpdateOrigin.timer
        merge step origin &record |> ignore

    /// R7.5: tells a member that it is Down by this very step.
    let tellDown (step: StepContext<'Id>) (identity: 'Id) : unit =
        if step.Rules.Config.NotifyDownMembers then
            Sending.sendTurnUndead step identity

    /// R14.2: a record that changes nothing may confirm a suspicion. It is passed on then, so that the others count
    /// it too; and if the time that holds with one more confirmation is over, the suspicion expires now. Time under an
    /// old token does not count (R7.5).
    let private confirm (step: StepContext<'Id>) (origin: UpdateOrigin) (record: inref<MemberRecord<'Id>>) =
        let position = MemberTable.findActive step.Identities record.Identity step.State.Members

        if position >= 0 then
            let suspicion = Suspicions.confirmed step position &record

            if not (isNull suspicion) then
                let slot = step.State.Members.Rows[position].Slot
                Suspicions.set step position (enqueue step &record slot origin) suspicion

                if
                    suspicion.Confirmations > suspicion.Pending
                    && step.IsCurrent suspicion.Token
                    && not (Suspicions.isOutgrown step suspicion)
                    && step.MayJudge
                then
                    declareDown step record.Identity record.Incarnation suspicion
                    tellDown step record.Identity

    /// R13.2, R14.2: the record as the protocol keeps it.
    let private normal (step: StepContext<'Id>) (record: inref<MemberRecord<'Id>>) : MemberRecord<'Id> =
        let known = MemberRecord.normal step.DownIsFinal record

        if
            not (isNull known.Accuser)
            && (known.Status <> MemberStatus.Suspect || step.Rules.Config.SuspicionConfirmations = 0)
        then
            { known with Accuser = null }
        else
            known

    /// R2, R3: merges one update about another member into the table.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    let update (step: StepContext<'Id>) (origin: UpdateOrigin) (update: inref<MemberRecord<'Id>>) : Merged =
        // Most updates are already as the protocol keeps them and accuse no member, so they are merged without a copy.
        if update.IsActive && update.Incarnation < MemberRecord.Highest && isNull update.Accuser then
            merge step origin &update
        else
            let record = normal step &update
            let merged = merge step origin &record

            if not merged.Changed && not (isNull record.Accuser) then
                confirm step origin &record

            merged

    /// R7.2: a probe of `target` failed: it is Suspect with the incarnation it had when the probe
    /// began, if it is still known.
    let suspect (step: StepContext<'Id>) (target: MemberRecord<'Id>) : unit =
        match MemberTable.tryFind step.Identities target.Identity step.State.Members with
        | ValueSome known when step.Identities.SameIdentity(known.Identity, target.Identity) ->
            let record = MemberRecord.accused target.Identity target.Incarnation step.State.Identity
            update step UpdateOrigin.probe &record |> ignore
        | _ -> ()

    /// R7.5: the timer of the suspicion at `position` fired.
    let private expireAt (step: StepContext<'Id>) position (token: uint64) : unit =
        let row = step.State.Members.Rows[position]
        let suspicion = row.Suspicion

        if not (step.IsCurrent token && step.MayJudge) then
            // The suspicion was raised under an old token, or we judge no other member: it is neither carried out
            // nor lost, and its full time begins again (R12.11).
            let record = Row.record &row

            if isNull suspicion then
                Suspicions.schedule step &record null
            else
                let again = suspicion.Awaiting(suspicion.Wanted, step.State.Token)
                Suspicions.set step position row.Slot again
                Suspicions.schedule step &record again
        elif Suspicions.isOutgrown step suspicion then
            Suspicions.resize step position
        elif Suspicions.isDoubtful step suspicion then
            Suspicions.prolong step position
        elif isNull suspicion || suspicion.Confirmations >= suspicion.Pending then
            declareDown step row.Identity row.Incarnation suspicion
            ConnectionRules.adjust step ChangeCause.Timer
            tellDown step row.Identity
        else
            Suspicions.extend step position
            Reunion.remindSuspect step &row

    /// R7.5, R12.1, R12.13: a suspicion expired. Only a record that is still Suspect, of that identity and
    /// that incarnation, becomes Down, and only if it still waits for so many confirmations (R14.2); the member that
    /// becomes Down by this very step is told.
    let expire (step: StepContext<'Id>) (identity: 'Id) incarnation confirmations (token: uint64) : unit =
        let position = MemberTable.findActive step.Identities identity step.State.Members

        if position >= 0 then
            let row = step.State.Members.Rows[position]

            if
                row.Status = MemberStatus.Suspect
                && row.Incarnation = incarnation
                && (isNull row.Suspicion || row.Suspicion.Pending = confirmations)
            then
                expireAt step position token
