/// The protocol is a function: same state, same event, same result; and a state is a value.
module Swim.Core.Tests.DeterminismTests

open Expecto
open Swim
open Swim.Core

/// The events of an arbitrary trace.
let private events randomSeed = RandomTraces.run "" 200 randomSeed |> List.map fst

/// Takes the steps of a trace again, with rules that may differ; after each, the effects and the state.
let private again (alter: Rules<TestId> -> Rules<TestId>) randomSeed events =
    let _, rules, identity = RandomTraces.beginning randomSeed
    let rules = alter rules
    let mutable state = State.create identity randomSeed

    [
        for event in events do
            let struct (after, effects) = Protocol.step rules state event
            state <- after
            List.ofSeq effects, state
    ]

let private seeds = [ 1UL .. 25UL ]

let tests =
    testList
        "Determinism"
        [
            testCase "a step from a state that was kept is the step that it was"
            <| fun () ->
                for randomSeed in seeds do
                    let _, rules, identity = RandomTraces.beginning randomSeed
                    let events = events randomSeed
                    let results = again id randomSeed events
                    let befores = State.create identity randomSeed :: List.map snd results
                    let steps = List.zip3 (List.take events.Length befores) results events

                    // From the last to the first: what was done since changes nothing.
                    for before, (effects, after), event in List.rev steps do
                        let struct (state, repeated) = Protocol.step rules before event
                        Expect.equal (List.ofSeq repeated) effects $"effects, random seed {randomSeed}"
                        Expect.equal (Digest.ofState state) (Digest.ofState after) $"random seed {randomSeed}"

            testCase "a state prints its member and the first ten records"
            <| fun () ->
                let print records =
                    let struct (state, _) =
                        Protocol.step
                            (Given.rules Given.simple)
                            (State.create Given.me 1UL)
                            (Given.restore records)

                    $"%A{state}"

                Expect.equal
                    (print [ Given.suspect 2 ])
                    "1.1, incarnation 0, Active, members: [2.1 Suspect]"
                    "one"

                Expect.stringEnds (print (List.map Given.alive [ 2..13 ])) " Alive, 2 more]" "twelve"

            testCase "fifty old states of a long trace stay as they were"
            <| fun () ->
                let dice = Dice(77UL)
                let core = CheckedMember(AnyEvent.rules dice, Given.renewableMe, 77UL)

                let kept =
                    [
                        for _ in 1..50 do
                            for _ in 1..40 do
                                AnyEvent.step dice core |> ignore

                            core.State, Digest.ofState core.State
                    ]

                for state, digest in kept do
                    Expect.equal (Digest.ofState state) digest "unchanged"

                    // Nor does anything that is done to it now change it.
                    Protocol.step core.Rules state LeaveCluster |> ignore
                    Protocol.step core.Rules state (Given.apply (List.map Given.alive [ 2..90 ])) |> ignore
                    Expect.equal (Digest.ofState state) digest "unchanged by steps from it"

            testCase "without syncs the hash of an address changes nothing"
            <| fun () ->
                for randomSeed in seeds do
                    let events = events randomSeed

                    let alone (rules: Rules<TestId>) =
                        { rules with Config = { rules.Config with Syncs = false } }

                    let collide (rules: Rules<TestId>) = { alone rules with Identities = TestId.colliding }

                    let effects = again alone randomSeed events |> List.map fst
                    let others = again collide randomSeed events |> List.map fst
                    Expect.equal others effects $"effects, random seed {randomSeed}"
        ]
