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

let all: Mistake list = [ skipsLongestTime ]
