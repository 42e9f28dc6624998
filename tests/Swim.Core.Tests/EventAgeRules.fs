/// R17.11: the age of an event.
module Swim.Core.Tests.EventAgeRules

open System
open Expecto
open Swim
open Swim.Core
open Swim.Core.Tests.SharingRules

/// An event that arrives with this age, in seconds, at a member that has been running for 20 seconds.
let private aged (seconds: int) (length: int) =
    SharedItem(SharedItemKind.Event, "restart", Given.peer 3, 7UL, length, Given.payload length)
        .WithAge(EventAge(20_000L, int64 seconds * 1000L, AgeCarriage.Required))

let private receive (core: CheckedMember) (event: SharedItem<TestId>) =
    let packet = Given.packet (Given.peer 2) 0us core.Identity Message.items [] []
    core.Step(PacketReceived { packet with Extras = PacketExtras.Of(null, ArraySegment [| event |]) })

let private adopt (core: CheckedMember) (event: SharedItem<TestId>) =
    core.Step(ChangeState(StateChange.RestateEvent, event))

/// The items of each packet.
let private itemsIn (effects: Effect<TestId> list) =
    effects
    |> List.choose (function
        | Send packet when packet.Items.Count > 0 -> Some(List.ofSeq packet.Items)
        | _ -> None)

let private gossiped (core: CheckedMember) = itemsIn (core.FireAll _.IsPeriodicGossip)

let tests =
    testList
        "R17.11 The age of an event"
        [
            for way, take in [ "by gossip", receive; "in a handover", adopt ] do
                testCase
                    $"R17.11 an event that comes {way} is told only to an older member, and passed on by any"
                <| fun () ->
                    for age, told in [ 20, 1; 21, 0 ] do
                        let one, _ = pair ()
                        Expect.hasLength (delivered (take one (aged age 1))) told $"at the age of {age} s"
                        let passed = gossiped one |> List.concat |> List.map _.Age.At(25_000L)
                        Expect.equal passed [ int64 (age + 5) * 1000L ] "with the time that it was held"

                testCase $"R17.11 an event that comes {way} is fresh for the rest of its minute"
                <| fun () ->
                    for age, fresh in [ 45, 15.0; 90, 0.0 ] do
                        let one, _ = pair ()
                        let timer = Schedule(ForgetEvent(Given.peer 3, 7UL), TimeSpan.FromSeconds fresh)
                        Expect.contains (take one (aged age 1)) timer $"at the age of {age} s"

            testCase "R17.11 a first sync delivers an event only if that is at most three seconds old"
            <| fun () ->
                for age, count in [ 3, 1; 4, 0 ] do
                    let config = Given.careful Given.refutable
                    let one = Given.coreWith config Given.me
                    adopt one (aged age 1) |> ignore
                    let joiner = Given.coreWith config (Given.peer 2)
                    let told = exchange [ one; joiner ] (joiner.Step(AnnounceTo Given.me))
                    Expect.hasLength (eventsIn told) count $"at the age of {age} s"

            testCase "R17.11 a first sync delivers an older event if the member was ready at its publication"
            <| fun () ->
                let config = Given.careful Given.refutable
                let one = Given.coreWith config Given.me
                let age = EventAge(20_000L, 15_000L, AgeCarriage.Required, true)
                adopt one ((aged 15 1).WithAge age) |> ignore
                let joiner = Given.coreWith config (Given.peer 2)
                let told = exchange [ one; joiner ] (joiner.Step(AnnounceTo Given.me))
                Expect.hasLength (eventsIn told) 1 "although it is 15 s old"

            testCase "R17.11 the short answer to a stranger's sync has an event with its age, or not at all"
            <| fun () ->
                let ages =
                    [
                        for length in 0..200 do
                            let one =
                                Given.heardBy
                                    Given.me
                                    (Given.careful Given.refutable)
                                    [ MemberRecord.alive (Given.peer 2) 0us ]

                            adopt one (aged 1 length) |> ignore

                            let question =
                                Given.packet (Given.peer 2) 0us one.Identity Message.syncDigest [] []

                            let sums =
                                PacketExtras.Of(SyncPart.OfSums(Array.create 32 1UL), ArraySegment.Empty)

                            let sent = itemsIn (one.Step(PacketReceived { question with Extras = sums }))
                            sent |> List.concat |> List.map _.CarriesAge
                    ]

                Expect.equal (List.distinct ages) [ [ true ]; [] ] "as the event grows"

            testCase
                "R17.11 the longest event of a datagram becomes a notice, or without streams leaves its age out"
            <| fun () ->
                let sent (event: SharedItem<TestId>) =
                    let one, _ = pair ()
                    adopt one event |> ignore
                    gossiped one |> List.concat |> List.exactlyOne

                let longest =
                    [ 1000..1400 ]
                    |> List.findBack (fun length -> not (sent ((aged 1 length).WithAge null)).IsNotice)

                let required = sent (aged 1 longest)
                Expect.equal (required.IsNotice, required.CarriesAge) (true, true) "with streams"
                let optional = sent ((aged 1 longest).WithAge(EventAge(0L, 0L, AgeCarriage.Optional)))
                Expect.equal (optional.IsNotice, optional.CarriesAge) (false, false) "without streams"
                let copy = sent ((aged 1 longest).Carrying false)
                Expect.equal (copy.IsNotice, copy.CarriesAge) (true, true) "after it came without its age"
        ]
