/// The scenarios in `spec/scenarios`: members with sick hosts, networks and clocks, and what becomes of the healthy ones.
module Swim.Simulation.Tests.HostileTests

open System
open System.IO
open Expecto
open Swim
open Swim.Core
open Swim.Simulation
open Swim.TestKit

let private randomSeeds = Swim.Core.Tests.Seeds.upTo 3UL

let private scenario (name: string) : Scenario =
    let text = File.ReadAllText(RepositoryFiles.PathOf("spec", "scenarios", name + ".txt"))
    Expect.wantOk (ScenarioText.read text |> Result.mapError string) name

let private measure (scenario: Scenario) (randomSeed: uint64) : MeasureResult =
    let options = Measure.options IdentityScheme.node
    let checkedRun = { options.Run with Checks = true }
    let result = Measure.run { options with Run = checkedRun } scenario randomSeed
    Expect.isEmpty result.Run.Failures $"every check passes with random seed {randomSeed}"
    result

/// Whether at this time, in seconds, all members that run know each other under the identities that they have.
let private isWholeAt (seconds: float) (scenario: Scenario) (randomSeed: uint64) : bool =
    let time = TimeSpan.FromSeconds seconds
    let actions = scenario.Actions |> List.filter (fun (at, _) -> at <= time)
    let _, world = Given.watched { scenario with Length = time; Actions = actions } randomSeed
    let running = world.Nodes |> Array.filter _.IsRunning

    let knows (node: Node<NodeIdentity>) (other: Node<NodeIdentity>) =
        other.Number = node.Number
        || State.activeMembers node.State
           |> Seq.exists (fun known -> known.Identity = other.State.Identity)

    Array.forall (fun node -> Array.forall (knows node) running) running

let private isLeftInPeace name isFound =
    long testCase $"{name}.txt: no healthy member is declared Down at a healthy one or changes its identity"
    <| fun () ->
        for randomSeed in randomSeeds do
            let positives = (measure (scenario name) randomSeed).FalsePositives
            Expect.equal positives.AtHealthy 0L $"random seed {randomSeed}: declared Down"
            Expect.equal positives.HealthyRejoins 0L $"random seed {randomSeed}: new identities"

            if isFound then
                Expect.isGreaterThan positives.Total positives.AboutHealthy "the sick one is found"

/// The packets that members send between these times, in seconds.
let private packets (from: float) (until: float) (result: MeasureResult) : int64 =
    result.Buckets
    |> Seq.filter (fun bucket -> bucket.At.TotalSeconds >= from && bucket.At.TotalSeconds < until)
    |> Seq.sumBy _.Traffic.Messages

/// Who declared whom Down, and when, in seconds.
let private downs (scenario: Scenario) (randomSeed: uint64) : (int * int * float) list =
    [
        for seen in (fst (Given.watched scenario randomSeed)).Steps do
            for effect in seen.Effects do
                match effect with
                | Notify event when event.Kind = SwimEventKind.MemberDown ->
                    seen.Node, event.Identity.Port, seen.At / 1000.0
                | _ -> ()
    ]

let private areKnownWithin (seconds: float) (name: string) (scenario: Scenario) =
    long
        testCase
        $"{name}: the rest know of a crash within {seconds} s in the median, and of all within twice that"
    <| fun () ->
        let results = List.map (measure scenario) [ 1UL .. 8UL ]

        let times =
            List.sort
                [
                    for result in results do
                        for outage in result.Outages -> defaultValueArg outage.Full TimeSpan.MaxValue
                ]

        Expect.isLessThanOrEqual times[times.Length / 2].TotalSeconds seconds "median"
        Expect.isLessThanOrEqual (List.last times).TotalSeconds (2.0 * seconds) "longest"
        Expect.equal (results |> List.sumBy _.FalsePositives.Total) 0L "false positives"

let private manyGoTests =
    [
        areKnownWithin 12.0 "most-crash.txt" (scenario "most-crash")

        for crashed, members, seconds in [ 2, 3, 7.0; 4, 5, 7.0; 11, 12, 23.0; 24, 32, 15.0; 5, 20, 8.0 ] do
            let crashes =
                [ for node in 1..crashed -> TimeSpan.FromSeconds 20.0, ScenarioAction.Crash node ]

            areKnownWithin
                seconds
                $"{crashed} of {members} crash"
                { scenario "most-crash" with Nodes = members; Actions = crashes }

        isLeftInPeace "alone" true

        testCase "alone.txt: the member has all others Down within 11 s, and is back within 5 s"
        <| fun () ->
            for randomSeed in randomSeeds do
                let known =
                    [
                        for by, about, at in downs (scenario "alone") randomSeed do
                            if by = 8 && at <= 21.0 then
                                about
                    ]

                Expect.equal (List.sort known) [ 1..7 ] $"Down with random seed {randomSeed}"

                Expect.isTrue
                    (isWholeAt 45.0 (scenario "alone") randomSeed)
                    $"whole with random seed {randomSeed}"

        long
            testCase
            "zone-lost.txt: the members that stayed do not declare each other Down, and all are back within 5 s"
        <| fun () ->
            let scenario = scenario "zone-lost"

            for randomSeed in randomSeeds do
                let among =
                    downs scenario randomSeed |> List.filter (fun (by, about, _) -> by <= 8 && about <= 8)

                Expect.isEmpty among $"Down with random seed {randomSeed}"
                Expect.equal (measure scenario randomSeed).FalsePositives.HealthyRejoins 0L "identities"

                for seconds in [ 27.0; 115.0 ] do
                    Expect.isTrue
                        (isWholeAt seconds scenario randomSeed)
                        $"whole with random seed {randomSeed}"
    ]

let private silenceTests =
    [
        testCase
            "R14.10 heard-by-no-other.txt: the member has all others Down within 28 s, and is back within 5 s"
        <| fun () ->
            let scenario = scenario "heard-by-no-other"

            for randomSeed in randomSeeds do
                let known = downs scenario randomSeed |> List.filter (fun (by, _, at) -> by = 8 && at <= 38.0)
                Expect.hasLength known 7 $"Down with random seed {randomSeed}"
                Expect.isTrue (isWholeAt 55.0 scenario randomSeed) $"whole with random seed {randomSeed}"

        isLeftInPeace "heard-by-no-other" true

        long testCase "R14.10 loses-four-of-five.txt: the sick member seldom has a healthy one Down"
        <| fun () ->
            let run = Measure.run (Measure.options IdentityScheme.node) (scenario "loses-four-of-five")

            let total =
                List.sum [ for randomSeed in 1UL .. 20UL -> (run randomSeed).FalsePositives.AboutHealthy ]

            Expect.isLessThanOrEqual total 24L "in 20 runs"

        testCase "R14.11 blackout.txt: no member is Down"
        <| fun () ->
            for randomSeed in randomSeeds do
                Expect.isEmpty (downs (scenario "blackout") randomSeed) $"random seed {randomSeed}"
    ]

let tests =
    testList
        "spec/scenarios"
        [
            // The one that it hears may help each time that it is probed.
            isLeftInPeace "hears-only-one-other" false
            isLeftInPeace "hears-no-other" true
            isLeftInPeace "loses-four-of-five" false

            // In about one run of twenty it refutes every suspicion in time.
            long testCase "loses-four-of-five.txt: the sick member is found in at least 50 of 60 runs"
            <| fun () ->
                let run = Measure.run (Measure.options IdentityScheme.node) (scenario "loses-four-of-five")
                let positives = [ for randomSeed in 1UL .. 60UL -> (run randomSeed).FalsePositives ]
                let found = positives |> List.filter (fun one -> one.Total > one.AboutHealthy)
                Expect.isGreaterThanOrEqual found.Length 50 "runs"

            isLeftInPeace "paused" true
            isLeftInPeace "frozen" true
            // It answers in time, and only what it does by itself is late.
            isLeftInPeace "starved" false
            yield! manyGoTests
            yield! silenceTests

            long
                testCase
                "partition-heals.txt: five seconds later all know all, under the identities that they had"
            <| fun () ->
                let scenario = scenario "partition-heals"

                for randomSeed in randomSeeds do
                    Expect.isFalse (isWholeAt 69.0 scenario randomSeed) "apart"
                    Expect.isTrue (isWholeAt 75.0 scenario randomSeed) $"whole with random seed {randomSeed}"
                    Expect.equal (measure scenario randomSeed).FalsePositives.HealthyRejoins 0L "identities"

            testCase
                "clock-behind.txt: a process that restarts is admitted within two probe periods, without a storm"
            <| fun () ->
                let scenario = scenario "clock-behind"

                for randomSeed in randomSeeds do
                    for restart in [ 10.0; 40.0 ] do
                        Expect.isTrue
                            (isWholeAt (restart + 2.0) scenario randomSeed)
                            $"whole after {restart} s"

                    let result = measure scenario randomSeed
                    let usual = packets 5.0 10.0 result
                    Expect.isLessThan (packets 10.0 15.0 result - usual) 100L "packets because of it"

            testCase "restarted-without-seeds.txt: the one that stayed finds all others within 15 seconds"
            <| fun () ->
                for randomSeed in randomSeeds do
                    Expect.isTrue
                        (isWholeAt 35.0 (scenario "restarted-without-seeds") randomSeed)
                        $"random seed {randomSeed}"

            for name, members, seconds in [ "started-together", 300, 5.0; "joins-many", 400, 12.0 ] do
                long testCase $"{name}.txt: all {members} members know all others after {seconds} s"
                <| fun () ->
                    for randomSeed in Swim.Core.Tests.Seeds.upTo 1UL do
                        let isWhole = isWholeAt seconds (scenario name) randomSeed
                        Expect.isTrue isWhole $"random seed {randomSeed}"

            testCase
                "forged-downs.txt: three probe periods later all know all, under the identities that they had"
            <| fun () ->
                let scenario = scenario "forged-downs"

                for randomSeed in randomSeeds do
                    Expect.isTrue (isWholeAt 13.0 scenario randomSeed) $"whole with random seed {randomSeed}"
                    Expect.equal (measure scenario randomSeed).FalsePositives.HealthyRejoins 0L "identities"

            testCase "every scenario is read, and is the text that it prints"
            <| fun () ->
                for path in Directory.GetFiles(RepositoryFiles.PathOf("spec", "scenarios"), "*.txt") do
                    let scenario = scenario (Path.GetFileNameWithoutExtension path)
                    Expect.equal (ScenarioText.read (ScenarioText.print scenario)) (Ok scenario) path

            testCase "the page about scenarios has every action"
            <| fun () ->
                let page = RepositoryFiles.Read("spec", "scenarios", "README.md")

                for _, example in ActionText.examples do
                    let escaped = example.Replace("|", "\\|")
                    Expect.stringContains page $"\n| `{escaped}` | " example
        ]
