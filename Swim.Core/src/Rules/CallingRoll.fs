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

    /// R14.7, R14.8: what a failed probe says of us, for which R14.1 would cost `blame`. Helpers may be silent because they
    /// are gone too, so only the witness counts, which was there a moment ago.
    let weighSilence (step: StepContext<'Id>) (probe: Probe<'Id>) (blame: int) : unit =
        let call = step.State.RollCall

        let hasWitness (members: 'Id list) =
            call.Witness.IsSome
            && members
               |> List.exists (fun other -> step.Identities.SameIdentity(call.Witness.Value, other))

        match probe.Nacks with
        // The target went Down before helpers were due, so none was asked, and none was silent.
        | [] when
            probe.Helpers.IsEmpty
            && not (MemberTable.isActive step.Identities probe.Target.Value.Identity step.State.Members)
            ->
            ()
        | [] when call.IsAnswered -> Health.change step (if hasWitness probe.Helpers then blame else 1)
        | [] -> step.Change().RollCall <- { call with Round = 1 }
        | heard :: _ ->
            let isWitnessSilent = hasWitness probe.Helpers && not (hasWitness probe.Nacks)

            if hasWitness probe.Helpers then
                Health.change step (if isWitnessSilent then 1 else -1)

            if isWitnessSilent || blame > List.length probe.Nacks then
                step.Change().RollCall <- RollCall.withWitness heard call

    /// A probe period is over.
    let endPeriod (step: StepContext<'Id>) : unit =
        let call = step.State.RollCall

        if call.WitnessPeriods + call.ReunionPeriods > 0 then
            step.Change().RollCall <- RollCall.aged call

    /// A packet of an active member ends the roll call, and its sender is the witness.
    let hear (step: StepContext<'Id>) (sender: 'Id) : unit =
        step.Change().RollCall <-
            { RollCall.withWitness sender step.State.RollCall with
                Round = 0
                IsAnswered = true
            }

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

    /// A round went by without a packet.
    let endRound (step: StepContext<'Id>) : unit =
        let call = step.State.RollCall
        let others = step.State.Members.ActiveCount
        let continues = isOfUse step
        step.Change().RollCall <- { call with Round = (if continues then call.Round + 1 else 0) }

        if continues && RollCall.isComplete &step.Rules.Config others call.Round then
            for position in others - 1 .. -1 .. max 0 (others - RollCall.DownsPerRound) do
                let known = step.State.Members[position]
                let record = MemberRecord.down known.Identity known.Incarnation
                Merging.update step UpdateOrigin.rollCall &record |> ignore

            ConnectionRules.adjust step ChangeCause.Probe
