/// What `swim why` says of a crash is true: with any random seed, at any moment, and whichever members are asked.
module Swim.Cli.Tests.WhyCrashTests

open System
open System.IO
open System.Net
open System.Text.RegularExpressions
open Expecto
open Swim
open Swim.Host

module Evidence = Swim.Cli.Why.Evidence

let private third = IPEndPoint.Parse "10.0.0.1:3"
let private at (seconds: int) = DateTimeOffset.UnixEpoch.AddSeconds(float seconds)

/// Checks what the members noticed in each of several runs.
let private testRuns (name: string) (nodes: int) (happens: string) (check: SwimEvidence list -> unit) =
    long Tool.testInFolder $"{name}: {nodes} members, {happens}"
    <| fun folder ->
        let scenario = folder.File "trouble.txt"
        let lines = happens.Replace("; ", "\n")
        File.WriteAllText(scenario, $"nodes {nodes}\nconfig lan\nbegin joined\nlength 70s\n{lines}\n")

        for randomSeed in 1..4 do
            let trace = folder.File $"{randomSeed}.swimrec"

            Tool.succeed $"simulate --scenario {scenario} --runs 1 --random-seed {randomSeed} --trace {trace}"
            |> ignore

            check (Evidence.ofRecording trace)

/// The evidence of all members, and that of each but the third.
let private sources (evidence: SwimEvidence list) =
    evidence
    :: [
        for port, own in List.groupBy (fun (piece: SwimEvidence) -> piece.Observer.Port) evidence do
            if port <> 3 then
                own
    ]

let private expectCause (causes: SwimCause list) (evidence: SwimEvidence list) =
    let explanation = SwimExplanation.Of(third, evidence)
    Expect.contains causes explanation.Cause (string explanation)

let private expectTrueLength (evidence: SwimEvidence list) =
    for step in SwimExplanation.Of(third, evidence).Steps do
        let said = Regex.Match(step.Text, @"declares 10.0.0.1:3 down after ([\d.]+) s")

        if said.Success then
            let began =
                evidence
                |> List.findBack (fun piece ->
                    piece.Kind = EvidenceKind.Suspected
                    && piece.Observer = step.Observers[0]
                    && piece.Member.Port = 3)

            Expect.isLessThan
                (abs (float said.Groups[1].Value - (step.Time - began.Time).TotalSeconds))
                0.06
                step.Text

/// What one member says of the third, with what it noticed until that second.
let private expectSaid (port: int) (second: int) cause (words: string) (evidence: SwimEvidence list) =
    let known =
        evidence
        |> List.filter (fun piece -> piece.Observer.Port = port && piece.Time < at second)

    expectCause [ cause ] known
    Expect.stringContains (SwimExplanation.Of(third, known).Summary) words "in words"

/// The members, the second at which the third crashes, and what else happens.
let private crashes =
    [
        3, 0, ""
        5, 0, ""
        3, 10, "at 10s crash 2; "
        8, 10, "at 10s crash 4; at 10s crash 5; at 10s crash 6; at 10s crash 7; "
        8, 0, "at 0s crash 4; at 0s crash 5; at 0s crash 6; "
        5, 20, "at 5s restart-behind 3; "
        5, 30, "at 5s cut 1 -> 3; "
        5, 35, "at 5s split 1,2 | 3,4,5; at 25s heal; "
    ]

let tests =
    testList
        "why of a crash"
        [
            for nodes, second, besides in crashes do
                testRuns
                    "a process that was killed is never said to live"
                    nodes
                    $"{besides}at {second}s crash 3"
                <| fun evidence ->
                    let isAfter (piece: SwimEvidence) = piece.Member.Port = 3 && piece.Time > at (second + 1)

                    Expect.all
                        (List.filter isAfter evidence)
                        (fun piece -> piece.Kind <> EvidenceKind.SpokeWhileDown)
                        "it is not heard"

                    for source in sources evidence do
                        expectTrueLength source

                        for piece in List.filter isAfter source do
                            source
                            |> List.filter (fun known -> known.Time <= piece.Time)
                            |> expectCause [ SwimCause.Suspected; SwimCause.Crashed; SwimCause.Silence ]

            testRuns
                "a new process is not taken for the one that was down"
                5
                "at 5s crash 3; at 25s restart 3"
            <| fun evidence -> sources evidence |> List.iter (expectCause [ SwimCause.Restarted ])

            for nodes, healed in [ 3, 30; 40, 21 ] do
                let others = [ 1..nodes ] |> List.except [ 3 ] |> List.map string |> String.concat ","

                testRuns
                    "silence can be either, until the others are back"
                    nodes
                    $"at 10s split 3 | {others}; at {healed}s heal"
                <| fun evidence ->
                    expectSaid
                        3
                        healed
                        SwimCause.Silence
                        "Either 10.0.0.1:3 is cut off, or all others are gone"
                        evidence

                    expectSaid 3 70 SwimCause.Partition "10.0.0.1:3 was cut off" evidence
                    let meanwhile = evidence |> List.filter (fun piece -> piece.Time < at healed)

                    Expect.stringStarts
                        (SwimExplanation.Of(third, meanwhile).Summary)
                        "10.0.0.1:3 is cut off"
                        "both sides know more"

            testRuns "a member that is cut off blames no other" 5 "at 10s split 1 | 2,3,4,5; at 30s heal"
            <| fun evidence ->
                expectSaid 1 30 SwimCause.Silence "Either 10.0.0.1:1 is cut off" evidence
                expectSaid 1 70 SwimCause.Partition "10.0.0.1:1 was cut off" evidence

            testRuns
                "members that start again were gone"
                3
                "at 10s crash 1; at 10s crash 2; at 30s restart 1"
                (expectSaid 3 70 SwimCause.OthersGone "10.0.0.1:1 started again")

            testRuns
                "members that left are not missed"
                3
                "at 10s leave 1; at 10s leave 2"
                (expectSaid 3 70 SwimCause.None "show no problem")

            testRuns
                "survivors that hear each other are not cut off"
                6
                "at 10s crash 3; at 10s crash 4; at 10s crash 5"
                (expectSaid 1 70 SwimCause.Crashed "could still reach each other")

            testRuns
                "the one that ran while all others stood still is not blamed"
                3
                "at 5s freeze 3 for 300ms; at 10s freeze 2,3 for 20s"
            <| fun evidence ->
                expectCause [ SwimCause.Paused ] evidence

                Expect.exists
                    (SwimExplanation.Of(third, evidence).Steps)
                    (fun step -> step.Kind = EvidenceKind.OwnImpairment && step.Time >= at 30)
                    "the pause is a step of its own"

            testRuns "a pause before the first probe is no wrong address" 5 "at 0s freeze 3 for 20s"
            <| fun evidence -> sources evidence |> List.iter (expectCause [ SwimCause.Paused ])
        ]
