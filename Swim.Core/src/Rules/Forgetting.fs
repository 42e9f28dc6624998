namespace Swim.Core

open Swim

/// The end of Down records, and of their tombstones (R7.6, R12.7).
[<RequireQualifiedAccess>]
module internal Forgetting =

    /// R7.6, R12.7: forgets a member that is still Down at that incarnation, and leaves a tombstone.
    let forget (step: StepContext<'Id>) (identity: 'Id) (incarnation: uint16) : unit =
        let position = MemberTable.find step.Identities identity step.State.Members

        if position >= 0 then
            let known = step.State.Members[position]

            if
                known.Status = MemberStatus.Down
                && known.Incarnation = incarnation
                && step.Identities.SameIdentity(known.Identity, identity)
            then
                // What is Down in our view alone may become known again from the others at any time.
                if not (step.State.Members.Rows[position].Remarks.IsOurViewAlone) then
                    step.Schedule(
                        RemoveTombstone step.State.Tombstones.NextSequence,
                        step.Rules.Config.TraceLifetime
                    )

                    step.SetTombstones(Tombstones.add step.Identities step.Owner known step.State.Tombstones)

                // R12.15: a Down that still waits here, because we are Idle or Defunct, would end the member after its return.
                if Readmission.hasNoOtherWay step identity incarnation then
                    UpdateQueue.withdrawUpdate step identity

                step.SetMembers(MemberTable.remove step.Owner position step.State.Members)
                step.Notify(SwimEvent.removed known ChangeCause.Timer)

    /// R12.7: a tombstone expires.
    let expireTombstone (step: StepContext<'Id>) (sequence: uint64) : unit =
        step.SetTombstones(Tombstones.expire step.Identities step.Owner sequence step.State.Tombstones)
