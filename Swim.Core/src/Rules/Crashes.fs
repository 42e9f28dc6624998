namespace Swim.Core

open Swim

/// Closed ports begin and end a suspicion (R14.12, R14.13).
///
/// A suspicion lasts for seconds because a silent member may only be slow. A slow process still has its port, so a closed port indicates a crash. But a
/// firewall that rejects packets also reports a closed port. The report therefore counts only if another member has failed to reach the suspect too. That
/// member would have got past one rejecting link, and could not have told us so through a firewall around ourselves.
[<RequireQualifiedAccess>]
module internal Crashes =

    /// The number of a `PingReq` that asks a helper to check the ports of its target. With syncs, probes have random numbers (R18.4).
    [<Literal>]
    let CheckNumber = 0u

    let private markUnreachable (step: StepContext<'Id>) (position: int) : unit =
        let row = step.State.Members.Rows[position]

        if not (isNull row.Suspicion) then
            Suspicions.set step position row.Slot (row.Suspicion.Unreachable())

    /// Remembers that a probe has failed for us and for a helper, as long as the suspicion of its target lasts.
    let noteFailure (step: StepContext<'Id>) (probe: Probe<'Id>) (target: MemberRecord<'Id>) : unit =
        let position = MemberTable.findActive step.Identities target.Identity step.State.Members

        if
            position >= 0
            && not probe.Nacks.IsEmpty
            && step.State.Members.Rows[position].Incarnation = target.Incarnation
        then
            markUnreachable step position

    /// R14.13: remembers that another member has found the ports of a suspect closed, if its `PingReq` says so.
    let hearRequest (step: StepContext<'Id>) (target: 'Id) (number: uint32) : unit =
        if
            number = CheckNumber
            && step.Rules.Config.Syncs
            && RuleEdition.hasWatch step.State.RuleEdition
        then
            let position = MemberTable.findActive step.Identities target step.State.Members

            if position >= 0 then
                markUnreachable step position

    /// Returns the position of an active member whose closed port we may believe, or -1. The report may be wrong, so the member must be able to refute
    /// being Down. And a link that has recently needed helpers may reject our datagrams although the member runs.
    let private findJudged (step: StepContext<'Id>) (identity: 'Id) : int =
        let position = MemberTable.findActive step.Identities identity step.State.Members

        if
            position >= 0
            && step.MayJudge
            && not step.DownIsFinal
            && step.State.Members.Rows[position].LinkFaults = 0uy
        then
            position
        else
            -1

    let private declareDown (step: StepContext<'Id>) (identity: 'Id) (incarnation: uint16) : unit =
        let record = MemberRecord.down identity incarnation
        Merging.update step UpdateOrigin.closedPort &record |> ignore
        ConnectionRules.adjust step ChangeCause.ClosedPort
        Merging.tellDown step identity

    /// Handles the host's report that a member's port is closed: declares the member Down if it is a suspect that another member has failed to reach too.
    let portClosed (step: StepContext<'Id>) (identity: 'Id) : unit =
        let position = findJudged step identity

        if position >= 0 then
            let row = step.State.Members.Rows[position]

            if not (isNull row.Suspicion) && row.Suspicion.IsUnreachable then
                declareDown step identity row.Incarnation

    /// R14.13: handles the host's report that a watched member's ports are closed. Helpers give the verdict, unless there is no third member.
    let suspectCrash (step: StepContext<'Id>) (identity: 'Id) : unit =
        let position = findJudged step identity

        if position >= 0 then
            let incarnation = step.State.Members.Rows[position].Incarnation
            let isAlone = step.State.Members.ActiveCount = 1
            let record = MemberRecord.accused identity incarnation step.State.Identity
            Merging.update step UpdateOrigin.closedPort &record |> ignore

            if isAlone then
                declareDown step identity incarnation
            else
                Sending.askHelpers step identity (Message.pingReq identity CheckNumber) |> ignore
