namespace Swim.Core

open System.Runtime.CompilerServices
open Swim

/// Updates about other members (R2, R3).
[<RequireQualifiedAccess>]
module internal Merging =

    let private nothing =
        { Changed = false; IsActive = false; HasAnswered = false; HasNoRoom = false }

    /// An update about the identity of this row was no news.
    let unchanged (row: inref<Cell<'Id>>) : Merged =
        { nothing with
            IsActive = MemberRecord.isActiveStatus row.Status
            HasAnswered = row.Remarks.HasAnswered
        }

    /// R3.2, R12.11: the timers of a record that is Suspect or Down.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let private startTimers
        (step: StepContext<'Id>)
        (record: inref<MemberRecord<'Id>>)
        (suspicion: Suspicion<'Id>)
        : unit =
        match record.Status with
        | MemberStatus.Down ->
            step.Schedule(RemoveDown(record.Identity, record.Incarnation), step.Rules.Config.RemoveDownAfter)
            AskingDown.start step &record
        | MemberStatus.Suspect -> Suspicions.schedule step &record suspicion
        | _ -> ()

    /// R3.1 to R3.3: what follows from a changed record, whose event the outbox is making.
    let private follow
        (step: StepContext<'Id>)
        (record: inref<MemberRecord<'Id>>)
        (suspicion: Suspicion<'Id>)
        (remarks: Remarks)
        : Merged =
        if record.Status <> MemberStatus.Alive then
            startTimers step &record suspicion

        step.Outbox.Notify()

        { nothing with
            Changed = true
            IsActive = record.IsActive
            HasAnswered = remarks.HasAnswered
        }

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
        if origin.Disseminates && not (Reunion.withholds step &record) then
            UpdateQueue.enqueue step &record slot
        else
            slot

    let private insert (step: StepContext<'Id>) (record: inref<MemberRecord<'Id>>) (origin: UpdateOrigin) =
        step.SetTombstones(Tombstones.remove step.Identities step.Owner record.Identity step.State.Tombstones)

        let slot = enqueue step &record -1 origin
        let suspicion = Suspicions.start step &record true
        let row = Row.create record slot suspicion
        step.SetMembers(MemberTable.insert step.Comparer step.Owner &step.Random row step.State.Members)
        step.Outbox.Event <- SwimEvent.added record origin.Cause
        follow step &record suspicion row.Remarks

    /// R2.4, R12.7, R18.4: a record at an address that the table does not have.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let private admit
        (step: StepContext<'Id>)
        (record: inref<MemberRecord<'Id>>)
        (origin: UpdateOrigin)
        : Merged =
        if isBuried step &record origin then
            nothing
        elif Strangers.makeRoom step then
            insert step &record origin
        else
            step.Report SwimError.NoRoom
            { nothing with HasNoRoom = true }

    /// Puts a record in the place of the row `before`, which is at `position`, and queues it. Returns its suspicion.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    let private store
        (step: StepContext<'Id>)
        (position: int)
        (before: inref<Cell<'Id>>)
        (isSame: bool)
        (record: inref<MemberRecord<'Id>>)
        (remarks: Remarks)
        (origin: UpdateOrigin)
        : Suspicion<'Id> =
        let members = step.State.Members
        let wasActive = position < members.ActiveCount
        let slot = enqueue step &record before.Slot origin
        let suspicion = Suspicions.start step &record (not wasActive)
        let kept = if isSame then members.Rows.ExtraOf &before else null
        let extra = if isNull kept && isNull suspicion then null else Row.extraAfter suspicion kept

        step.SetMembers(
            MemberTable.replace
                step.Comparer
                step.Owner
                &step.Random
                position
                isSame
                &record
                slot
                remarks
                extra
                members
        )

        if record.IsActive && not wasActive then
            AskingDown.again step

            if isSame then
                Reunion.start step

        suspicion

    /// R2.2: a record that supersedes the row `before` of the same identity.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let private revise
        (step: StepContext<'Id>)
        (position: int)
        (before: inref<Cell<'Id>>)
        (record: inref<MemberRecord<'Id>>)
        (origin: UpdateOrigin)
        : Merged =
        let incarnation = before.Incarnation
        let status = before.Status
        let accuser = step.State.Members.Rows.AccuserOf &before

        // What a member told us, and what its link did, holds for as long as it is active.
        let remarks =
            if record.IsActive then
                before.Remarks.Agreed
            else
                before.Remarks.Ended origin.IsOurViewAlone

        let suspicion = store step position &before true &record remarks origin
        SwimEvent.revise &step.Outbox.Event incarnation status accuser &record origin.Cause
        follow step &record suspicion remarks

    /// R16.1: others say of a member what was our view alone until now.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let private agree (step: StepContext<'Id>) position : unit =
        let known = step.State.Members.Rows[position]
        let row = { known with Remarks = known.Remarks.Agreed }

        step.SetMembers(
            MemberTable.replaceRow step.Comparer step.Owner &step.Random position &row step.State.Members
        )

    /// R2.3: a record of another identity than the one at its address.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let private contest
        (step: StepContext<'Id>)
        (position: int)
        (record: inref<MemberRecord<'Id>>)
        (origin: UpdateOrigin)
        : Merged =
        let row = &step.State.Members.Rows.Cells.Reference position

        if step.Identities.WinsAddressConflict(row.Identity, record.Identity) then
            nothing
        else
            let known = step.State.Members[position]
            let remarks = Remarks.Of(0uy, 0uy, origin.IsOurViewAlone)
            let suspicion = store step position &row false &record remarks origin
            step.Outbox.Event <- SwimEvent.renamed &known &record
            follow step &record suspicion remarks

    /// R2.2: a record of the identity that the row at `position` has.
    let inline private mergeInto
        (step: StepContext<'Id>)
        (position: int)
        (row: inref<Cell<'Id>>)
        (record: inref<MemberRecord<'Id>>)
        (origin: UpdateOrigin)
        : Merged =
        if MemberRecord.isSurpassed step.DownIsFinal row.Incarnation row.Status &record then
            revise step position &row &record origin
        else
            // A late Down of an earlier incarnation was refuted, and says nothing of this one.
            if
                record.Status = MemberStatus.Down
                && row.Remarks.IsOurViewAlone
                && record.Incarnation = row.Incarnation
            then
                agree step position

            unchanged &row

    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let private merge
        (step: StepContext<'Id>)
        (origin: UpdateOrigin)
        (record: inref<MemberRecord<'Id>>)
        : Merged =
        let position = Finding.search step &record.Identity

        if position < 0 then
            admit step &record origin
        else
            let row = &step.State.Members.Rows.Cells.Reference position

            if step.Comparer.IsSame(&row.Identity, &record.Identity) then
                mergeInto step position &row &record origin
            else
                contest step position &record origin

    /// The same without a search, for a member that was found lately.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    let private mergeHinted
        (step: StepContext<'Id>)
        (origin: UpdateOrigin)
        (record: inref<MemberRecord<'Id>>)
        : Merged =
        let cells = step.State.Members.Rows.Cells
        let position = step.Hints.Find(step.Comparer.HashOf &record.Identity)

        if uint32 position >= uint32 cells.Count then
            merge step origin &record
        else
            let row = &cells.Reference position

            if step.Comparer.IsSame(&row.Identity, &record.Identity) then
                mergeInto step position &row &record origin
            else
                merge step origin &record

    /// R7.5: a suspicion expired: the member is Down. Where others could confirm that and none did, it is no news for
    /// them (R14.2).
    let private declareDown (step: StepContext<'Id>) (identity: 'Id) incarnation (suspicion: Suspicion<'Id>) =
        let record = MemberRecord.normal step.DownIsFinal (MemberRecord.down identity incarnation)

        let isOurViewAlone = not (isNull suspicion) && suspicion.IsUnconfirmed
        let origin = if isOurViewAlone then UpdateOrigin.ownTimer else UpdateOrigin.timer
        merge step origin &record |> ignore

    /// R7.5: tells a member that it is Down by this very step.
    let private tellDown (step: StepContext<'Id>) (identity: 'Id) : unit =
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

    /// An update that may not be as the protocol keeps it, or may confirm a suspicion.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    let private mergeUnusual
        (step: StepContext<'Id>)
        (origin: UpdateOrigin)
        (update: inref<MemberRecord<'Id>>)
        : Merged =
        let record = normal step &update
        let merged = merge step origin &record

        if not merged.Changed && not (isNull record.Accuser) then
            confirm step origin &record

        merged

    /// R2, R3: merges one update about another member into the table.
    [<MethodImpl(MethodImplOptions.AggressiveInlining)>]
    let update (step: StepContext<'Id>) (origin: UpdateOrigin) (update: inref<MemberRecord<'Id>>) : Merged =
        if update.Status = MemberStatus.Alive && update.Incarnation < MemberRecord.Highest then
            mergeHinted step origin &update
        else
            mergeUnusual step origin &update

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
