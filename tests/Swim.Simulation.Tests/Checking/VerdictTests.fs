/// Each promise of the verdict is broken on purpose, and reported under its name. Steps are not checked here.
module Swim.Simulation.Tests.VerdictTests

open System
open Expecto
open Swim
open Swim.Core
open Swim.Simulation

let private failuresOf
    (scheme: IdentityScheme<'Id>)
    (protocol: IProtocol)
    (scenario: Scenario)
    : string list =
    let options: RunOptions<'Id> =
        {
            Scheme = scheme
            Runner = protocol.Runner
            Observer = None
            Checks = false
            Settles = true
            JudgesWhenCalm = true
        }

    (Run.scenario options scenario 1UL).Failures |> List.map _.Property |> List.distinct

let private splitInTwo =
    Given.joined 4 6000.0 [ 1000.0, ScenarioAction.Split [ [ 1; 2 ]; [ 3; 4 ] ] ]

// Two members that cannot renew their identities hold each other Down, and only a TurnUndead can tell them
// so.
let private quietly =
    let config =
        { Given.plain with
            PeriodicAnnounce = Nullable()
            PeriodicAnnounceToDown = Nullable()
        }

    { Given.joined 4 6000.0 [ 0.0, ScenarioAction.Split [ [ 2 ]; [ 4 ] ] ] with
        Config = config
    }

let private reports name (scheme: IdentityScheme<'Id>) (mistake: string) scenario =
    testCase $"the verdict reports {name} if {mistake}"
    <| fun () ->
        Expect.contains (failuresOf scheme (Mistakes.protocol mistake) scenario) name "reported"
        Expect.isEmpty (failuresOf scheme (RealProtocol()) scenario) "and only because of it"

let tests =
    testList
        "Verdict"
        [
            reports
                "Completeness"
                IdentityScheme.node
                "R7.5 a suspicion never expires"
                (Given.joined 4 3000.0 [ 1000.0, ScenarioAction.Crash 3 ])
            reports "Agreement" IdentityScheme.node "R5.3 a TurnUndead is ignored" splitInTwo
            reports
                "Recovery"
                IdentityScheme.node
                "R8.4 no member announces"
                (Given.joined 2 6000.0 [ 0.0, ScenarioAction.Split [ [ 1 ]; [ 2 ] ] ])
            reports
                "Accuracy"
                IdentityScheme.node
                "R8.5 every eighth ping is not answered"
                (Given.joined 5 3000.0 [])
            reports
                "BoundedMemory"
                IdentityScheme.node
                "R8.6 the transmissions of the last update are not counted"
                (Given.joined 4 3000.0 [ 1000.0, ScenarioAction.Crash 3 ])
            reports "NoStorm" MixedIdentity.scheme "R12.4 a TurnUndead is always answered" quietly
            reports
                "NothingThrows"
                IdentityScheme.node
                "R9 a feed is one too many"
                (Given.joined 4 6000.0 [ 1000.0, ScenarioAction.Restart 3 ])

            testCase "R16.3 two members do not bring a dead one back to each other without end"
            <| fun () ->
                let text =
                    "nodes 4
                    config local remove-down-after=6548ms max-packet-size=212 down-is-final=on \
                        suspicion-confirmations=1 accountable-accusers=off periodic-gossip=1/403ms
                    begin joined
                    network latency 20ms..330ms loss 6%
                    length 5500ms
                    at 0s split 1,3 | 2 | 4
                    at 1149ms freeze 3 for 4203ms
                    at 1149ms share 3 event red 0"

                let scenario = Expect.wantOk (ScenarioText.read text |> Result.mapError string) "the scenario"
                let trial = { Identities = Mixed; Scenario = scenario; RandomSeed = 428982UL; Tries = 1 }
                Expect.isEmpty (Scenarios.run (RealProtocol()) trial).Failures "member 2 stays away"

            testCase "the verdict does not expect members to agree that never learned of each other"
            <| fun () ->
                let scenario =
                    { Given.joined 4 6000.0 [ 0.0, ScenarioAction.Crash 1; 0.0, ScenarioAction.Crash 2 ] with
                        Beginning = Joining
                    }

                Expect.isEmpty
                    (failuresOf IdentityScheme.node (RealProtocol()) scenario)
                    "their seeds crashed at once"

            testCase "the verdict does not expect a member without seeds to join a cluster that never knew it"
            <| fun () ->
                let scenario =
                    { Given.joined 3 500.0 [ 0.0, ScenarioAction.RestartAlone 3 ] with
                        Beginning = JoiningWithin(TimeSpan.FromMilliseconds 250.0)
                    }

                Expect.isEmpty
                    (failuresOf IdentityScheme.node (RealProtocol()) scenario)
                    "it started without seeds before it joined"
        ]
