/// The agent and the demo tell each change of a member once, also when a snapshot is ahead of the events.
module Swim.Cli.Tests.NodeEventsTests

open System
open System.Net
open Expecto
open Swim
open Swim.Cli
open Swim.Host

let private identity (port: int) : NodeIdentity = NodeIdentity(IPEndPoint(IPAddress.Loopback, port), 1UL)

let private self = identity 1
let private peer = identity 2

/// A member without a network, which makes the items of WatchAsync.
type private Watched() =
    let instance =
        SwimInstance<NodeIdentity>(self, SwimConfig.Local(), NodeIdentityCodec.Instance, 1UL)

    member _.Resynchronization() : WatchedEvent list = [ WatchedEvent(Nullable(), instance.Snapshot) ]

    member _.Learn(other: NodeIdentity, status: MemberStatus, incarnation: uint16) : WatchedEvent list =
        let runtime = AccumulatingRuntime<NodeIdentity>()
        instance.ApplyMany([ Swim.Core.MemberRecord.create other incarnation status ], false, runtime)

        List.unfold
            (fun () ->
                match runtime.TryTakeEvent() with
                | true, event -> Some(WatchedEvent(Nullable event, instance.Snapshot), ())
                | false, _ -> None)
            ()

let private told (items: WatchedEvent list list) : (SwimEventKind * NodeIdentity) list =
    List.concat items
    |> List.mapFold NodeEvents.ofWatched NodeEvents.newReader
    |> fst
    |> List.concat
    |> List.map (fun event -> event.Kind, event.Identity)

let private met = [ SwimEventKind.MemberUp, peer; SwimEventKind.Active, self ]
let private lost = [ SwimEventKind.MemberDown, peer; SwimEventKind.Idle, self ]

let tests: Test =
    testList
        "the events of a node"
        [
            testCase "a member that the first snapshot already lists is up once"
            <| fun () ->
                let node = Watched()
                let joined = node.Learn(peer, MemberStatus.Alive, 0us)
                Expect.equal (told [ node.Resynchronization(); joined ]) met "the events are not repeated"

            testCase "a member that a later snapshot no longer lists is down once"
            <| fun () ->
                let node = Watched()
                let joined = node.Learn(peer, MemberStatus.Alive, 0us)
                let failed = node.Learn(peer, MemberStatus.Down, 0us)
                let events = told [ joined; node.Resynchronization(); failed ]
                Expect.equal events (met @ lost) "the events are not repeated"

            testCase "a member of the first snapshot that fails and comes back is up again"
            <| fun () ->
                let node = Watched()
                node.Learn(peer, MemberStatus.Alive, 0us) |> ignore
                let first = node.Resynchronization()
                let failed = node.Learn(peer, MemberStatus.Down, 0us)
                let back = node.Learn(peer, MemberStatus.Alive, 1us)
                Expect.equal (told [ first; failed; back ]) (met @ lost @ met) "later events are news"
        ]
