/// R14.7 to R14.9: the roll call, the contact, and the reunion.
module Swim.Core.Tests.RollCallRules

open Expecto
open Swim
open Swim.Core

let config =
    { Given.careful Given.refutable with
        PeriodicGossip = Given.every 200 3
        PeriodicAnnounceToDown = Given.every 65_000 2
    }

let withPeers addresses = Given.knowingWith config (List.map Given.alive addresses)
let private score (core: CheckedMember) = core.State.Health.Score

/// The probe in progress gets no answer, and the next begins.
let failProbe (core: CheckedMember) =
    Given.indirectStage core |> ignore
    core.Fire(ProbeRandomMember core.State.Token)

let failProbes count core =
    [
        for _ in 1..count do
            yield! failProbe core
    ]

/// A member in the first round of a roll call.
let calling addresses =
    let core = withPeers addresses
    failProbes 2 core |> ignore
    core

/// An Alive member that is not being probed ends the roll call.
let private hearContact (core: CheckedMember) : TestId =
    let probed = core.State.Probe.Target.Value.Identity

    let heard =
        Seen.records core
        |> List.find (fun one -> one.Status = MemberStatus.Alive && one.Identity <> probed)

    core.Step(Given.from heard.Identity (Message.ack core.State.Probe.Number)) |> ignore
    heard.Identity

/// The probe in progress fails, and the helpers that are chosen say so.
let private failWithNacks (chosen: TestId list -> TestId list) (core: CheckedMember) =
    Given.indirectStage core |> ignore

    for helper in chosen core.State.Probe.Helpers do
        core.Step(Given.from helper (Message.nack core.State.Probe.Number)) |> ignore

    core.Fire(ProbeRandomMember core.State.Token) |> ignore

let private comesBack address =
    PacketReceived(Given.packet (Given.peer address) 1us Given.me Message.gossip [] [])

let private callTests =
    [
        testCase
            "R14.7 a member that no other answers is alone after the shortest suspicion, and tells no other"
        <| fun () ->
            let core = calling [ 2; 3 ]
            Expect.isEmpty (Seen.events (failProbes 3 core)) "no further suspicion, and no Down yet"
            let effects = failProbe core

            Expect.equal
                [ for event in Seen.wholeEvents effects -> event.Kind, event.Cause ]
                [
                    for kind in [ SwimEventKind.MemberDown; SwimEventKind.MemberDown; SwimEventKind.Idle ] ->
                        kind, ChangeCause.Probe
                ]
                "the fourth round"

            Expect.isEmpty (Seen.packets effects) "nothing is sent"
            Expect.all (Seen.backlog core) (fun (record, _) -> record.IsActive) "and no Down waits"

        testCase "R14.7 each member is called by a datagram and over a stream before any is Down"
        <| fun () ->
            let core = withPeers [ 2..101 ]
            Given.probe core |> ignore

            let pings =
                [
                    for _ in 1..25 do
                        yield!
                            core.Fire(
                                SendIndirectProbe(core.State.Probe.Target.Value.Identity, core.State.Token)
                            )

                        yield! core.Fire(ProbeRandomMember core.State.Token)
                    yield! Given.indirectStage core
                ]
                |> Seen.sent MessageKind.Ping

            for channel in [ PacketChannel.Datagram; PacketChannel.Stream ] do
                let called =
                    set
                        [
                            for ping in pings do
                                if ping.Channel = channel then
                                    ping.Header.Destination.Address
                        ]

                Expect.equal called (set [ 2..101 ]) $"{channel}"

            let left =
                [
                    for _ in 1..4 ->
                        failProbe core |> ignore
                        core.State.Members.ActiveCount
                ]

            Expect.equal left [ 68; 36; 4; 0 ] "32 are Down in each round"

        testCase "R14.7 among many, a member knows after the shortest suspicion that it hears none"
        <| fun () ->
            let core = calling [ 2..100 ]
            failProbes 7 core |> ignore
            Expect.isFalse (Protocol.hearsNoMember core.Rules core.State) "seven periods of eight"
            failProbe core |> ignore
            Expect.isTrue (Protocol.hearsNoMember core.Rules core.State) "eight"

        testCase "R14.7 one answer ends the roll call"
        <| fun () ->
            let core = calling [ 2..6 ]
            failProbes 3 core |> ignore
            hearContact core |> ignore
            Expect.hasLength (Seen.sent MessageKind.Ping (failProbe core)) 1 "the next probe alone"
            Expect.equal (Seen.activeAddresses core) [ 2..6 ] "none is Down"

        testCase "R14.7 a host that runs late ends the roll call"
        <| fun () ->
            let core = calling [ 2..6 ]
            core.Step(HealthObserved false) |> ignore
            Expect.isEmpty (Seen.events (failProbes 10 core)) "answers may wait in the socket"

        testCase "R14.7 no suspicion expires while no member is heard"
        <| fun () ->
            let core = calling [ 2..6 ]
            failProbe core |> ignore

            for _ in 1..10 do
                Expect.isEmpty (Seen.events (core.FireAll _.IsChangeSuspectToDown)) "its time begins again"

        testCase "R14.7 there is no roll call among two members, or without a setting that it needs"
        <| fun () ->
            for config, addresses in
                [
                    config, [ 2 ]
                    { config with DownIsFinal = true }, [ 2..6 ]
                    { config with PeriodicAnnounceToDown = System.Nullable() }, [ 2..6 ]
                    { config with AccountableAccusers = false }, [ 2..6 ]
                ] do
                let core = Given.knowingWith config (List.map Given.alive addresses)
                failProbes 2 core |> ignore
                Expect.equal core.State.SilentPeriods 0 "none"
                Expect.isGreaterThan (score core) 0 "R14.1 holds"

        testCase "R14.7 a member that was alone, and loses the one that came back, calls the roll again"
        <| fun () ->
            let core = calling [ 2..6 ]
            failProbes 4 core |> ignore
            core.Step(comesBack 2) |> ignore
            failProbes 6 core |> ignore
            Expect.equal core.State.Members.OurViewAloneCount 5 "the others may well hear that one"
    ]

let private contactTests =
    [
        testCase "R14.8 the silence of helpers costs nothing if one of them is heard"
        <| fun () ->
            let core = withPeers [ 2..30 ]
            Given.probe core |> ignore
            failWithNacks (List.take 1) core
            Expect.equal (score core) 0 "they may be gone"
            Expect.isTrue core.State.RollCall.Contact.IsSome "most were silent"

        testCase "R14.8 the silence of a helper that is heard later costs one, once"
        <| fun () ->
            let core = withPeers [ 2..30 ]
            Given.probe core |> ignore
            failWithNacks (List.take 1) core
            let silent = core.State.RollCall.Excused

            for helper in silent @ silent do
                core.Step(Given.from helper Message.gossip) |> ignore

            Expect.equal (score core) 2 "as by R14.1"

        testCase "R14.8 an answered probe makes earlier silence void"
        <| fun () ->
            let core = withPeers [ 2..30 ]
            Given.probe core |> ignore
            failWithNacks (List.take 1) core
            let silent = core.State.RollCall.Excused.Head
            let probe = core.State.Probe
            core.Step(Given.from probe.Target.Value.Identity (Message.ack probe.Number)) |> ignore
            Given.indirectStage core |> ignore
            core.Fire(ProbeRandomMember core.State.Token) |> ignore
            core.Step(Given.from silent Message.gossip) |> ignore
            Expect.equal (score core) 0 "we are heard"

        testCase "R14.8 a probe of a member that leaves meanwhile says nothing of us"
        <| fun () ->
            let core = withPeers [ 2..6 ]
            let target, _ = Given.probe core
            core.Step(Given.apply [ MemberRecord.left target ]) |> ignore
            failProbe core |> ignore
            Expect.equal (score core, core.State.SilentPeriods) (0, 0) "no helper was silent"

        testCase "R14.8 one silent helper of three makes no contact"
        <| fun () ->
            let core = withPeers [ 2..30 ]
            Given.probe core |> ignore
            failWithNacks (List.take 2) core
            Expect.isTrue core.State.RollCall.Contact.IsNone "most were heard"

        testCase "R14.8 the contact is asked to help, and gets the gossip"
        <| fun () ->
            let core = calling [ 2..200 ]
            let contact = hearContact core
            Given.indirectStage core |> ignore
            Expect.contains core.State.Probe.Helpers contact "a helper"
            core.Step(Given.apply [ Given.alive 201 ]) |> ignore
            let receivers = Seen.receivers Message.gossip (core.FireAll _.IsPeriodicGossip)
            Expect.contains receivers contact.Address "a receiver"
            Expect.hasLength receivers 3 "in the place of another"

        testCase
            "R14.8 a member whose probes fail although it is answered gets poor health, until the contact answers"
        <| fun () ->
            let core = calling [ 2..200 ]
            let contact = hearContact core
            failProbe core |> ignore
            Expect.equal (score core) LocalHealth.PoorScore "the contact was there a moment ago"
            failWithNacks (fun _ -> [ contact ]) core
            Expect.equal (score core) 2 "it hears us"

        testCase "R14.8 a silent contact costs one, and is replaced by a helper that is heard"
        <| fun () ->
            let core = calling [ 2..200 ]
            let contact = hearContact core
            failWithNacks (List.except [ contact ]) core
            Expect.equal (score core) 1 "health"
            Expect.notEqual core.State.RollCall.Contact.Value contact "another"
    ]

/// What a member answers to a sync that says that the members 3 and 4 are Alive.
let private corrections (core: CheckedMember) =
    let packet =
        Given.packet (Given.peer 5) 0us Given.me Message.syncReply [ Given.alive 3; Given.alive 4 ] []

    let part = SyncPart.OfRanges([| true |], 0u, System.UInt32.MaxValue)

    core.Step(PacketReceived { packet with Extras = PacketExtras.Of(part, System.ArraySegment.Empty) })
    |> Seen.sent MessageKind.SyncReply
    |> List.collect Seen.updates

let private softened = [ MemberRecord.accused (Given.peer 3) 0us Given.me; Given.left 4 ]

let private reunionTests =
    [
        testCase "R14.9 a member with a contact disseminates no Down but that of a member that left"
        <| fun () ->
            let core = calling [ 2..6 ]
            hearContact core |> ignore
            let downs () = Seen.backlog core |> List.map fst |> List.filter (_.IsActive >> not)
            core.Step(Given.apply [ Given.down 7; Given.left 8 ]) |> ignore
            Expect.equal (downs ()) [ Given.left 8 ] "with a contact"
            Given.indirectStage core |> ignore

            for _ in 1 .. RollCall.ContactPeriods do
                Given.answeredPeriod core |> ignore

            core.Step(Given.apply [ Given.down 9 ]) |> ignore
            Expect.contains (downs ()) (Given.down 9) "when its time is over"

        testCase "R14.9 during a reunion a sync tells a Down as a suspicion"
        <| fun () ->
            let core =
                Given.knowingWith config [ Given.down 2; Given.down 3; Given.left 4; Given.alive 5 ]

            core.Step(comesBack 2) |> ignore
            Expect.equal (corrections core) softened "during it"

            for _ in 1 .. RollCall.ReunionPeriods do
                Given.answeredPeriod core |> ignore

            Expect.equal (corrections core) [ Given.down 3; Given.left 4 ] "after it"

        testCase "R14.9 a member with a contact tells a Down as a suspicion in a sync"
        <| fun () ->
            let core = calling [ 5..9 ]
            hearContact core |> ignore
            core.Step(Given.apply [ Given.down 3; Given.left 4 ]) |> ignore
            Expect.equal (corrections core) softened "before any member is back"

        testCase "R14.9 when a member comes back, others are told that they are Down, unless they left"
        <| fun () ->
            let core =
                Given.knowingWith config [ Given.down 2; Given.down 3; Given.left 4; Given.alive 5 ]

            Expect.equal
                (Seen.receivers Message.turnUndead (core.Step(comesBack 2)))
                [ 3 ]
                "so that they refute it"

        testCase "R14.9 a member that was alone tells a few more for each that comes back"
        <| fun () ->
            let core = calling [ 2..9 ]
            failProbes 12 core |> ignore
            Expect.hasLength (Seen.sent MessageKind.TurnUndead (core.Step(comesBack 2))) 3 "they can refute"
            Expect.isEmpty (Seen.sent MessageKind.TurnUndead (core.Step(comesBack 2))) "not for each packet"

        testCase "R17.2 a member that was alone is no newcomer, from which a sync would keep events"
        <| fun () ->
            let core = calling [ 2..4 ]
            failProbes 4 core |> ignore
            Expect.hasLength (Seen.sent MessageKind.SyncDigest (core.Step(comesBack 2))) 1 "it syncs at once"
            Expect.isFalse core.State.Sync.IsJoining "and is told of the events"

        testCase "R14.9 a suspect is told once more of our suspicion that too few confirm"
        <| fun () ->
            let core = withPeers [ 2..6 ]
            core.Step(Given.apply [ Given.suspect 2 ]) |> ignore
            let effects = core.FireAll _.IsChangeSuspectToDown

            Expect.equal
                (Seen.messages effects)
                [ Given.peer 2, Message.ping 0u ]
                "by a ping, whose answer refutes it"

            Expect.equal (List.collect Seen.updates (Seen.packets effects)) [ Given.suspect 2 ] "the record"
    ]

let tests = testList "Roll call" (callTests @ contactTests @ reunionTests)
