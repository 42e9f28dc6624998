namespace Swim.Core

open Swim

/// A closed port ends a suspicion (R14.12).
///
/// A suspicion lasts for seconds because a silent member may only be slow, and a slow process still has its port. But a firewall that rejects
/// packets also reports a closed port. So the report counts only for a member that a helper has failed to reach too: a helper would have
/// reached it past a rejecting link, and no helper could have told us anything through a firewall around ourselves.
[<RequireQualifiedAccess>]
module internal Crashes =

    /// Remembers that a probe has failed for us and for a helper, as long as the suspicion of its target lasts.
    let noteFailure (step: StepContext<'Id>) (probe: Probe<'Id>) (target: MemberRecord<'Id>) : unit =
        let position = MemberTable.findActive step.Identities target.Identity step.State.Members

        if position >= 0 && not probe.Nacks.IsEmpty then
            let row = step.State.Members.Rows[position]

            if not (isNull row.Suspicion) && row.Incarnation = target.Incarnation then
                Suspicions.set step position row.Slot (row.Suspicion.Unreachable())

    /// The host reports that the port of this member is closed.
    let portClosed (step: StepContext<'Id>) (identity: 'Id) : unit =
        let position = MemberTable.findActive step.Identities identity step.State.Members

        // A mistake must be open to refutation.
        if position >= 0 && step.MayJudge && not step.DownIsFinal then
            let row = step.State.Members.Rows[position]

            // A link that has last needed helpers may be one that rejects our datagrams, whether the member runs or not.
            if not (isNull row.Suspicion) && row.Suspicion.IsUnreachable && row.LinkFaults = 0uy then
                let record = MemberRecord.down identity row.Incarnation
                Merging.update step UpdateOrigin.closedPort &record |> ignore
                ConnectionRules.adjust step ChangeCause.ClosedPort
                Merging.tellDown step identity
