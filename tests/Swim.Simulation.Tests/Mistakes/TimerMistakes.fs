/// Mistakes with timers and probes.
module Swim.Simulation.Tests.TimerMistakes

open Swim
open Swim.Core

let private losesGossipTimer =
    { new Mistake("R8.4", "the timer of periodic gossip is not scheduled again") with
        override _.Step(rules, state, event) =
            let step = Protocol.step rules state event

            match event with
            | TimerFired(PeriodicGossip _) -> Mistake.withoutTimers _.IsPeriodicGossip step
            | _ -> step
    }

let private losesProbeTimer =
    { new Mistake("R12.2", "no probe timer is scheduled after a change of identity") with
        override _.Step(rules, state, event) =
            let struct (after, effects) = Protocol.step rules state event

            if rules.Identities.SameIdentity(after.Identity, state.Identity) then
                struct (after, effects)
            else
                struct (after, effects) |> Mistake.withoutTimers _.IsProbeRandomMember
    }

let private probesItself =
    { new Mistake("R7.1", "a member probes itself") with
        override _.Step(rules, state, event) =
            Protocol.step rules state event
            |> Mistake.sending (fun packet ->
                if packet.Header.Kind = MessageKind.Ping then
                    { packet with Header.Destination = state.Identity }
                else
                    packet)
    }

let private suspectsCurrentIncarnation =
    { new Mistake("R7.2", "a failed probe suspects the current incarnation") with
        override _.Step(rules, state, event) =
            match event, state.Probe.Target with
            | TimerFired(ProbeRandomMember _), ValueSome target ->
                match Mistake.known rules target.Identity state with
                | ValueSome known when rules.Identities.SameIdentity(known.Identity, target.Identity) ->
                    let probe = { state.Probe with Target = ValueSome known }
                    Protocol.step rules (state |> Mistake.change (fun copy -> copy.Probe <- probe)) event
                | _ -> Protocol.step rules state event
            | _ -> Protocol.step rules state event
    }

let private asksNoHelpers =
    { new Mistake("R7.3", "no helper is asked") with
        override _.Step(rules, state, event) =
            Protocol.step rules state event
            |> Mistake.withoutPackets MessageKind.PingReq
            |> Mistake.setting (fun after -> after.Probe <- { after.Probe with Helpers = [] })
    }

let all: Mistake list =
    [
        probesItself
        suspectsCurrentIncarnation
        asksNoHelpers
        losesGossipTimer
        losesProbeTimer
    ]
