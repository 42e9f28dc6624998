/// R8.8, R15.3: fresh news goes to the neighbours in the ring at once.
module Swim.Core.Tests.RelayRules

open Expecto
open Swim
open Swim.Core

let private placeOf (address: int) = HashIndex.place (TestId.operations.AddressHash(Given.peer address))

/// The successor and the predecessor of the member 1 among these addresses.
let private neighboursAmong (addresses: int list) =
    let around = addresses |> List.sortBy (fun address -> placeOf address - placeOf 1)
    [ List.head around; List.last around ]

let private knowing (others: int list) =
    Given.knowingWith { Given.simple with MaxTransmissions = 8; Syncs = true } (List.map Given.alive others)

let private news = MemberRecord.alive (Given.peer 2) 1us

let tests =
    testList
        "Fresh news"
        [
            testCase "R15.3 the neighbours are the nearest active members by place, at any size"
            <| fun () ->
                for size in [ 2; 3; 10; 70; 3000 ] do
                    let active, down = [ 2..size ] |> List.partition (fun address -> address % 3 <> 0)

                    let members =
                        (Given.knowing (List.map Given.alive active @ List.map Given.down down)).State.Members

                    for find, expected in
                        List.zip [ Ring.successor; Ring.predecessor ] (neighboursAmong active) do
                        Expect.equal
                            (find TestId.operations Given.me members)
                            (ValueSome(Given.peer expected))
                            $"{size}"

            testCase
                "R8.8 a fresh update goes to both neighbours and to others, until half of its budget is left"
            <| fun () ->
                let core = knowing [ 2..30 ]
                core.Step(Given.apply [ news ]) |> ignore
                let receivers = Seen.receivers Message.gossip (core.Step PassOnNews)

                Expect.containsAll receivers (neighboursAmong [ 2..30 ]) "the neighbours"
                Expect.equal (List.distinct receivers).Length 4 "and two others"
                Expect.equal (Seen.backlog core) [ news, 4 ] "the rest is for periodic gossip"
                Expect.isEmpty (core.Step PassOnNews) "it is no longer fresh"

            testCase
                "R8.8 a fresh item follows the fresh updates, and is sent to the neighbours even after its first round"
            <| fun () ->
                let core = knowing [ 2..30 ]
                core.Step(Share(SharedItemKind.State, "key", Given.payload 1)) |> ignore
                core.Step(Given.apply [ news ]) |> ignore
                let effects = core.Step PassOnNews

                Expect.equal
                    (Seen.receivers Message.items effects)
                    (List.sort (neighboursAmong [ 2..30 ]))
                    "five of eight were left"

                match List.last effects with
                | Send packet -> Expect.equal packet.Header.Kind MessageKind.Items "the items come last"
                | other -> failtest $"%A{other}"

            testCase "R8.8 a member that has left passes nothing on"
            <| fun () ->
                let core = knowing [ 2..30 ]
                core.Step LeaveCluster |> ignore
                Expect.isEmpty (core.Step PassOnNews) "R12.6"
        ]
