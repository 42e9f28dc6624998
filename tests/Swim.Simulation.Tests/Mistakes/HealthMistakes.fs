/// Mistakes with local health, helpers and links (R14.1, R14.5 to R14.9), and with sizes (R15).
module Swim.Simulation.Tests.HealthMistakes

open Swim
open Swim.Core

let private exceedsWorstHealth =
    Mistake.configured "R14.1" "local health exceeds its bound" (fun config ->
        { config with
            MaxLocalHealth = config.MaxLocalHealth + sign config.MaxLocalHealth
        })

let private keepsHealth =
    { new Mistake("R14.1", "a failed probe does not make health worse") with
        override _.Step(rules, state, event) =
            let step = Protocol.step rules state event

            match event with
            | TimerFired(ProbeRandomMember _) ->
                step
                |> Mistake.setting (fun after ->
                    let score = min state.Health.Score after.Health.Score
                    after.Health <- { after.Health with Score = score })
            | _ -> step
    }

let private keepsProbePeriod =
    { new Mistake("R14.1", "poor health does not stretch the probe period") with
        override _.Step(rules, state, event) =
            Protocol.step rules state event
            |> Mistake.collect (function
                | Schedule(ProbeRandomMember token, _) ->
                    [ Schedule(ProbeRandomMember token, rules.Config.ProbePeriod) ]
                | effect -> [ effect ])
    }

let private countsNackTwice =
    { new Mistake("R14.1", "a Nack that arrives twice counts twice") with
        override _.Step(rules, state, event) =
            let step = Protocol.step rules state event

            match event with
            | PacketReceived packet when
                packet.Header.Kind = MessageKind.Nack
                && packet.Header.ProbeNumber = state.Probe.Number
                && state.Probe.Nacks
                   |> List.exists (fun helper -> rules.Identities.SameIdentity(helper, packet.Header.Source))
                ->
                step
                |> Mistake.setting (fun after ->
                    let nacks = packet.Header.Source :: after.Probe.Nacks
                    after.Probe <- { after.Probe with Nacks = nacks })
            | _ -> step
    }

let private nacksAnswered =
    { new Mistake("R14.1", "a helper sends a Nack although the target answered") with
        override _.Step(rules, state, event) =
            let step = Protocol.step rules state event

            match event with
            | PacketReceived packet when packet.Header.Kind = MessageKind.IndirectAck ->
                step
                |> Mistake.setting (fun after ->
                    after.Health <- { after.Health with Helped = state.Health.Helped })
            | _ -> step
    }

let private judgesLinksAtOnce =
    { new Mistake("R14.5", "one probe that only helpers answered impairs the link") with
        override _.Step(rules, state, event) =
            match event, state.Probe.Target with
            | TimerFired(ProbeRandomMember _), ValueSome target when state.Probe.Answer = ProbeAnswer.Indirect ->
                let position = MemberTable.findActive rules.Identities target.Identity state.Members

                if position < 0 then
                    Protocol.step rules state event
                else
                    let row =
                        { state.Members.Rows[position] with
                            Remarks = Remarks.Of(0uy, LocalHealth.MaxLinkFaults - 1uy, false)
                        }

                    let members = MemberTable.setRow (Owner()) position &row state.Members
                    Protocol.step rules (state |> Mistake.change (fun copy -> copy.Members <- members)) event
            | _ -> Protocol.step rules state event
    }

let private asksSuspects =
    { new Mistake("R14.6", "Suspect members are asked to help") with
        override _.Step(rules, state, event) =
            match event with
            | TimerFired(SendIndirectProbe _) ->
                let config = { rules.Config with MaxLocalHealth = 0 }
                Protocol.step { rules with Config = config } state event
            | _ -> Protocol.step rules state event
    }

/// Takes the steps of some events as if there were no roll call, witness or reunion.
let private overlooksRollCall rule name (isPacket: bool) =
    { new Mistake(rule, name) with
        override _.Step(rules, state, event) =
            let having call = Mistake.change (fun (copy: State<'Id>) -> copy.RollCall <- call)

            let isOverlooked =
                match event with
                | PacketReceived _ -> isPacket
                | TimerFired(SendIndirectProbe _) -> not isPacket
                | _ -> false

            if isOverlooked then
                Protocol.step rules (having RollCall.none state) event
                |> Mistake.ending (having state.RollCall)
            else
                Protocol.step rules state event
    }

let private ignoresClusterSize =
    Mistake.configured "R15.1" "the size of the cluster does not limit transmissions" (fun config ->
        { config with TransmissionMultiplier = 0 })

let private losesQuestionTimer =
    { new Mistake("R15.2", "the timer that asks Down members is lost") with
        override _.Step(rules, state, event) =
            Protocol.step rules state event |> Mistake.withoutTimers _.IsAskDown
    }

let all: Mistake list =
    [
        exceedsWorstHealth
        keepsHealth
        keepsProbePeriod
        countsNackTwice
        nacksAnswered
        judgesLinksAtOnce
        asksSuspects
        overlooksRollCall "R14.7" "a packet does not end the roll call" true
        overlooksRollCall "R14.8" "the witness is not asked to help" false
        ignoresClusterSize
        losesQuestionTimer
    ]
