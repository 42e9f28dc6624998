namespace Swim.Core

open Swim

/// A closed port ends a suspicion (R14.12).
///
/// A suspicion lasts for seconds because a silent member may only be slow. A slow process still has its port, so a closed port indicates a crash. But a
/// firewall that rejects packets also reports a closed port. The report therefore counts only if a helper, which probes on our behalf, has failed to reach the
/// member too. A helper would have got past one rejecting link, and no helper could have answered us through a firewall around ourselves.
[<RequireQualifiedAccess>]
module internal Crashes =

    /// Remembers that a probe has failed for us and for a helper, as long as the suspicion of its target lasts.
    let noteFailure (step: StepContext<'Id>) (probe: Probe<'Id>) (target: MemberRecord<'Id>) : unit =
        let position = MemberTable.findActive step.Identities target.Identity step.State.Members

        if position >= 0 && not probe.Nacks.IsEmpty then
            let row = step.State.Members.Rows[position]

            if not (isNull row.Suspicion) && row.Incarnation = target.Incarnation then
                Suspicions.set step position row.Slot (row.Suspicion.Unreachable())

    /// Handles the host's report that a member's port is closed: declares the member Down if it is a suspect that a helper has failed to reach too.
    let portClosed (step: StepContext<'Id>) (identity: 'Id) : unit =
        let position = MemberTable.findActive step.Identities identity step.State.Members

        // The report may be wrong, so it counts only if the member could refute being Down.
        if position >= 0 && step.MayJudge && not step.DownIsFinal then
            let row = step.State.Members.Rows[position]

            // Ignore the report if the link has recently needed helpers, because such a link may reject our datagrams although the member runs.
            if not (isNull row.Suspicion) && row.Suspicion.IsUnreachable && row.LinkFaults = 0uy then
                let record = MemberRecord.down identity row.Incarnation
                Merging.update step UpdateOrigin.closedPort &record |> ignore
                ConnectionRules.adjust step ChangeCause.ClosedPort
                Merging.tellDown step identity
