/// R14.12, R14.13: closed ports begin and end a suspicion.
module Swim.Core.Tests.CrashRules

open Expecto
open Swim
open Swim.Core

let private config =
    { Given.careful Given.refutable with
        PeriodicAnnounceToDown = Given.every 65_000 2
    }

let private amongFive config = Given.knowingWith config (List.map Given.alive [ 2..5 ])
let private endPeriod (core: CheckedMember) = core.Fire(ProbeRandomMember core.State.Token) |> ignore

let private nackFrom (helper: TestId) (core: CheckedMember) =
    core.Step(Given.from helper (Message.nack core.State.Probe.Number)) |> ignore

/// Lets the probe in progress fail, after `nacks` of its helpers have sent a Nack.
let private fail nacks (core: CheckedMember) =
    for helper in List.truncate nacks core.State.Probe.Helpers do
        nackFrom helper core

    if core.State.Probe.Target.IsSome then
        endPeriod core

let private failedProbe nacks (core: CheckedMember) : TestId =
    let target = Given.silentPeriod core
    fail nacks core
    target

let private expectIgnored (core: CheckedMember) (peer: TestId) why =
    let before = core.State
    Expect.isEmpty (core.Step(PortReportedClosed peer)) why
    Expect.isTrue (obj.ReferenceEquals(before, core.State)) why

let private isSpread (core: CheckedMember) (peer: TestId) =
    Seen.backlog core |> List.exists (fun (update, _) -> update = MemberRecord.down peer 0us)

let private watched = Given.peer 2

/// The packet with which the member 3 asks for a check of the ports of `watched`.
let private request records number = Given.fromWith records (Given.peer 3) (Message.pingReq watched number)

let private accusation = MemberRecord.accused watched 0us (Given.peer 3)

let tests =
    testList
        "A closed port"
        [
            testCase "R14.12 a closed port makes a member Down that neither we nor a helper have reached"
            <| fun () ->
                let core = amongFive config
                let target = failedProbe 3 core
                let effects = core.Step(PortReportedClosed target)
                let event = Seen.wholeEvents effects |> List.exactlyOne

                Expect.equal
                    (event.Kind, event.Cause, event.After)
                    (SwimEventKind.MemberDown, ChangeCause.ClosedPort, MemberRecord.down target 0us)
                    "at once"

                Expect.isTrue (isSpread core target) "although no other member has confirmed it"
                Expect.equal (Seen.receivers Message.turnUndead effects) [ target.Address ] "it may refute"

            testCase "R14.12 one Nack is enough, and the Down is disseminated beside a contact"
            <| fun () ->
                let core = amongFive config
                let target = failedProbe 1 core
                Expect.isTrue core.State.RollCall.Contact.IsSome "the other helpers may have crashed too"
                core.Step(PortReportedClosed target) |> ignore
                Expect.isTrue (isSpread core target) "the contact need not probe it"

            testCase "R14.12 a closed port counts only after a probe of ours has failed"
            <| fun () ->
                let core = amongFive config
                let target = Given.silentPeriod core
                nackFrom core.State.Probe.Helpers.Head core
                expectIgnored core target "another helper may still reach it"
                let other = List.last core.State.Probe.Helpers
                core.Step(Given.apply [ MemberRecord.accused other 0us target ]) |> ignore
                expectIgnored core other "the suspicion is that of another member"
                expectIgnored core (Given.peer 9) "a stranger"
                expectIgnored core Given.me "ourselves"

            testCase "R14.12 without a Nack a closed port proves nothing"
            <| fun () ->
                let core = amongFive config
                expectIgnored core (failedProbe 0 core) "the firewall may be our own"
                let pair = Given.knowingWith config [ Given.alive 2 ]
                expectIgnored pair (failedProbe 0 pair) "two members have no helper"

            testCase "R14.12 a late report does not hit a member that has refuted, nor a new process"
            <| fun () ->
                let core = amongFive config
                let target = failedProbe 3 core
                expectIgnored core (Given.newer target) "another identity"
                core.Step(Given.apply [ MemberRecord.suspect target 1us ]) |> ignore
                expectIgnored core target "another suspicion"

            testCase "R14.12 a probe that began before a refutation says nothing of the next suspicion"
            <| fun () ->
                let core = amongFive config
                let target = Given.silentPeriod core
                core.Step(Given.apply [ MemberRecord.suspect target 1us ]) |> ignore
                fail 3 core
                expectIgnored core target "it has been heard since"

            testCase "R14.12 a closed port proves nothing over a link that has needed helpers"
            <| fun () ->
                let core = amongFive config

                for _ in 1..4 do
                    let target = Given.silentPeriod core
                    let answer = Message.forwardedAck target core.State.Probe.Number
                    core.Step(Given.from core.State.Probe.Helpers.Head answer) |> ignore

                expectIgnored core (failedProbe 3 core) "the link may reject our datagrams"

            testCase "R14.12 a member that runs late declares no other Down"
            <| fun () ->
                let core = amongFive config
                let target = failedProbe 3 core
                core.Step(HealthObserved false) |> ignore
                expectIgnored core target "a refutation may wait unread"

            testCase "R14.12 where a Down is final, a closed port changes nothing"
            <| fun () ->
                let core = amongFive { config with DownIsFinal = true }
                expectIgnored core (failedProbe 3 core) "a mistake could not be refuted"

            testCase "R14.12 a closed port of the last active member makes us Idle"
            <| fun () ->
                let core = amongFive config
                let target = failedProbe 3 core
                let others = [ 2..5 ] |> List.filter ((<>) target.Address) |> List.map Given.left
                core.Step(Given.apply others) |> ignore
                core.Step(PortReportedClosed target) |> ignore
                Expect.equal core.State.Connection ConnectionState.Idle "no member is left"

            testCase "R14.12 a failed probe is remembered while others confirm the suspicion"
            <| fun () ->
                let core = amongFive config
                let target = failedProbe 3 core
                let other = [ 2..5 ] |> List.find ((<>) target.Address) |> Given.peer
                core.Step(Given.apply [ MemberRecord.accused target 0us other ]) |> ignore
                core.Step(PortReportedClosed target) |> ignore
                Expect.isTrue (isSpread core target) "the report may take a second"

            testCase "R14.13 the closed ports of a watched member make it Suspect, and helpers are asked"
            <| fun () ->
                let core = amongFive config
                let effects = core.Step(CrashSuspected watched)
                let event = Seen.wholeEvents effects |> List.exactlyOne

                Expect.equal
                    (event.Kind, event.Cause)
                    (SwimEventKind.MemberSuspected, ChangeCause.ClosedPort)
                    "not Down"

                Expect.equal
                    (Seen.receivers (Message.pingReq watched 0u) effects |> List.sort)
                    [ 3; 4; 5 ]
                    "all others"

                expectIgnored core watched "our own report is no agreement"

            testCase "R14.13 a helper that finds the port closed too declares the member Down"
            <| fun () ->
                let core = amongFive config
                core.Step(request [ accusation ] 0u) |> ignore
                core.Step(PortReportedClosed watched) |> ignore
                Expect.isTrue (isSpread core watched) "two members agree"

            testCase "R14.13 a helper needs the watcher's request and a standing suspicion"
            <| fun () ->
                let core = amongFive config
                core.Step(request [ accusation ] 7u) |> ignore
                expectIgnored core watched "the request is that of a probe"
                core.Step(request [ MemberRecord.alive watched 1us ] 0u) |> ignore
                expectIgnored core watched "it has refuted"
                let counting = amongFive { config with Syncs = false }
                counting.Step(request [ accusation ] 0u) |> ignore
                expectIgnored counting watched "without syncs, a probe can have the number 0"

            testCase "R14.13 without a third member the watcher decides alone"
            <| fun () ->
                let core = Given.knowingWith config [ Given.alive 2 ]
                core.Step(CrashSuspected watched) |> ignore
                Expect.equal core.State.Connection ConnectionState.Idle "the other member is Down"

            testCase "R14.13 a watcher that runs late, or whose Down would be final, suspects nobody"
            <| fun () ->
                let late = amongFive config
                late.Step(HealthObserved false) |> ignore
                Expect.isEmpty (late.Step(CrashSuspected watched)) "an answer may wait unread"
                let final = amongFive { config with DownIsFinal = true }
                Expect.isEmpty (final.Step(CrashSuspected watched)) "a mistake could not be refuted"
        ]
