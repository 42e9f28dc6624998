/// Mistakes with suspicions that others confirm (R14.2, R14.3).
module Swim.Simulation.Tests.SuspicionMistakes

open Swim
open Swim.Core

let private skipsLongestTime =
    { new Mistake("R14.2", "a suspicion that no member confirmed expires early") with
        override _.Step(rules, state, event) =
            match event with
            | TimerFired(ChangeSuspectToDown(suspect, incarnation, confirmations, token)) ->
                let expiring (suspicion: Suspicion<'Id>) =
                    if suspicion.Pending = confirmations then
                        suspicion.Awaiting(0, token)
                    else
                        suspicion

                Protocol.step
                    rules
                    (Mistake.changeSuspicion rules suspect expiring state)
                    (TimerFired(ChangeSuspectToDown(suspect, incarnation, 0, token)))
            | _ -> Protocol.step rules state event
    }

/// The suspicion as if no other member could confirm it, if its last timer is pending and none did.
let private unconfirmable (suspicion: Suspicion<'Id>) =
    if suspicion.Pending > 0 || suspicion.Confirmations > 0 then
        suspicion
    else
        Suspicion(
            suspicion.First,
            suspicion.Accusers,
            0,
            0,
            suspicion.IsProlonged,
            suspicion.Token,
            suspicion.Shortest,
            suspicion.Longest
        )

let private tellsUnconfirmedDown =
    { new Mistake("R14.2", "others are told of a Down that none of them confirmed") with
        override _.Step(rules, state, event) =
            match event with
            | TimerFired(ChangeSuspectToDown(suspect, _, 0, _)) ->
                Protocol.step rules (Mistake.changeSuspicion rules suspect unconfirmable state) event
            | _ -> Protocol.step rules state event
    }

let private trustsPoorHealth =
    { new Mistake("R14.3", "a member in poor health counts confirmations") with
        override _.Step(rules, state, event) =
            let config = { rules.Config with AccountableAccusers = false }

            match event with
            | PacketReceived _
            | ApplyMany _ -> Protocol.step { rules with Config = config } state event
            | _ -> Protocol.step rules state event
    }

let all: Mistake list = [ skipsLongestTime; tellsUnconfirmedDown; trustsPoorHealth ]
