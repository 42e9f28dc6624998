/// R17.6 to R17.8: the steps with which a host orders writes, and hands items over.
module Swim.Core.Tests.HandoverRules

open System
open Expecto
open Swim
open Swim.Core
open Swim.Core.Tests.SharingRules

let private item kind (owner: TestId) (version: uint64) (text: string) =
    SharedItem(kind, "colour", owner, version, text.Length, bytes text)

let private writeAt (core: CheckedMember) (time: uint64) (text: string) =
    core.Step(ChangeState(StateChange.SayAt, item SharedItemKind.State core.Identity time text))

let private versionsIn effects = delivered effects |> List.map _.Version

let private sends (effects: Effect<TestId> list) = effects |> List.exists _.IsSend

let private clockTests =
    [
        testCase "R17.6 a later write replaces more numerous ones that its member has not received"
        <| fun () ->
            let one, other = pair ()

            let earlier =
                [
                    for time in 100UL .. 105UL do
                        yield! writeAt one time "earlier"
                ]

            exchange [ one; other ] (writeAt other 200UL "later" @ earlier) |> ignore

            for core in [ one; other ] do
                Expect.equal (stateOf core "colour") (Some "later") "at both members"

        testCase "R17.6 a write replaces what its member has received, although its clock is behind"
        <| fun () ->
            let one, other = pair ()
            exchange [ one; other ] (writeAt one 900UL "earlier") |> ignore
            Expect.equal (versionsIn (writeAt other 200UL "later")) [ 901UL ] "the next version of that key"

        testCase
            "R17.6 a clock that is ahead raises the versions of its keys and of events, and of no other key"
        <| fun () ->
            for edition, expected in [ RuleEdition.Current, 200UL; RuleEdition.NoReadmission, 9001UL ] do
                let one, other = pair ()
                other.State.RuleEdition <- edition
                let ahead = SharedItem(SharedItemKind.State, "size", one.Identity, 9000UL, 1, bytes "x")
                exchange [ one; other ] (one.Step(ChangeState(StateChange.SayAt, ahead))) |> ignore

                Expect.equal
                    (versionsIn (writeAt other 200UL "later"))
                    [ expected ]
                    $"another key, with {edition}"

                let event = other.Step(share SharedItemKind.Event "deploy" "1")

                Expect.isGreaterThan
                    (List.exactlyOne (versionsIn event))
                    9000UL
                    "the Lamport time of an event"

        testCase "R17.6 no time exhausts the versions"
        <| fun () ->
            let one, other = pair ()
            exchange [ one; other ] (writeAt one UInt64.MaxValue "earlier") |> ignore
            exchange [ one; other ] (writeAt other 200UL "later") |> ignore
            Expect.equal (stateOf one "colour") (Some "later") "a later write is still accepted"
    ]

let private handoverTests =
    [
        testCase "R17.7 a fetch brings a large value from an active member, and asks no other member"
        <| fun () ->
            let one, other = pair ()
            let large = String('x', 9000)
            writeAt other 100UL large |> ignore
            let fetch peer = one.Step(ChangeState(StateChange.Fetch, item SharedItemKind.State peer 0UL ""))
            Expect.isEmpty (fetch (Given.peer 3)) "an unknown member"
            exchange [ one; other ] (fetch other.Identity) |> ignore
            Expect.equal (stateOf one "colour") (Some large) "with its content"

        testCase "R17.8 a member that has left stores late values and events, and sends nothing"
        <| fun () ->
            let one, _ = pair ()
            one.Step LeaveCluster |> ignore
            let event = item SharedItemKind.Event one.Identity 0UL "late"
            let effects = writeAt one 100UL "late" @ one.Step(ChangeState(StateChange.SayEvent, event))
            Expect.equal (versionsIn effects) [ 100UL; 101UL ] "both are stored"
            Expect.isFalse (sends effects) "R12.6"

        testCase "R17.8 an event that is handed over twice is delivered once, and passed on"
        <| fun () ->
            let one, other = pair ()

            let handed =
                ChangeState(StateChange.RestateEvent, item SharedItemKind.Event (Given.peer 3) 7UL "late")

            Expect.equal (versionsIn (one.Step handed @ one.Step handed)) [ 7UL ] "once"
            let told = exchange [ one; other ] (one.FireAll _.IsPeriodicGossip)
            Expect.equal (eventsIn told) [ 2 ] "by gossip"

        testCase "R17.9 a member that has left takes newer metadata from its host, and sends nothing"
        <| fun () ->
            let one, other = pair ()
            one.Step LeaveCluster |> ignore

            let restate (owner: TestId) version =
                one.Step(
                    ChangeState(
                        StateChange.RestateMetadata,
                        item SharedItemKind.Metadata owner version "tags"
                    )
                )

            let effects = [ 5UL; 5UL; 4UL; 6UL ] |> List.collect (restate other.Identity)
            Expect.equal (versionsIn effects) [ 5UL; 6UL ] "only newer versions"
            Expect.isFalse (sends effects) "R12.6"

            Expect.isEmpty
                (restate (Given.peer 3) 7UL @ restate one.Identity 7UL)
                "not of a stranger or itself"
    ]

let tests = testList "R17 Handovers" [ yield! clockTests; yield! handoverTests ]
