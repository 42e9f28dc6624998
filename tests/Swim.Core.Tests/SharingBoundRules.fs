/// R17.2, R17.10: bounds of what members say to all others.
module Swim.Core.Tests.SharingBoundRules

open System
open Expecto
open Swim
open Swim.Core
open Swim.Core.Tests.SharingRules

/// Tells a member many items in one packet; the errors that it reports.
let private flood (core: CheckedMember) (items: SharedItem<TestId> array) : SwimError list =
    let packet = Given.packet (Given.peer 2) 0us core.Identity Message.items [] []

    core.Step(PacketReceived { packet with Extras = PacketExtras.Of(null, ArraySegment items) })
    |> List.choose (function
        | Report error -> Some error
        | _ -> None)

let private statesOf count (content: Payload) =
    Array.init count (fun number ->
        let key = $"key {number}"
        SharedItem(SharedItemKind.State, key, Given.peer 2, uint64 number + 1UL, content.Length, content))

let private versionTests =
    [
        testCase "R17.2 a version far above all others is ignored"
        <| fun () ->
            let one, other = pair ()

            for kind, name in
                [
                    SharedItemKind.State, "limit"
                    SharedItemKind.Event, "deploy"
                    SharedItemKind.Metadata, ""
                ] do
                let forged = SharedItem(kind, name, one.Identity, UInt64.MaxValue, 6, bytes "forged")
                let packet = Given.packet one.Identity 0us other.Identity Message.items [] []

                let effects =
                    other.Step(
                        PacketReceived
                            { packet with Extras = PacketExtras.Of(null, ArraySegment [| forged |]) }
                    )

                Expect.isEmpty (delivered effects) "nothing is told"
                exchange [ one; other ] (one.Step(share kind name "true")) |> ignore

            Expect.equal (stateOf other "limit") (Some "true") "the state"
            Expect.equal (metadataOf other one.Identity) (Some "true") "what the member says of itself"

        testCase "R17.2 items cannot lead the versions to their end, and what follows is still heard"
        <| fun () ->
            let one, other = pair ()
            let highest = SharedKnowledge.MaxVersion

            for version in [ highest; highest + (1UL <<< 40); highest + (1UL <<< 62) ] do
                for kind, key in [ SharedItemKind.State, $"{version}"; SharedItemKind.Metadata, "" ] do
                    hear one (Given.peer 3) (SharedItem(kind, key, other.Identity, version, 4, bytes "junk"))

            Expect.equal one.State.Shared.Clock highest "no higher"
            exchange [ one; other ] (one.FireAll _.IsPeriodicGossip) |> ignore
            exchange [ one; other ] (other.FireAll _.IsPeriodicGossip) |> ignore
            Expect.equal (metadataOf one other.Identity) (Some "") "what the member says of itself"
            exchange [ one; other ] (one.Step(share SharedItemKind.State "limit" "5")) |> ignore
            exchange [ one; other ] (other.Step(share SharedItemKind.State "limit" "6")) |> ignore
            Expect.equal (stateOf one "limit") (Some "6") "what is said after that"

        testCase "R17.2 a member that joins after a high version was forgotten hears what follows"
        <| fun () ->
            let one, other = pair ()
            let forged = SharedItem(SharedItemKind.Event, "deploy", Given.peer 3, 1UL <<< 51, 0, bytes "")
            hear one (Given.peer 3) forged
            exchange [ one; other ] (one.Step(share SharedItemKind.State "limit" "5")) |> ignore
            Expect.equal (stateOf other "limit") (Some "5") "it never heard of the first"
    ]

let private roomTests =
    [
        testCase "R17.10 states take no more than their room, so events still arrive"
        <| fun () ->
            let one, other = pair ()
            let errors = statesOf 66_000 (bytes "x") |> Array.chunkBySize 33_000 |> Array.map (flood one)
            Expect.equal errors [| []; [ SwimError.NoRoom ] |] "an error"
            Expect.equal (Seq.length (State.sharedItems one.State)) 65_536 "twice the room for its own keys"

            let asked = other.Step(share SharedItemKind.Event "deploy" "42")
            Expect.equal (eventsIn (exchange [ one; other ] asked)) [ 1 ] "told"
            Expect.hasLength (delivered (one.Step(share SharedItemKind.Event "deploy" "43"))) 1 "said"
            let refused = one.Step(share SharedItemKind.State "limit" "5")
            Expect.equal refused [ Report SwimError.NoRoom ] "the caller is told, and no member"
            Expect.hasLength (delivered (one.Step(share SharedItemKind.State "key 7" "5"))) 1 "a known key"

        testCase "R17.10 the contents of all states have a bound"
        <| fun () ->
            let one, _ = pair ()
            Expect.equal (flood one (statesOf 3_000 (Given.payload 60_000))) [ SwimError.NoRoom ] "an error"
            Expect.equal (Seq.length (State.sharedItems one.State)) 2_236 "128 MiB"
            let notices = statesOf 3_000 (Given.payload 60_000) |> Array.skip 2_500 |> Array.map _.Notice
            Expect.equal (flood one notices) [ SwimError.NoRoom ] "no content is asked for"
    ]

let tests = testList "R17 Bounds of shared items" (versionTests @ roomTests)
