/// R17.10: what the table of items has room for.
module Swim.Core.Tests.RoomRules

open System
open Expecto
open Swim
open Swim.Core
open Swim.Core.Tests.SharingRules

[<Literal>]
let private Room = 4

let private small () =
    let one, _ = pair ()
    one.State.Room <- { ItemRoom.standard with Items = Room }
    one

let private item kind (key: string) (version: int) (text: string) =
    SharedItem(kind, key, Given.peer 2, uint64 version, text.Length, bytes text)

let private state (key: string) (text: string) = item SharedItemKind.State key 1 text

let private isTaken (effects: Effect<TestId> list) = not (delivered effects).IsEmpty

let private takes (core: CheckedMember) (change: StateChange) (key: string) (text: string) =
    isTaken (core.Step(ChangeState(change, state key text)))

/// Returns how many of twenty new keys a member accepts.
let private countTaken (core: CheckedMember) (change: StateChange) (prefix: string) (text: string) =
    [ 1..20 ]
    |> List.filter (fun number -> takes core change $"{prefix}{number}" text)
    |> List.length

let private ackOf (core: CheckedMember) =
    PacketReceived
        { Given.packet (Given.peer 2) 0us core.Identity (Message.ack 1u) [] [] with
            Digest = 1UL
        }

let private syncWaits (effects: Effect<TestId> list) =
    effects
    |> List.choose (function
        | Schedule(SyncDue _, after) -> Some after
        | _ -> None)

let tests =
    testList
        "R17.10 Room"
        [
            testCase "R17.10 a member that refuses its own keys takes as many again from others"
            <| fun () ->
                let one = small ()
                Expect.equal (countTaken one StateChange.SayAt "own " "x") Room "its own"
                Expect.equal (countTaken one StateChange.Restate "other " "x") Room "those of others"
                Expect.isTrue (takes one StateChange.SayAt "own 1" "y") "a write that adds nothing"
                Expect.isFalse (takes one StateChange.SayAt "new" "") "an empty value adds a key"

            testCase "R17.10 a removal and Swim's own states have room beside the most values"
            <| fun () ->
                let one = small ()
                Expect.equal (countTaken one StateChange.Restate "other " "x") (2 * Room) "the values"
                Expect.equal (countTaken one StateChange.SayPastLimit "unknown " "") (2 * Room) "removals"
                Expect.isTrue (takes one StateChange.SayPastLimit "other 1" "") "the removal of a known key"
                Expect.equal (countTaken one StateChange.Say "swim:" "x") Room "its own states"

            testCase "R17.10 values that are removed again and again do not exceed the table"
            <| fun () ->
                let one = small ()

                for number in 1..40 do
                    takes one StateChange.Restate $"key {number}" "x" |> ignore
                    takes one StateChange.SayPastLimit $"key {number}" "" |> ignore

                Expect.equal one.State.Shared.Items.Count (4 * Room) "four times the room"

            testCase "R17.10 a member that refuses its own events takes as many again from others"
            <| fun () ->
                let one = small ()

                let count (event: int -> Event<TestId>) =
                    [ 1..20 ] |> List.filter (event >> one.Step >> isTaken)

                Expect.hasLength (count (fun _ -> share SharedItemKind.Event "own" "x")) Room "its own"

                let ofOther number =
                    ChangeState(StateChange.RestateEvent, item SharedItemKind.Event "other" number "x")

                Expect.hasLength (count ofOther) Room "those of others"

            testCase "R17.10 a member whose table overflows waits a minute before a sync"
            <| fun () ->
                let full, roomy = small (), small ()
                countTaken full StateChange.Restate "other " "x" |> ignore
                countTaken roomy StateChange.SayAt "own " "x" |> ignore

                Expect.equal
                    (syncWaits (full.Step(ackOf full)))
                    [ TimeSpan.FromMinutes 1.0 ]
                    "with an overflow"

                Expect.isLessThan
                    (List.exactlyOne (syncWaits (roomy.Step(ackOf roomy)))).TotalSeconds
                    10.0
                    "without"

            testCase "R17.10 the recording of an earlier release has one limit for all states"
            <| fun () ->
                let one = small ()
                one.State.RuleEdition <- RuleEdition.NoReadmission
                Expect.equal (countTaken one StateChange.Restate "other " "x") Room "the values of others"
                Expect.isFalse (takes one StateChange.Say "swim:keys" "x") "its own states"
        ]
