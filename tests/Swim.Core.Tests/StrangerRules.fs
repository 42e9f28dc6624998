/// R18.4: bounds against what strangers say.
module Swim.Core.Tests.StrangerRules

open Expecto
open Swim
open Swim.Core

let private careful = Given.careful Given.refutable

/// A member with room for so many others.
let private roomFor (members: int) (records: MemberRecord<TestId> list) : CheckedMember =
    Given.heardBy Given.me { careful with MaxMembers = members } records

/// Has each of so many probed members answer.
let private answerProbes (core: CheckedMember) (probes: int) : unit =
    for _ in 1..probes do
        Given.answeredPeriod core |> ignore

    // A probe is judged when its period is over.
    Given.probe core |> ignore

let private known (core: CheckedMember) : int list =
    [ for record in State.allMembers core.State -> record.Identity.Address ] |> List.sort

let private tableTests =
    [
        testCase "R18.4 in a full table a new member takes the place of one that is Down"
        <| fun () ->
            let core = roomFor 3 [ Given.alive 2; Given.down 3; Given.alive 4 ]
            let effects = core.Step(Given.from (Given.peer 9) (Message.ping 1u))
            Expect.equal (known core) [ 2; 4; 9 ] "who is known"

            Expect.contains
                effects
                (Notify(SwimEvent.removed (Given.down 3) ChangeCause.Displacement))
                "the user is told"

        testCase
            "R18.4 in a full table a new member takes the place of a stranger, never of one that answered"
        <| fun () ->
            let core = roomFor 3 [ Given.alive 2; Given.alive 3 ]
            answerProbes core 2

            for address in 10..40 do
                core.Step(Given.from (Given.peer address) (Message.ping 1u)) |> ignore

            Expect.equal (known core) [ 2; 3; 40 ] "only the last stranger"

        testCase "R18.4 a step may displace a stranger and then free the place by a renewal"
        <| fun () ->
            let config = { Given.notifying with MaxMembers = 2 }
            let core = Given.heardBy Given.renewableMe config [ Given.alive 2; Given.alive 3 ]
            let next = Given.newer Given.renewableMe
            let rumor = [ MemberRecord.suspect next 0us ]

            core.Step(Given.fromTo Given.renewableMe rumor (Given.peer 2) Message.turnUndead)
            |> ignore

            Expect.equal core.State.Identity next "the renewed identity"
            Expect.hasLength (known core) 1 "one stranger was displaced"

        testCase "R18.4 a table full of members that answered takes no other"
        <| fun () ->
            let core = roomFor 2 [ Given.alive 2; Given.alive 3 ]
            answerProbes core 2
            let effects = core.Step(Given.from (Given.peer 9) (Message.ping 1u))
            Expect.contains effects (Report SwimError.NoRoom) "an error"
            Expect.equal (known core) [ 2; 3 ] "who is known"

        long testCase "R18.4 in a probe period strangers introduce a thousand members, themselves included"
        <| fun () ->
            let core = Given.heardBy Given.me careful [ Given.alive 2 ]
            answerProbes core 1

            for address in 1001..2100 do
                let told = [ Given.alive (address + 5000) ]
                core.Step(Given.fromWith told (Given.peer address) Message.gossip) |> ignore

            Expect.equal (known core).Length 1025 "of 2200"
            let told = [ Given.alive 3 ]
            core.Step(Given.fromWith told (Given.peer 2) Message.gossip) |> ignore
            Expect.contains (known core) 3 "a member that answered introduces others all the same"

            for first in 3001..50..5000 do
                let told = List.map Given.alive [ first .. first + 49 ]
                core.Step(Given.fromWith told (Given.peer 2) Message.gossip) |> ignore

            Expect.equal (known core).Length (1025 + 1024) "but not without end"
            Given.probe core |> ignore
            core.Step(Given.from (Given.peer 4) (Message.ping 1u)) |> ignore
            Expect.contains (known core) 4 "in the next period"

        testCase "R18.4 a member with a full table begins no sync: two such tables stay different"
        <| fun () ->
            let hears (core: CheckedMember) =
                let packet = Given.packet (Given.peer 2) 0us Given.me (Message.ack 99u) [] []
                core.Step(PacketReceived { packet with Digest = 12345UL }) |> ignore
                core.State.Sync.Phase

            let knowing room =
                Given.knownBy Given.me { careful with MaxMembers = room } [ Given.alive 2; Given.alive 3 ]

            Expect.equal (hears (knowing 2)) SyncPhase.Resting "full"
            Expect.equal (hears (knowing 3)) SyncPhase.Waiting "not full"
    ]

let private sizeOf (core: CheckedMember) packet = Packet.size core.Rules packet

/// What a stranger gets for this packet.
let private answersTo (core: CheckedMember) (packet: Packet<TestId>) : Packet<TestId> list =
    core.Step(PacketReceived packet)
    |> Seen.packets
    |> List.filter (fun sent -> sent.Header.Destination = packet.Header.Source)

/// A question of a member, which says who it is.
let private asks (source: TestId) message =
    Given.packet source 0us Given.me message [ MemberRecord.alive source 0us ] []

let private answerTests =
    let crowd = List.map Given.alive [ 2..20 ]

    let fits (core: CheckedMember) question =
        let answers = answersTo core question

        Expect.isLessThanOrEqual
            (List.sumBy (sizeOf core) answers)
            (sizeOf core question)
            $"no longer than {question.Header.Kind}"

        answers

    [
        testCase "R18.4 what a stranger gets is no longer than what it sends"
        <| fun () ->
            let core = Given.knownBy Given.me careful crowd
            // Something to tell.
            core.Step(Given.apply (List.map Given.down [ 11..20 ])) |> ignore

            for address in 1001..1200 do
                let source = Given.peer address
                let announced = fits core (asks source Message.announce)
                Expect.equal (List.sumBy (fun (feed: Packet<_>) -> feed.Updates.Count) announced) 1 "a member"
                let acks = fits core (asks source (Message.ping 1u))
                Expect.notEqual (List.exactlyOne acks).Digest 0UL "a digest"

        testCase "R18.4 a question without a record is answered by a header"
        <| fun () ->
            let core = Given.knownBy Given.me careful crowd

            for message in [ Message.announce; Message.ping 1u ] do
                let question = Given.packet (Given.peer 1001) 0us Given.me message [] []
                let answer = fits core question |> List.exactlyOne
                Expect.equal (sizeOf core answer) (sizeOf core question) "as long as the question"
                Expect.equal (answer.Updates.Count, answer.Digest) (0, 0UL) "and nothing in it"

        testCase "R18.4 a member that answered a probe gets all that it asks for"
        <| fun () ->
            let core = Given.heardBy Given.me careful (List.map Given.alive [ 2; 3; 4; 5 ])
            answerProbes core 4
            let feed = answersTo core (asks (Given.peer 2) Message.announce) |> List.exactlyOne
            Expect.equal feed.Updates.Count 3 "all others"

        testCase "R18.4 another stranger that a stranger names is sent no more either"
        <| fun () ->
            let core = Given.heardBy Given.me careful [ Given.alive 2; Given.alive 3 ]
            core.Step(Given.apply (List.map Given.down [ 11..20 ])) |> ignore

            let question =
                Given.packet (Given.peer 9) 0us Given.me (Message.pingReq (Given.peer 3) 1u) [] []

            let ping =
                core.Step(PacketReceived question)
                |> Seen.packets
                |> List.find (fun sent -> sent.Header.Destination = Given.peer 3)

            Expect.equal ping.Header.Kind MessageKind.IndirectPing "pinged"
            Expect.isLessThanOrEqual (sizeOf core ping) (sizeOf core question) "no longer"

        testCase
            "R18.4 a stranger that asks for a ping of another member gets no more than a header for that, also later"
        <| fun () ->
            let core = Given.knownBy Given.me careful [ Given.alive 2; Given.alive 3 ]
            core.Step(Given.apply (List.map Given.alive [ 11..40 ])) |> ignore
            let victim = Given.peer 999
            let asked = Given.packet victim 0us Given.me (Message.pingReq (Given.peer 2) 7u) [] []
            core.Step(PacketReceived asked) |> ignore

            let answered =
                core.Step(Given.from (Given.peer 2) (Message.indirectAck victim 7u)) |> Seen.packets

            core.Step(PacketReceived { asked with Header = { asked.Header with ProbeNumber = 8u } })
            |> ignore

            let late = core.Fire(SendNack(victim, 8u)) |> Seen.packets
            let toVictim = answered @ late |> List.filter (fun sent -> sent.Header.Destination = victim)

            Expect.equal
                (toVictim |> List.map _.Header.Kind)
                [ MessageKind.ForwardedAck; MessageKind.Nack ]
                "answers"

            for sent in toVictim do
                Expect.isLessThanOrEqual (sizeOf core sent) (sizeOf core asked) "no longer"

        testCase "R18.4 a stranger that is Down learns why, if its packet has room for that"
        <| fun () ->
            let down = { Given.down 2 with Incarnation = 7us }
            let core = Given.heardBy Given.me careful [ down; Given.alive 3 ]
            let told = fits core (asks (Given.peer 2) (Message.ping 1u)) |> List.exactlyOne
            Expect.equal (Seen.updates told) [ down ] "the reason"
            let short = Given.packet (Given.peer 2) 0us Given.me (Message.ping 2u) [] []

            Expect.isEmpty
                (answersTo core short)
                "else nothing, as it could not rise above what it does not know"

        testCase "R18.4 a refutation goes to others, and to the stranger in the header of its answer"
        <| fun () ->
            let core = Given.knownBy Given.me careful [ Given.alive 2 ]
            let accuser = Given.peer 9
            let suspicion = [ Given.suspect 1 ]
            Expect.equal (Given.peer 1) Given.me "about us"
            let question = Given.packet accuser 0us Given.me (Message.ping 1u) suspicion []
            let sent = core.Step(PacketReceived question) |> Seen.packets
            let to' identity = sent |> List.filter (fun packet -> packet.Header.Destination = identity)
            Expect.equal (to' (Given.peer 2)).Length 1 "the other member"

            Expect.equal
                (List.exactlyOne (to' accuser)).Header.SourceIncarnation
                1us
                "an Ack of the refuting one"

        testCase "R18.4 a member that may not know us is told who we are, so that it can answer"
        <| fun () ->
            let pinged (core: CheckedMember) =
                core.Fire(ProbeRandomMember core.State.Token) |> Seen.packets |> List.exactlyOne

            let ours = [ MemberRecord.alive Given.me 0us ]
            let records = [ Given.alive 2 ]
            Expect.equal (Seen.updates (pinged (Given.heardBy Given.me careful records))) ours "a stranger"

            Expect.isEmpty
                (Seen.updates (pinged (Given.knownBy Given.me careful records)))
                "one that answered"

            let announce =
                (Given.knownBy Given.me careful records).Step(AnnounceTo(Given.peer 3))
                |> Seen.packets
                |> List.exactlyOne

            Expect.equal (Seen.updates announce) ours "one that we ask to let us in"

        testCase "R18.4 where packets have no room for who we are, an Announce is sent without it"
        <| fun () ->
            let core = Given.coreWith careful Given.me
            let bare = Given.packet Given.me 0us (Given.peer 3) Message.announce [] []
            let size = sizeOf core bare + Rules.UpdatesOverhead + 1
            core.Rules <- Given.rules { careful with MaxPacketSize = size }
            let announce = core.Step(AnnounceTo(Given.peer 3)) |> Seen.packets |> List.exactlyOne
            Expect.isEmpty (Seen.updates announce) "only the header"

        testCase "R18.4 without syncs each Feed has members, as in foca"
        <| fun () ->
            let core = Given.knownBy Given.me { careful with Syncs = false } crowd

            for address in 1001..1200 do
                let question = Given.packet (Given.peer address) 0us Given.me Message.announce [] []
                Expect.isNonEmpty (Seen.updates (List.exactlyOne (answersTo core question))) "members"
    ]

let private proofTests =
    [
        testCase "R18.4 the number of a probe does not tell that of the next"
        <| fun () ->
            let core = Given.knownBy Given.me careful (List.map Given.alive [ 2..9 ])
            let numbers = [ for _ in 1..50 -> snd (Given.probe core) ]

            Expect.isFalse
                (List.pairwise numbers |> List.exists (fun (one, next) -> next = one + 1u))
                "none follows another"

        testCase "R18.4 a notice of an answer that we did not ask for opens no stream"
        <| fun () ->
            let core = Given.heardBy Given.me careful [ Given.alive 2 ]
            let victim = Given.peer 999

            let notice =
                SharedItem(SharedItemKind.Answer, "load?", victim, 5UL, 100, System.ReadOnlyMemory.Empty)

            let packet = Given.packet victim 0us Given.me Message.items [] []
            let items = System.ArraySegment [| notice |]

            let sent =
                core.Step(PacketReceived { packet with Extras = PacketExtras.Of(null, items) })
                |> Seen.packets

            Expect.isEmpty sent "nothing"
    ]

let private syncTests =
    let digest (core: CheckedMember) source number =
        let ack = Given.packet source 0us Given.me (Message.ack number) [] []
        core.Step(PacketReceived { ack with Digest = 12345UL })

    [
        testCase "R18.4 the digest of a stranger counts only if it answers a probe"
        <| fun () ->
            let core = Given.heardBy Given.me careful [ Given.alive 2 ]
            digest core (Given.peer 2) 99u |> ignore
            Expect.equal core.State.Sync.Phase SyncPhase.Resting "any number"
            let target, number = Given.probe core
            digest core target number |> ignore
            Expect.equal core.State.Sync.Phase SyncPhase.Waiting "that of the probe"

        testCase "R18.4 a sync by datagrams with a member to which we are a stranger leaves no member out"
        <| fun () ->
            let seed = Given.peer 2
            let one = Given.knownBy Given.me careful [ Given.alive 2 ]
            let others = List.map Given.alive [ 3..22 ]
            let two = Given.heardBy seed careful (MemberRecord.alive Given.me 0us :: others)

            for other in others do
                let said = SharingRules.bytes (System.String('x', 300))

                SharedItem(SharedItemKind.Metadata, "", other.Identity, 1UL, said.Length, said)
                |> SharingRules.hear two other.Identity

            one.Step(Given.from seed (Message.ack 99u)) |> ignore
            digest one seed 99u |> ignore
            one.Fire(SyncDue one.State.Sync.Sequence) |> ignore

            let rec deliver count (packets: Packet<TestId> list) =
                match packets |> List.filter (fun packet -> Message.isSync packet.Header.Kind) with
                | packet :: rest when count < 500 ->
                    let core = if packet.Header.Destination = seed then two else one
                    deliver (count + 1) (rest @ Seen.packets (core.Step(PacketReceived packet)))
                | rest -> Expect.isEmpty rest "it ends"

            one.Step(StreamFailed seed) |> Seen.packets |> deliver 0
            Expect.equal (Seen.activeAddresses one) [ 2..22 ] "all"

        testCase "R18.4 without a stream no sync begins before the other member answered a probe"
        <| fun () ->
            let core = Given.coreWith careful Given.me
            core.Step(Given.from (Given.peer 2) Message.feed) |> ignore
            Expect.isEmpty (Seen.packets (core.Step(StreamFailed(Given.peer 2)))) "not yet"
            let target, number = Given.probe core
            core.Step(Given.from target (Message.ack number)) |> ignore
            let tried = core.Fire(SyncDue core.State.Sync.Sequence) |> Seen.packets |> List.exactlyOne
            Expect.equal tried.Channel PacketChannel.Stream "a stream is tried again"
            let sent = core.Step(StreamFailed target) |> Seen.packets |> List.exactlyOne

            Expect.equal
                (sent.Header.Kind, sent.Channel)
                (MessageKind.SyncDigest, PacketChannel.Datagram)
                "now"
    ]

let private ownAddressTests =
    [
        testCase "R18.4 of several records about our address the first counts"
        <| fun () ->
            let core = Given.knownBy Given.renewableMe Given.notifying [ Given.alive 2; Given.alive 3 ]
            let lives = List.init 20 (fun life -> { Given.renewableMe with Generation = 1 + life })
            let records = [ for life in lives -> MemberRecord.down life 0us ]
            let effects = core.Step(Given.fromTo Given.renewableMe records (Given.peer 2) Message.gossip)
            Expect.equal core.Identity.Generation 2 "renewed once"

            Expect.equal
                (Seen.receivers Message.gossip effects |> List.length)
                2
                "and told the two others once"

        testCase "R18.4 what the caller applies counts as a whole"
        <| fun () ->
            let core = Given.knownBy Given.me Given.refutable [ Given.alive 2 ]

            let suspicions =
                [ for incarnation in 0us .. 4us -> MemberRecord.suspect Given.me incarnation ]

            core.Step(Given.apply suspicions) |> ignore
            Expect.equal core.State.Incarnation 5us "above the last"
    ]

let tests =
    testList "R18.4 Strangers" (tableTests @ answerTests @ proofTests @ syncTests @ ownAddressTests)
