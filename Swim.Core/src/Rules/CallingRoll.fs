namespace Swim.Core

open Swim

/// The roll call (R14.7). Silent helpers mean that we are cut off, or that they are gone too. One member that answers
/// tells the two apart, and if none does, we are alone either way.
[<RequireQualifiedAccess>]
module internal CallingRoll =

    /// Whether a roll call could tell more than a probe: we know two members that others may have as active.
    let isOfUse (step: StepContext<'Id>) : bool =
        step.State.HasRollCall &step.Rules.Config
        && step.State.Members.ActiveCount + step.State.Members.OurViewAloneCount > 1

    let private isAmong (step: StepContext<'Id>) (members: 'Id list) (identity: 'Id) : bool =
        members |> List.exists (fun other -> step.Identities.SameIdentity(identity, other))

    let private hasContact (step: StepContext<'Id>) (members: 'Id list) : bool =
        step.State.RollCall.Contact |> ValueOption.exists (isAmong step members)

    /// R14.8: the silent helpers of a failed probe may be gone, but for the contact, which was there a moment ago.
    let private excuse (step: StepContext<'Id>) (probe: Probe<'Id>) : unit =
        let call = step.State.RollCall
        let others = ValueOption.toList call.Contact @ probe.Nacks @ call.Excused
        let silent = probe.Helpers |> List.filter (isAmong step others >> not)

        step.Change().RollCall <-
            { call with
                Excused = List.truncate RollCall.MaxExcused (silent @ call.Excused)
            }

    /// R14.7, R14.8: what a failed probe says of us, for which R14.1 would cost `blame`.
    let weighSilence (step: StepContext<'Id>) (probe: Probe<'Id>) (blame: int) : unit =
        let wasAsked = hasContact step probe.Helpers

        match probe.Nacks with
        // The target went Down before helpers were due, so none was asked, and none was silent.
        | [] when
            probe.Helpers.IsEmpty
            && not (MemberTable.isActive step.Identities probe.Target.Value.Identity step.State.Members)
            ->
            ()
        | [] when step.State.RollCall.IsAnswered -> Health.change step (if wasAsked then blame else 1)
        | [] ->
            excuse step probe
            step.Change().RollCall <- { step.State.RollCall with Round = 1 }
        | heard :: _ ->
            let isContactSilent = wasAsked && not (hasContact step probe.Nacks)
            excuse step probe

            if wasAsked then
                Health.change step (if isContactSilent then 1 else -1)

            if isContactSilent || blame > List.length probe.Nacks then
                step.Change().RollCall <- RollCall.withContact heard step.State.RollCall

    /// R14.8: a helper that was excused is not gone. So packets are late or lost, and its silence counts after all.
    let hearExcused (step: StepContext<'Id>) (sender: 'Id) : unit =
        let call = step.State.RollCall

        if isAmong step call.Excused sender then
            let others = call.Excused |> List.filter (isAmong step [ sender ] >> not)
            step.Change().RollCall <- { call with Excused = others }
            Health.change step 1

    /// R14.8: a probe was answered, so earlier silence says nothing of us any more.
    let forgetExcused (step: StepContext<'Id>) : unit =
        if not step.State.RollCall.Excused.IsEmpty then
            step.Change().RollCall <- { step.State.RollCall with Excused = [] }

    /// A probe period is over.
    let endPeriod (step: StepContext<'Id>) : unit =
        let call = step.State.RollCall

        if call.ContactPeriods + call.ReunionPeriods > 0 then
            step.Change().RollCall <- RollCall.aged call

    /// R14.8, R14.10: a packet of an active member makes its sender the contact, but only an answer ends the roll call. The
    /// first other packet begins it again, because the network may just have come back, or the sender may be new.
    let hear (step: StepContext<'Id>) (sender: 'Id) (kind: MessageKind) : unit =
        let call = RollCall.withContact sender step.State.RollCall

        step.Change().RollCall <-
            if RollCall.isAnswer kind || not (RuleEdition.hasPatientRollCall step.State.RuleEdition) then
                { RollCall.ended call with IsAnswered = true }
            elif call.IsOneWay then
                call
            else
                { call with Round = 1; IsOneWay = true }

    /// Pings the members of this round, but for the one that is being probed. The draw of the next probe moves members
    /// only to later positions, or probes them, so it makes a pass from the first position on miss none.
    let call (step: StepContext<'Id>) (probed: int) : unit =
        let round = step.State.RollCall.Round
        let others = step.State.Members.ActiveCount
        let ping = Message.ping step.State.Probe.Number

        for call in RollCall.calls others (round - 1) .. RollCall.calls others round - 1L do
            let position = int (call % int64 others)
            let isSecondPass = call / int64 others = 1L
            let identity = step.State.Members.Rows.IdentityAt position

            if position = probed then
                ()
            elif isSecondPass && step.Rules.Config.Syncs then
                Sending.sendPingOverStream step identity ping
            else
                Sending.sendPing step identity ping

    /// A round went by without an answer.
    let endRound (step: StepContext<'Id>) : unit =
        let call = step.State.RollCall
        let others = step.State.Members.ActiveCount
        let continues = isOfUse step

        step.Change().RollCall <-
            if continues then { call with Round = call.Round + 1 } else RollCall.ended call

        if continues && RollCall.isComplete &step.Rules.Config step.State.RuleEdition others call then
            for position in others - 1 .. -1 .. max 0 (others - RollCall.DownsPerRound) do
                let known = step.State.Members[position]
                let record = MemberRecord.down known.Identity known.Incarnation
                Merging.update step UpdateOrigin.rollCall &record |> ignore

            ConnectionRules.adjust step ChangeCause.Probe
