/// R16: digests, and the sync of what differs.
module Swim.Core.Tests.SyncRules

open System
open Expecto
open FsCheck
open Swim
open Swim.Core

let private syncing = Given.careful Given.refutable

let private digestOf (core: CheckedMember) = core.State.Members.Digest.Total

/// The digest that a member tells of itself in an Ack.
let private told (core: CheckedMember) (source: TestId) : uint64 =
    let answers = core.Step(Given.fromTo core.Identity [] source (Message.ping 1u))
    (Seen.sent MessageKind.Ack answers).Head.Digest

/// An Ack with this digest.
let private ack (source: TestId) (digest: uint64) : Event<TestId> =
    let packet = Given.packet source 0us Given.me (Message.ack 99u) [] []
    PacketReceived { packet with Digest = digest }

let private syncTimer (core: CheckedMember) : TimeSpan option =
    core.Timers
    |> List.tryPick (fun struct (timer, after) ->
        if timer = SyncDue core.State.Sync.Sequence then Some after else None)

/// Lets two members exchange packets until none is left; how many it were.
let private converse (first: CheckedMember) (second: CheckedMember) (effects: Effect<TestId> list) : int =
    let rec deliver count (packets: Packet<TestId> list) =
        match packets with
        | [] -> count
        | _ when count > 2000 -> failtest "The conversation does not end."
        | packet :: others ->
            let receiver =
                if packet.Header.Destination = first.Identity then first
                elif packet.Header.Destination = second.Identity then second
                else failtestf "A packet goes to %O." packet.Header.Destination

            let answers =
                receiver.Step(PacketReceived packet)
                |> Seen.packets
                |> List.filter (fun answer ->
                    Message.isSync answer.Header.Kind || answer.Channel = packet.Channel)
                // What they send to others is not part of it.
                |> List.filter (fun answer ->
                    answer.Header.Destination = first.Identity || answer.Header.Destination = second.Identity)

            deliver (count + 1) (others @ answers)

    effects |> Seen.sent MessageKind.SyncDigest |> deliver 0

/// Has the member begin a sync with the other now.
let private beginSync (core: CheckedMember) (peer: TestId) : Effect<TestId> list =
    core.Step(ack peer 12345UL) |> ignore
    core.Fire(SyncDue core.State.Sync.Sequence)

/// A member that knows these records and `peer`.
let private knowing (identity: TestId) (peer: TestId) config records =
    Given.knownBy identity config (MemberRecord.alive peer 0us :: records)

let private two = Given.peer 2

let private digestTests =
    [
        testCase "R16.1 the digest tells incarnations apart, and not whether a member is Suspect"
        <| fun () ->
            let digest record = digestOf (Given.knowing [ Given.alive 2; record ])
            Expect.equal (digest (Given.suspect 3)) (digest (Given.alive 3)) "Suspect"

            Expect.notEqual
                (digest (MemberRecord.alive (Given.peer 3) 1us))
                (digest (Given.alive 3))
                "another incarnation"

            Expect.notEqual (digest (Given.alive 4)) (digest (Given.alive 3)) "another member"
            Expect.equal (digest (Given.down 3)) (digestOf (Given.knowing [ Given.alive 2 ])) "a Down one"

        testCase "R16.1 a member that is Down in our view alone counts until others call it Down"
        <| fun () ->
            let core = Given.knowingWith syncing (List.map Given.alive [ 2..6 ])
            let all = digestOf core
            core.Step(Given.apply [ Given.suspect 3 ]) |> ignore

            while (core.RecordAt 3).Value.IsActive do
                core.FireAll _.IsChangeSuspectToDown |> ignore

            Expect.equal (digestOf core) all "our view alone"
            core.Step(Given.fromWith [ Given.down 3 ] two Message.gossip) |> ignore

            Expect.equal
                (digestOf core)
                (digestOf (Given.knowing (List.map Given.alive [ 2; 4; 5; 6 ])))
                "theirs too"

        testCase "R16.1 what was Down in our view alone leaves no tombstone"
        <| fun () ->
            let core = Given.knowingWith syncing (List.map Given.alive [ 2..6 ])
            core.Step(Given.apply [ Given.suspect 3 ]) |> ignore

            while (core.RecordAt 3).Value.IsActive do
                core.FireAll _.IsChangeSuspectToDown |> ignore

            core.FireAll _.IsRemoveDown |> ignore
            Expect.isNone (core.RecordAt 3) "forgotten"
            core.Step(Given.fromWith [ Given.alive 3 ] two Message.gossip) |> ignore
            Expect.isSome (core.RecordAt 3) "and known again"
    ]

let private waitingTests =
    [
        testCase "R16.2 without syncs an Ack tells no digest"
        <| fun () -> Expect.equal (told (Given.knowingAlive [ 2; 3 ]) two) 0UL "none"

        testCase "R16.2 a digest that differs for longer than news is on its way begins a sync over a stream"
        <| fun () ->
            let core = Given.knowingWith syncing [ Given.alive 2; Given.alive 3 ]
            Expect.isEmpty (Seen.sent MessageKind.SyncDigest (core.Step(ack two 7UL))) "not at once"

            // Half of four transmissions, one in each probe period.
            Expect.equal (syncTimer core) (Some(2.0 * syncing.ProbePeriod)) "the time for news"

            match core.Fire(SyncDue core.State.Sync.Sequence) |> Seen.sent MessageKind.SyncDigest with
            | [ packet ] ->
                Expect.equal packet.Header.Destination two "with the member that differs"
                Expect.equal packet.Channel PacketChannel.Stream "over a stream"
                Expect.equal packet.Sync.Sums.Length 256 "all ranges"
            | packets -> failtestf "%d packets" packets.Length

        testCase "R16.2 no sync begins if a member agreed since"
        <| fun () ->
            let core = Given.knowingWith syncing [ Given.alive 2; Given.alive 3 ]
            core.Step(ack two 7UL) |> ignore
            core.Step(ack (Given.peer 3) (told core two)) |> ignore
            Expect.isEmpty (core.Fire(SyncDue core.State.Sync.Sequence)) "nothing"
            Expect.equal core.State.Sync.Phase SyncPhase.Resting "all is well"

        testCase "R16.2 a sync that told us anything is followed by the next without a wait"
        <| fun () ->
            let one = knowing Given.me two syncing [ Given.alive 3 ]
            let other = knowing two Given.me syncing [ Given.alive 3; Given.alive 4 ]
            converse one other (beginSync one two) |> ignore
            Expect.isNonEmpty (Seen.sent MessageKind.SyncDigest (one.Step(ack two 7UL))) "at once"
            converse one other (beginSync one two) |> ignore
            one.Fire(SyncDue one.State.Sync.Sequence) |> ignore

            Expect.isEmpty
                (Seen.sent MessageKind.SyncDigest (one.Step(ack two 7UL)))
                "but not again and again"

        testCase
            "R16.3 a sync without an answer over a stream continues by datagrams for a probe period, and is over then"
        <| fun () ->
            let core = Given.knowingWith syncing [ Given.alive 2; Given.alive 3 ]
            beginSync core two |> ignore
            Expect.equal (syncTimer core) (Some syncing.ProbePeriod) "a probe period"

            match core.Fire(SyncDue core.State.Sync.Sequence) |> Seen.sent MessageKind.SyncDigest with
            | [ packet ] -> Expect.equal packet.Channel PacketChannel.Datagram "by a datagram"
            | packets -> failtestf "%d packets" packets.Length

            Expect.isEmpty (core.Step(StreamFailed two)) "once, though the host gives up later"
            Expect.equal (syncTimer core) (Some syncing.ProbePeriod) "another probe period"
            core.Fire(SyncDue core.State.Sync.Sequence) |> ignore
            Expect.equal core.State.Sync.Phase SyncPhase.Resting "over"
    ]

let private small = { syncing with MaxPacketSize = 160 }

let private syncTests =
    [
        for name, config in [ "one packet", syncing; "many packets", small ] do
            testCase $"R16.3 a sync of {name} makes both sides equal"
            <| fun () ->
                let one = knowing Given.me two config (List.map Given.alive [ 3..40 ])
                let other = knowing two Given.me config (List.map Given.alive [ 30..90 ])
                let first = beginSync one two

                let first = if config = small then one.Step(StreamFailed two) else first

                converse one other first |> ignore
                Expect.equal (told one two) (told other Given.me) "equal"
                Expect.equal one.State.Members.ActiveCount 89 "all members"
                Expect.equal one.State.Sync.Phase SyncPhase.Resting "and over"

        testCase "R16.3 a sync costs what differs"
        <| fun () ->
            let one = knowing Given.me two syncing (List.map Given.alive [ 3..1000 ])
            let other = knowing two Given.me syncing (List.map Given.alive [ 3..1001 ])
            let effects = beginSync one two
            let digest = List.exactlyOne (Seen.sent MessageKind.SyncDigest effects)

            let records =
                other.Step(PacketReceived digest) |> Seen.sent MessageKind.SyncRecords |> List.exactlyOne

            Expect.isLessThan records.Updates.Count 20 "one of 256 ranges"
            Expect.equal (converse one other effects) 2 "one round trip"

        testCase "R16.3 what the one that began lacked is not disseminated, what the other lacked is"
        <| fun () ->
            let one = knowing Given.me two syncing [ Given.alive 3 ]
            let other = knowing two Given.me syncing [ Given.alive 4 ]
            converse one other (beginSync one two) |> ignore

            let waiting (core: CheckedMember) =
                [ for struct (record, _) in State.updatesBacklog core.State -> record.Identity.Address ]

            Expect.isFalse (List.contains 4 (waiting one)) "known to the others"
            Expect.isTrue (List.contains 3 (waiting other)) "news to the others"

        testCase "R16.3 a sync tells of a Down member, and does not bring it back"
        <| fun () ->
            let one = knowing Given.me two syncing [ Given.alive 3; Given.down 4 ]
            let other = knowing two Given.me syncing [ Given.down 3; Given.alive 4 ]
            converse one other (beginSync one two) |> ignore

            for core in [ one; other ] do
                for address in [ 3; 4 ] do
                    Expect.isFalse (core.RecordAt address).Value.IsActive $"{address} at {core.Identity}"

        testCase "R16.3 a sync does not bring a forgotten member back"
        <| fun () ->
            let one = knowing Given.me two syncing [ Given.down 3 ]
            one.FireAll _.IsRemoveDown |> ignore
            Expect.isNone (one.RecordAt 3) "forgotten"
            let other = knowing two Given.me syncing [ Given.alive 3 ]
            converse one other (beginSync one two) |> ignore
            Expect.isNone (one.RecordAt 3) "still forgotten"
            Expect.isFalse (other.RecordAt 3).Value.IsActive "and Down there"

        testCase "R16.3 without a stream the sync begins again by small datagrams"
        <| fun () ->
            let core = Given.knowingWith syncing [ Given.alive 2; Given.alive 3 ]
            beginSync core two |> ignore
            Expect.isEmpty (core.Step(StreamFailed(Given.peer 3))) "another stream"

            match core.Step(StreamFailed two) |> Seen.sent MessageKind.SyncDigest with
            | [ packet ] ->
                Expect.equal packet.Channel PacketChannel.Datagram "by a datagram"
                Expect.isLessThanOrEqual (Packet.size core.Rules packet) 1200 "that passes every network"
            | packets -> failtestf "%d packets" packets.Length

            Expect.isEmpty (core.Step(StreamFailed two)) "once"

        testCase "R16.3 a sync whose sums have no room ends, so that another can begin"
        <| fun () ->
            let core = Given.heardBy Given.me syncing []
            core.Step(PacketReceived(Given.packet two 0us Given.me Message.feed [] [])) |> ignore
            let _, number = Given.probe core
            let payload = ReadOnlyMemory [| 1uy |]

            // The Ack waits for the handler of its broadcast, so the next step still answers a stranger.
            core.Step(PacketReceived(Given.packet two 0us Given.me (Message.ack number) [] [ payload ]))
            |> ignore

            Expect.equal core.State.Sync.Phase SyncPhase.Syncing "the join has begun a sync"
            core.Fire(SyncDue core.State.Sync.Sequence) |> ignore
            Expect.equal core.State.Sync.Phase SyncPhase.Resting "it has ended"

        testCase "R16.3 records that no member asked for are applied, and not answered"
        <| fun () ->
            let core = Given.knowingWith syncing [ Given.alive 2; Given.alive 3 ]
            let part = SyncPart.OfRanges([| true |], 0u, UInt32.MaxValue)
            let extras = PacketExtras.Of(part, ArraySegment.Empty)
            let packet = Given.packet two 0us Given.me Message.syncRecords [ Given.alive 9 ] []
            let effects = core.Step(PacketReceived { packet with Extras = extras })
            Expect.isEmpty (Seen.sent MessageKind.SyncReply effects) "no answer"
            Expect.isSome (core.RecordAt 9) "applied"
    ]

/// Any two tables, as bytes: what each knows of 30 addresses.
let private tableOf (self: TestId) (raw: byte list) : MemberRecord<TestId> list =
    raw
    |> List.mapi (fun index one ->
        let identity = { Given.peer (index + 3) with Generation = 1 + int one / 128 }
        let incarnation = uint16 (int one / 8 % 4)

        match int one % 8 with
        | 0
        | 1 -> None
        | 2 -> Some(MemberRecord.down identity incarnation)
        | 3 -> Some(MemberRecord.suspect identity incarnation)
        | _ -> Some(MemberRecord.alive identity incarnation))
    |> List.choose id
    |> List.filter (fun record -> record.Identity.Address <> self.Address)

let private joiningTests =
    [
        testCase "R16.4 a member that joins syncs with the first that answers"
        <| fun () ->
            let core = Given.coreWith syncing Given.me

            match core.Step(Given.from two Message.feed) |> Seen.sent MessageKind.SyncDigest with
            | [ packet ] -> Expect.equal packet.Header.Destination two "with it"
            | packets -> failtestf "%d packets" packets.Length

            Expect.isEmpty
                (Seen.sent MessageKind.SyncDigest (core.Step(Given.from (Given.peer 3) Message.feed)))
                "and with no other"

        testCase "R16.4 a member that is asked first does not sync with the one that joins"
        <| fun () ->
            let core = Given.coreWith syncing Given.me
            let effects = core.Step(Given.from two Message.announce)
            Expect.isEmpty (Seen.sent MessageKind.SyncDigest effects) "the other knows less"
    ]

let private probeTests =
    [
        testCase "R16.5 a member that does not answer is pinged over a stream too"
        <| fun () ->
            let core = Given.knowingWith syncing (List.map Given.alive [ 2..5 ])
            let target, number = Given.probe core

            match Given.indirectStage core |> Seen.sent MessageKind.Ping with
            | [ packet ] ->
                Expect.equal packet.Header.Destination target "the target"
                Expect.equal packet.Header.ProbeNumber number "the same probe"
                Expect.equal packet.Channel PacketChannel.Stream "over a stream"
            | packets -> failtestf "%d packets" packets.Length

        testCase "R16.5 an answer over a stream counts as one through a helper"
        <| fun () ->
            let core = Given.knowingWith syncing (List.map Given.alive [ 2..5 ])
            let target, number = Given.probe core
            Given.indirectStage core |> ignore
            let answer = Given.packet target 0us Given.me (Message.ack number) [] []
            core.Step(PacketReceived { answer with Channel = PacketChannel.Stream }) |> ignore
            Expect.equal core.State.Probe.Answer ProbeAnswer.Indirect "the link is at fault"

        testCase "R16.5 an Ack goes back the way that its Ping came"
        <| fun () ->
            let core = Given.knowingWith syncing [ Given.alive 2; Given.alive 3 ]
            let ping = Given.packet two 0us Given.me (Message.ping 5u) [] []

            for channel in [ PacketChannel.Datagram; PacketChannel.Stream ] do
                let effects = core.Step(PacketReceived { ping with Channel = channel })

                Expect.equal
                    (Seen.sent MessageKind.Ack effects |> List.exactlyOne).Channel
                    channel
                    "the same way"
    ]

/// The transmissions that the waiting updates have left.
let private waiting (core: CheckedMember) : int list =
    List.init core.State.Updates.Count (fun slot -> core.State.Updates.Entries[slot].TransmissionsLeft)

let private boundTests =
    [
        testCase "R16.7 when too many updates wait, the one that was sent most often is evicted"
        <| fun () ->
            let core = Given.coreWith syncing Given.me

            let hear first last =
                core.Step(Given.fromWith (List.map Given.alive [ first..last ]) two Message.gossip)

            hear 10 209 |> ignore
            core.Step GossipNow |> ignore
            let budget = List.max (waiting core)
            let sent = waiting core |> List.filter (fun left -> left < budget) |> List.length
            hear 210 309 |> ignore
            Expect.equal core.State.Updates.Count 256 "the bound"

            let given = 301 - 256
            Expect.isGreaterThan sent given "enough were sent for the test"
            let stillSent = waiting core |> List.filter (fun left -> left < budget) |> List.length
            Expect.equal stillSent (sent - given) "only those that were sent are evicted"

        testCase "R16.7 without syncs every update waits"
        <| fun () ->
            let core = Given.coreWith { syncing with Syncs = false } Given.me
            core.Step(Given.fromWith (List.map Given.alive [ 10..309 ]) two Message.gossip) |> ignore
            Expect.isGreaterThanOrEqual core.State.Updates.Count 300 "no sync would bring them"
    ]

let tests =
    testList
        "R16 Digests and syncs"
        [
            yield! digestTests
            yield! waitingTests
            yield! syncTests
            yield! joiningTests
            yield! probeTests
            yield! boundTests

            testProperty "R16.6 a sync makes any two members equal, in packets of any size"
            <| fun (left: byte list) (right: byte list) (packetSize: byte) ->
                // Without reunions, during which a Down waits for a later sync (R14.9).
                let config = { syncing with MaxPacketSize = 140 + int packetSize; MaxLocalHealth = 0 }
                let one = knowing Given.me two config (tableOf Given.me left)
                let other = knowing two Given.me config (tableOf two right)
                beginSync one two |> ignore
                converse one other (one.Step(StreamFailed two)) |> ignore
                Expect.equal (told one two) (told other Given.me) "equal"
        ]
