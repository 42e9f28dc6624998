/// R14.10 and R14.11: in a roll call, a member whose helpers were silent pings all others to find out whether it is cut off.
/// These tests check what ends a roll call, and how long it lasts if nothing does.
module Swim.Core.Tests.PatienceRules

open Expecto
open Swim
open Swim.Core
open Swim.Core.Tests.RollCallRules

/// The rounds that pass until a member is Down. `meanwhile` happens in each of them.
let private roundsUntilDown (meanwhile: unit -> unit) (core: CheckedMember) : int =
    let others = core.State.Members.ActiveCount

    [ 1..200 ]
    |> List.find (fun _ ->
        meanwhile ()
        failProbe core |> ignore
        core.State.Members.ActiveCount < others)

let private hear (message: Message<TestId>) (core: CheckedMember) =
    core.Step(Given.from (Given.peer 2) message) |> ignore

let private ofEdition (edition: RuleEdition) addresses =
    let core = withPeers addresses
    core.State.RuleEdition <- edition
    failProbes 2 core |> ignore
    core

let private nextPeriod (core: CheckedMember) =
    failProbe core
    |> List.pick (function
        | Schedule(ProbeRandomMember _, after) -> Some after
        | _ -> None)

let tests =
    testList
        "Patience of a roll call"
        [
            testCase "R14.10 only an answer ends a roll call, even one to an earlier probe"
            <| fun () ->
                let third = Given.peer 3

                for message, round in
                    [
                        Message.ack 7u, 0
                        Message.nack 7u, 0
                        Message.indirectAck third 7u, 0
                        Message.forwardedAck third 7u, 0
                        Message.ping 7u, 1
                        Message.pingReq third 7u, 1
                        Message.indirectPing third 7u, 1
                        Message.gossip, 1
                        Message.announce, 1
                    ] do
                    let core = calling [ 2..6 ]
                    hear message core
                    Expect.equal core.State.SilentPeriods round $"{message.Kind}"

                    Expect.equal
                        core.State.RollCall.Contact
                        (ValueSome(Given.peer 2))
                        "its sender is the contact"

            testCase "R14.10 a member that hears and is not heard is alone after the longest wait"
            <| fun () ->
                for last in [ 3; 8; 50 ] do
                    let core = calling [ 2..last ]

                    Expect.equal
                        (roundsUntilDown (fun () -> hear Message.gossip core) core)
                        24
                        $"{last} members"

            testCase "R14.10 a packet in the last round begins the roll call again"
            <| fun () ->
                let core = calling [ 2..20 ]
                failProbes 23 core |> ignore
                core.Step(Given.from (Given.peer 21) Message.announce) |> ignore
                Expect.equal (roundsUntilDown ignore core) 24 "the newcomer is called too"

            testCase "R14.10 while packets arrive, a member does not seem isolated before the longest wait"
            <| fun () ->
                let core = calling [ 2..200 ]
                hear Message.gossip core
                failProbes 23 core |> ignore
                Expect.isFalse (Protocol.hearsNoMember core.Rules core.State) "answers may only be unlucky"
                failProbe core |> ignore

                Expect.isTrue
                    (Protocol.hearsNoMember core.Rules core.State)
                    "long before all were called twice"

            testCase
                "R14.10 a member that was heard only when the roll call began does not count as still heard"
            <| fun () ->
                let core = calling [ 2..6 ]
                hear Message.gossip core
                failProbes 20 core |> ignore
                Expect.equal (RollCall.stillHeard core.State.RollCall) ValueNone "it may have crashed"
                hear Message.gossip core
                Expect.equal (RollCall.stillHeard core.State.RollCall) (ValueSome(Given.peer 2)) "it has not"

            testCase "R14.11 the more members are silent, the longer the silence must last, up to a bound"
            <| fun () ->
                Expect.equal
                    [
                        for others in [ 2; 5; 6; 7; 11; 12; 90 ] ->
                            roundsUntilDown ignore (calling [ 2 .. others + 1 ])
                    ]
                    [ 4; 4; 6; 9; 21; 24; 24 ]
                    "rounds"

            testCase "R14.11 poor health stretches only the first round, and changes no number of rounds"
            <| fun () ->
                let core = withPeers [ 2..12 ]

                for isHealthy in [ false; true; false; true; false; true ] do
                    core.Step(HealthObserved isHealthy) |> ignore

                Given.probe core |> ignore
                Expect.equal (nextPeriod core) (4.0 * config.ProbePeriod) "answers may be late"
                Expect.equal (nextPeriod core) config.ProbePeriod "the second"
                Expect.equal (roundsUntilDown ignore core) 20 "the rest"

            testCase "R14.10 and R14.11 are off in the replay of a release that lacked them"
            <| fun () ->
                let core = ofEdition RuleEdition.FirstRollCall [ 2..12 ]
                hear Message.gossip core
                Expect.equal core.State.SilentPeriods 0 "any packet ends a roll call"

                Expect.equal
                    (roundsUntilDown ignore (ofEdition RuleEdition.FirstRollCall [ 2..12 ]))
                    5
                    "rounds"
        ]
