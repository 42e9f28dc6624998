/// R16.12: a sync compares keys and versions before contents travel.
module Swim.Core.Tests.SyncCostRules

open Expecto
open Swim
open Swim.Core
open Swim.Core.Tests.SharingRules

[<Literal>]
let private Keys = 2000

[<Literal>]
let private Length = 500

let private give (core: CheckedMember) (numbers: int list) =
    for number in numbers do
        let state =
            SharedItem(SharedItemKind.State, $"key {number}", Given.peer 3, 1UL, Length, Given.payload Length)

        core.Step(ChangeState(StateChange.Restate, state)) |> ignore

/// Returns two members, of which the first lacks `count` keys.
let private lacking (count: int) =
    let one, other = pair ()
    give one [ count + 1 .. Keys ]
    give other [ 1..Keys ]
    one, other

/// Lets the first member sync with the second, and returns all packets.
let private sync (hasStream: bool) (one: CheckedMember, other: CheckedMember) : Packet<TestId> list =
    let sent = ResizeArray<Packet<TestId>>()

    let rec carry (effects: Effect<TestId> list) =
        for effect in effects do
            match effect with
            | Send packet when packet.Channel = PacketChannel.Stream && not hasStream ->
                carry (one.Step(StreamFailed other.Identity))
            | Send packet ->
                sent.Add packet

                carry (
                    (if packet.Header.Destination = one.Identity then one else other)
                        .Step(PacketReceived packet)
                )
            | _ -> ()

    let peer = SharedItem(SharedItemKind.State, "", other.Identity, 0UL, 0, bytes "")
    carry (one.Step(ChangeState(StateChange.Fetch, peer)))
    Expect.equal one.State.Shared.Items.Count Keys "the member has all keys"
    List.ofSeq sent

let private contentsIn (packets: Packet<TestId> list) =
    packets |> Seq.collect _.Items |> Seq.filter (_.IsNotice >> not) |> Seq.length

let private hasRequest (packets: Packet<TestId> list) =
    packets |> List.exists (fun packet -> packet.Header.Kind = MessageKind.ItemRequest)

let tests =
    testList
        "R16.12 The cost of a sync"
        [
            testCase "R16.12 a sync over a stream sends only the contents that are missing"
            <| fun () -> Expect.equal (contentsIn (sync true (lacking 20))) 20 "no content of their ranges"

            testCase "R16.12 a sync does not send the contents of fresh events again"
            <| fun () ->
                let one, other = pair ()

                for number in 1..Keys do
                    let event =
                        SharedItem(
                            SharedItemKind.Event,
                            "deploy",
                            Given.peer 3,
                            uint64 number,
                            Length,
                            Given.payload Length
                        )

                    for core in (if number <= 20 then [ other ] else [ one; other ]) do
                        core.Step(ChangeState(StateChange.RestateEvent, event)) |> ignore

                Expect.equal (contentsIn (sync true (one, other))) 20 "only those that are missing"

            testCase "R16.12 a member that has almost nothing gets the contents without asking"
            <| fun () -> Expect.isFalse (hasRequest (sync true (lacking (Keys - 20)))) "no request"

            testCase "R16.12 states that come in bulk are not gossiped on"
            <| fun () ->
                let queued (edition: RuleEdition) (count: int) : int =
                    let one, other = lacking count
                    one.State.RuleEdition <- edition
                    let before = one.State.Shared.Queue.Count
                    sync true (one, other) |> ignore
                    one.State.Shared.Queue.Count - before

                Expect.equal (queued RuleEdition.Current 20) 0 "bulk"
                Expect.equal (queued RuleEdition.Current 3) 3 "a few may be news"
                Expect.equal (queued RuleEdition.GossipsBulk 20) 20 "the replay of an earlier release"

            testCase "R16.12 short values arrive without a stream"
            <| fun () -> Expect.isFalse (hasRequest (sync false (lacking 1))) "no request"

            testCase "R16.12 the recording of an earlier release has all contents of a range"
            <| fun () ->
                let one, other = lacking 20
                other.State.RuleEdition <- RuleEdition.NoReadmission
                Expect.isGreaterThan (contentsIn (sync true (one, other))) 100 "about eight for each range"
        ]
