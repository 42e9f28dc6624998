/// R14.2, R14.3: who confirms a suspicion, and how long it lasts.
module Swim.Core.Tests.ConfirmationRules

open System
open Expecto
open Swim
open Swim.Core

let private config = Given.careful Given.refutable
let private suspected = Given.peer 2
let private second = config.ProbePeriod

/// The record of a suspicion that this member raised.
let private accusedBy address : MemberRecord<TestId> = MemberRecord.accused suspected 0us (Given.peer address)

/// A core that knows ten other members; member 3 raised a suspicion of member 2.
let private suspecting () : CheckedMember * Effect<TestId> list =
    let core = Given.knowingWith config (List.map Given.alive [ 2..11 ])
    core, core.Step(Given.apply [ accusedBy 3 ])

let private confirm address (core: CheckedMember) = core.Step(Given.apply [ accusedBy address ])

let private fire confirmations (core: CheckedMember) =
    core.Fire(ChangeSuspectToDown(suspected, 0us, confirmations, core.State.Token))

/// The timers that hold with some confirmation.
let private fireAllButTheLast (core: CheckedMember) =
    for confirmations in [ 3; 2; 1 ] do
        fire confirmations core |> ignore

let private isDown (core: CheckedMember) = (core.RecordAt 2).Value.Status = MemberStatus.Down

/// The confirmations that the one new timer of a suspicion waits for, and after which time.
let private stage effects =
    match Seen.schedules effects with
    | [ ChangeSuspectToDown(_, _, confirmations, _), after ] -> confirmations, after
    | other -> failtestf "not one timer of a suspicion: %A" other

let private timeTests =
    [
        testCase
            "R14.2 a suspicion waits for the shortest time, then for each that holds with one confirmation less"
        <| fun () ->
            let core, effects = suspecting ()
            // Eleven members: log10 is 1.041; 4 periods of that, and 6 times as long without confirmation.
            let shortest = second * 4.164
            let longest = 6.0 * shortest
            let first = stage effects
            Expect.equal first (3, shortest) "with three confirmations"
            let waits = [ for pending in [ 3; 2; 1 ] -> stage (fire pending core) ]
            Expect.equal (List.map fst waits) [ 2; 1; 0 ] "one less each time"
            let total = List.fold (fun time (_, after) -> time + after) shortest waits
            Expect.equal total longest "the longest time in all"
            let half = shortest + snd waits[0] + snd waits[1]
            let share = (longest - half) / (longest - shortest)
            Expect.isLessThan (abs (share - 0.5)) 0.001 "one confirmation takes off half of it"
            Expect.isFalse (isDown core) "still Suspect"
            fire 0 core |> ignore
            Expect.isTrue (isDown core) "after the longest time"

        testCase "R14.2 a suspicion that began before we knew the cluster begins again with the sizes of now"
        <| fun () ->
            let core = Given.knowingWith config [ Given.alive 3 ]
            core.Step(Given.apply [ accusedBy 3 ]) |> ignore
            core.Step(Given.apply (List.map Given.alive [ 4..11 ])) |> ignore
            confirm 4 core |> ignore
            Expect.equal (stage (fire 1 core)) (3, second * 4.164) "as at the members that knew all"
            Expect.isFalse (isDown core) "not sooner than there"
            fire 3 core |> ignore
            fire 2 core |> ignore
            fire 1 core |> ignore
            Expect.isTrue (isDown core) "the one that confirmed it still counts"

        testCase "R14.2 a suspicion that begins again keeps more confirmations than are wanted now"
        <| fun () ->
            let core, _ = suspecting ()
            confirm 4 core |> ignore
            confirm 5 core |> ignore

            let slower = { config with SuspicionConfirmations = 1; SuspicionMultiplier = 8 }
            core.Rules <- Expect.wantOk (Rules.withConfig slower core.Rules) "it may change"
            fire 3 core |> ignore
            Expect.isFalse (isDown core) "its time begins again"
            let restored = Checkpoint.restore core.Rules.Identities (Checkpoint.ofState core.State)
            Expect.isTrue restored.IsSome "its checkpoint can be read"
            fire 1 core |> ignore
            Expect.isTrue (isDown core) "one confirmation still counts"

        testCase "R14.2 without confirmations one suspicion lasts for the time that is set"
        <| fun () ->
            let core = Given.knowing [ Given.alive 2; Given.alive 3 ]
            let effects = core.Step(Given.apply [ accusedBy 3 ])
            Expect.equal (stage effects) (0, Given.simple.SuspectToDownAfter) "one time"
            Expect.isNull (core.RecordAt 2).Value.Accuser "and no accuser is kept"
    ]

let private confirmationTests =
    [
        testCase "R14.2 each member that confirms takes the next, longer time off"
        <| fun () ->
            let core, _ = suspecting ()
            confirm 4 core |> ignore
            fire 3 core |> ignore
            Expect.isFalse (isDown core) "one of three"
            confirm 5 core |> ignore
            fire 2 core |> ignore
            Expect.isTrue (isDown core) "two, and the time for two is over"

        testCase "R14.2 a confirmation that comes late ends the suspicion at once"
        <| fun () ->
            let core, _ = suspecting ()
            fire 3 core |> ignore
            fire 2 core |> ignore
            confirm 4 core |> ignore
            Expect.isFalse (isDown core) "one of the two that it would take"
            let effects = confirm 5 core
            Expect.isTrue (isDown core) "the time for two was over before"
            Expect.equal (Seen.messages effects) [ suspected, Message.turnUndead ] "told, as R7.5 says"

        testCase "R3.1 a Down by a late confirmation is passed on although a new member displaces it at once"
        <| fun () ->
            let core = Given.knowingWith { config with MaxMembers = 4 } (List.map Given.alive [ 2..5 ])
            let wanted, _ = stage (core.Step(Given.apply [ accusedBy 3 ]))

            for confirmations in wanted .. -1 .. 1 do
                fire confirmations core |> ignore

            let ping = Given.fromWith [ accusedBy 4; Given.alive 6 ] (Given.peer 5) (Message.ping 1u)
            let told = core.Step ping |> Seen.packets |> List.collect Seen.updates
            Expect.isNone (core.RecordAt 2) "member 6 has its place"
            Expect.contains told (Given.down 2) "the answer tells of the Down"

        testCase "R14.2 no accuser counts twice, and neither the first, the suspect, nor a stranger counts"
        <| fun () ->
            let core, _ = suspecting ()

            for address in [ 3; 2; 99; 4; 4 ] do
                confirm address core |> ignore

            fire 3 core |> ignore
            fire 2 core |> ignore
            Expect.isFalse (isDown core) "only member 4 counts"
            fire 1 core |> ignore
            Expect.isTrue (isDown core) "and it does"

        testCase "R14.2 an accuser that renewed its identity does not count again"
        <| fun () ->
            let core, _ = suspecting ()
            confirm 4 core |> ignore
            let renewed = Given.newer (Given.peer 4)
            let again = MemberRecord.accused suspected 0us renewed
            core.Step(Given.apply [ MemberRecord.alive renewed 0us; again ]) |> ignore
            fire 3 core |> ignore
            fire 2 core |> ignore
            Expect.isFalse (isDown core) "one member, and so one confirmation"

        testCase "R14.2 a Down member does not count"
        <| fun () ->
            let core, _ = suspecting ()
            core.Step(Given.apply [ Given.down 4 ]) |> ignore
            confirm 4 core |> ignore

            fireAllButTheLast core

            Expect.isFalse (isDown core) "no confirmation"

        testCase "R14.2 a further accuser is passed on, but no more than shorten the suspicion"
        <| fun () ->
            let core, _ = suspecting ()

            let passedOn address =
                confirm address core |> ignore
                Seen.backlog core |> List.map fst |> List.contains (accusedBy address)

            Expect.equal
                (List.map passedOn [ 4; 4; 5; 6; 7 ])
                [ true; true; true; true; false ]
                "three further ones"

            Expect.equal (Seen.backlog core |> List.map fst) [ accusedBy 6 ] "the latest waits"

        testCase "R14.2 others are told of a Down that one of them confirmed, and of no other"
        <| fun () ->
            let spread confirmers =
                let core, _ = suspecting ()

                for address in confirmers do
                    confirm address core |> ignore

                fireAllButTheLast core
                fire 0 core |> ignore
                Expect.isTrue (isDown core) "Down here"

                Seen.backlog core
                |> List.map fst
                |> List.exists (fun known -> known.Status = MemberStatus.Down)

            Expect.isFalse (spread []) "the others could have confirmed it"
            Expect.isTrue (spread [ 4 ]) "one did"

        testCase "R14.2 a refutation ends the suspicion, and the next begins anew"
        <| fun () ->
            let core, _ = suspecting ()

            for address in [ 4; 5; 6 ] do
                confirm address core |> ignore

            core.Step(Given.apply [ MemberRecord.alive suspected 1us ]) |> ignore
            let again = MemberRecord.accused suspected 1us (Given.peer 4)
            Expect.equal (fst (stage (core.Step(Given.apply [ again ])))) 3 "three confirmations again"
            core.Fire(ChangeSuspectToDown(suspected, 1us, 3, core.State.Token)) |> ignore
            Expect.isFalse (isDown core) "none of the former counts"
    ]

let private tellHealth address (health: int) (core: CheckedMember) =
    let packet = Given.packet (Given.peer address) 0us core.Identity (Message.ack 0u) [] []
    core.Step(PacketReceived { packet with Header.Health = byte health }) |> ignore

/// Makes our own local health this poor.
let private healthOf score (core: CheckedMember) =
    for _ in 1..score do
        core.Step(HealthObserved false) |> ignore

    core.Step(HealthObserved true) |> ignore

let private accountTests =
    [
        testCase "R14.3 a member in poor health does not confirm, until it is well again"
        <| fun () ->
            let core, _ = suspecting ()
            tellHealth 4 3 core
            confirm 4 core |> ignore

            fireAllButTheLast core

            Expect.isFalse (isDown core) "it does not count"
            tellHealth 4 2 core
            confirm 4 core |> ignore
            Expect.isTrue (isDown core) "now it does"

        testCase "R14.3 where local health is switched off no earlier health keeps a member from confirming"
        <| fun () ->
            let core, _ = suspecting ()
            tellHealth 4 7 core
            core.Rules <- { core.Rules with Config.MaxLocalHealth = 0 }
            confirm 4 core |> ignore
            fireAllButTheLast core
            Expect.isTrue (isDown core) "it could never tell that it is well again"

        testCase "R14.3 while our own health is poor no member confirms a suspicion here"
        <| fun () ->
            let core, _ = suspecting ()
            healthOf 3 core
            confirm 4 core |> ignore
            fireAllButTheLast core
            Expect.isFalse (isDown core) "we may be the one that is cut off"
            core.Step(HealthObserved true) |> ignore
            Given.answeredPeriod core |> ignore
            Given.answeredPeriod core |> ignore
            confirm 5 core |> ignore
            Expect.isTrue (isDown core) "now it counts"

        testCase "R14.3 while our own health is poor a suspicion that no member confirms lasts once more"
        <| fun () ->
            let core, effects = suspecting ()
            let _, shortest = stage effects
            healthOf 3 core
            fireAllButTheLast core
            Expect.equal (stage (fire 0 core)) (0, 6.0 * shortest) "the longest time again"
            Expect.isFalse (isDown core) "not yet"
            fire 0 core |> ignore
            Expect.isTrue (isDown core) "but once only"

        testCase "R14.3 where no other member could confirm, poor health prolongs nothing"
        <| fun () ->
            let core = Given.knowingWith config [ Given.alive 2 ]
            core.Step(Given.apply [ accusedBy 3 ]) |> ignore
            healthOf 3 core
            fire 0 core |> ignore
            Expect.isTrue (isDown core) "no other member could tell"

        testCase "R14.3 a suspicion that lasts once more keeps its times"
        <| fun () ->
            let core, effects = suspecting ()
            let _, shortest = stage effects
            healthOf 3 core
            fireAllButTheLast core
            fire 0 core |> ignore
            core.Step(HealthObserved false) |> ignore
            Expect.equal (stage (fire 0 core)) (3, shortest) "its full time begins again (R14.4)"
            core.Step(HealthObserved true) |> ignore
            fireAllButTheLast core
            fire 0 core |> ignore
            Expect.isTrue (isDown core) "and it is not prolonged again"

        testCase "R14.3 an Ack and a Nack tell local health, and nothing else does"
        <| fun () ->
            let core = Given.knowingWith config [ Given.alive 2; Given.alive 3 ]
            core.Step(HealthObserved false) |> ignore
            let ping = core.Step(Given.from (Given.peer 3) (Message.ping 7u))
            let feed = core.Step(Given.from (Given.peer 3) Message.announce)

            let told =
                [ for packet in Seen.packets (ping @ feed) -> packet.Header.Kind, packet.Header.Health ]

            Expect.equal told [ MessageKind.Ack, 1uy; MessageKind.Feed, 0uy ] "the Ack alone"
    ]

/// A core that knows member 2 at incarnation 1 as Down, and no other member says so.
let private alone () : CheckedMember =
    let known = MemberRecord.alive suspected 1us :: List.map Given.alive [ 3..11 ]
    let core = Given.knowingWith { config with Syncs = true } known
    core.Step(Given.apply [ MemberRecord.accused suspected 1us (Given.peer 3) ]) |> ignore

    while not (isDown core) do
        core.FireAll _.IsChangeSuspectToDown |> ignore

    core

/// What the core says of member 2 in a sync, in packets to member 3.
let private toldOf2 (effects: Effect<TestId> list) : MemberRecord<TestId> list =
    [
        for packet in Seen.packets effects do
            if packet.Header.Destination = Given.peer 3 then
                yield! packet.Updates |> Seq.filter (fun record -> record.Identity = suspected)
    ]

let private hearSync message part records (core: CheckedMember) =
    let packet = Given.packet (Given.peer 3) 0us core.Identity message records []
    core.Step(PacketReceived { packet with Extras = PacketExtras.Of(part, ArraySegment.Empty) })

let private viewTests =
    [
        testCase "R16.1 a late Down of an earlier incarnation does not make our view alone that of others"
        <| fun () ->
            let core = alone ()
            let before = core.State.Members.Digest.Total
            core.Step(Given.fromWith [ Given.down 2 ] (Given.peer 3) Message.gossip) |> ignore
            Expect.equal core.State.Members.Digest.Total before "the others know that it was refuted"
            let down = MemberRecord.down suspected 1us
            core.Step(Given.fromWith [ down ] (Given.peer 3) Message.gossip) |> ignore
            Expect.notEqual core.State.Members.Digest.Total before "this one they declared Down"

        testCase "R16.3 a member that is Down in our view alone is told to one that may not know it"
        <| fun () ->
            let sums = SyncPart.OfSums [| 0UL |]
            let effects = alone () |> hearSync Message.syncDigest sums []
            Expect.equal (toldOf2 effects) [ MemberRecord.alive suspected 1us ] "as it is for the others"

        testCase "R16.3 a member that is Down in our view alone is told as Suspect to one that lacks no other"
        <| fun () ->
            let told (edition: RuleEdition) (lacking: int list) =
                let others = [ 4..11 ] |> List.except lacking |> List.map Given.alive
                let known = MemberRecord.alive Given.me 0us :: others
                let asker = Given.knownBy (Given.peer 3) { config with Syncs = true } known
                let ack = Given.packet Given.me 0us asker.Identity (Message.ack 99u) [] []
                asker.Step(PacketReceived { ack with Digest = 1UL }) |> ignore
                let digest = asker.Fire(SyncDue asker.State.Sync.Sequence) |> Seen.sent MessageKind.SyncDigest
                let core = alone ()
                core.State.RuleEdition <- edition
                core.Step(PacketReceived digest.Head) |> toldOf2

            let alive = [ MemberRecord.alive suspected 1us ]

            Expect.equal
                (told RuleEdition.Current [])
                [ MemberRecord.suspect suspected 1us ]
                "it has forgotten"

            Expect.equal (told RuleEdition.Current [ 7 ]) alive "it may be joining"
            Expect.equal (told RuleEdition.SecondRollCall []) alive "the replay of an earlier release"

        testCase "R16.3 of a member that is Down in our view alone others learn the incarnation"
        <| fun () ->
            let all = SyncPart.OfRanges([| true |], 0u, UInt32.MaxValue)
            let told record = alone () |> hearSync Message.syncReply all [ record ] |> toldOf2
            Expect.equal (told (Given.alive 2)) [ MemberRecord.alive suspected 1us ] "a higher one"
            Expect.isEmpty (told (MemberRecord.alive suspected 1us)) "the same"
    ]

let tests =
    testList "Confirmations" (timeTests @ confirmationTests @ accountTests @ viewTests)
