namespace Swim.Core

open System
open Swim

/// How long a suspicion lasts, and who shortens it (R14.2).
[<RequireQualifiedAccess>]
module internal Suspicions =

    /// A suspicion with the sizes that follow from so many members, whose time begins now.
    let private sized
        (step: StepContext<'Id>)
        members
        first
        accusers
        isProlonged
        isUnreachable
        : Suspicion<'Id> =
        let wanted = Sizing.confirmations &step.Rules.Config members
        let shortest = Sizing.suspicion &step.Rules.Config members

        let longest =
            if wanted = 0 then
                shortest
            else
                Sizing.longestSuspicion &step.Rules.Config shortest

        Suspicion(
            first,
            accusers,
            wanted,
            wanted,
            isProlonged,
            isUnreachable,
            step.State.Token,
            shortest,
            longest
        )

    let private raised (step: StepContext<'Id>) (accuser: Accuser<'Id>) (isNew: bool) : Suspicion<'Id> =
        let members = if isNew then step.KnownMembers + 1 else step.KnownMembers
        sized step members accuser (if isNull accuser then [] else [ accuser.Identity ]) false false

    /// What to remember of a suspicion that begins. `isNew` tells whether the suspect was not active before. Without
    /// confirmations there is nothing to remember.
    let start (step: StepContext<'Id>) (record: inref<MemberRecord<'Id>>) (isNew: bool) : Suspicion<'Id> =
        if record.Status <> MemberStatus.Suspect || step.Rules.Config.SuspicionConfirmations = 0 then
            null
        else
            raised step record.Accuser isNew

    /// R7.5: the suspicion of this identity and incarnation expires after that time, if it still waits for as many
    /// confirmations.
    let private expireAfter
        (step: StepContext<'Id>)
        (identity: 'Id)
        incarnation
        confirmations
        (after: TimeSpan)
        =
        step.Schedule(ChangeSuspectToDown(identity, incarnation, confirmations, step.State.Token), after)

    /// R12.11: the timer of a suspicion that begins, or that begins again.
    let schedule
        (step: StepContext<'Id>)
        (record: inref<MemberRecord<'Id>>)
        (suspicion: Suspicion<'Id>)
        : unit =
        if isNull suspicion then
            let after = Sizing.suspicion &step.Rules.Config step.KnownMembers
            expireAfter step record.Identity record.Incarnation 0 after
        else
            expireAfter step record.Identity record.Incarnation suspicion.Wanted suspicion.Shortest

    /// Whether this accuser counts: it is active here or ours, not the suspect, and not one that was counted, under
    /// whichever identity. Neither it nor we may be in poor health (R14.3).
    let private counts (step: StepContext<'Id>) (row: inref<Row<'Id>>) (accuser: 'Id) : bool =
        let isAccuser other = step.Identities.SameAddress(other, accuser)

        if
            row.Suspicion.Confirmations >= row.Suspicion.Wanted
            || List.exists isAccuser row.Suspicion.Accusers
            || isAccuser row.Identity
            || not (Health.isTrusted step step.State.Health.Score)
        then
            false
        elif step.IsOurs accuser then
            true
        else
            let position = MemberTable.findActive step.Identities accuser step.State.Members

            position >= 0 && Health.isTrusted step (int (step.State.Members.Rows[position].Health))

    /// R14.2: the suspicion at `position` as one more member confirms it, or null if the record, which names an accuser,
    /// does not.
    let confirmed (step: StepContext<'Id>) position (record: inref<MemberRecord<'Id>>) : Suspicion<'Id> =
        let row = step.State.Members.Rows[position]

        if
            isNull row.Suspicion
            || row.Incarnation <> record.Incarnation
            || not (step.Identities.SameIdentity(row.Identity, record.Identity))
            || not (counts step &row record.Accuser.Identity)
        then
            null
        else
            row.Suspicion.ConfirmedBy record.Accuser.Identity

    /// Puts `suspicion` in the place of the one at `position`; its update waits at `slot`.
    let set (step: StepContext<'Id>) position slot (suspicion: Suspicion<'Id>) : unit =
        let row =
            { Row.withSuspicion suspicion step.State.Members.Rows[position] with
                Slot = slot
            }

        step.SetMembers(MemberTable.setRow step.Owner position &row step.State.Members)

    let private await (step: StepContext<'Id>) position (suspicion: Suspicion<'Id>) (after: TimeSpan) =
        let row = step.State.Members.Rows[position]
        set step position row.Slot suspicion
        expireAfter step row.Identity row.Incarnation suspicion.Pending after

    /// R14.2: the timer of the suspicion at `position` fired, and too few members confirmed it: it lasts until it
    /// would with one less.
    let extend (step: StepContext<'Id>) position : unit =
        let suspicion = step.State.Members.Rows[position].Suspicion
        let next = suspicion.Pending - 1
        let timeout = Suspicion.timeout suspicion.Wanted suspicion.Shortest suspicion.Longest

        await
            step
            position
            (suspicion.Awaiting(next, step.State.Token))
            (timeout next - timeout suspicion.Pending)

    /// R14.2: whether the suspicion began before we knew the cluster, as one does of which we hear while we join.
    let isOutgrown (step: StepContext<'Id>) (suspicion: Suspicion<'Id>) : bool =
        not (isNull suspicion)
        && Sizing.isOutgrown &step.Rules.Config step.KnownMembers suspicion.Wanted suspicion.Shortest

    /// R14.2: the full time of the suspicion at `position` begins again, with the sizes of now.
    let resize (step: StepContext<'Id>) position : unit =
        let row = step.State.Members.Rows[position]
        let before = row.Suspicion

        let after =
            sized step step.KnownMembers before.First before.Accusers before.IsProlonged before.IsUnreachable

        await step position after after.Shortest

    /// R14.3: whether a suspicion whose timer fired says more of us than of the suspect: no other member confirmed it
    /// in its longest time, and our own health is poor.
    let isDoubtful (step: StepContext<'Id>) (suspicion: Suspicion<'Id>) : bool =
        not (isNull suspicion)
        && suspicion.Pending = 0
        && suspicion.IsUnconfirmed
        && not suspicion.IsProlonged
        && not (Health.isTrusted step step.State.Health.Score)

    /// R14.3: the suspicion at `position` lasts for its longest time once more.
    let prolong (step: StepContext<'Id>) position : unit =
        let suspicion = step.State.Members.Rows[position].Suspicion
        await step position (suspicion.Prolonged()) suspicion.Longest
