/// What SWIM is for, as four properties of random clusters. They look only at the members' records, and use none of the core's checks.
module Swim.Simulation.Tests.Purposes

open System
open System.Collections.Generic
open Hedgehog
open Hedgehog.FSharp
open Swim
open Swim.Core
open Swim.Simulation

/// A cluster on a perfect network, in which two different members have a part to play.
type Setting =
    {
        Nodes: int
        Config: SwimConfig
        /// The member that crashes, leaves or joins.
        Subject: int
        /// The member that cannot reach the subject, or the seed of the subject.
        Other: int
        RandomSeed: uint64
    }

/// What a run has left behind.
type Outcome =
    {
        /// The last state of each member, by its number.
        States: IReadOnlyDictionary<int, State<NodeIdentity>>
        /// Each record that a member has stored, with the number of that member.
        Stored: (int * MemberRecord<NodeIdentity>) list
    }

/// A property of a cluster.
type Purpose =
    {
        Name: string
        Sentence: string
        Scenario: Setting -> Scenario
        /// What contradicts the property, in words.
        Violations: Setting -> Outcome -> string list
    }

let private periods (count: int) (config: SwimConfig) : TimeSpan = config.ProbePeriod * float count

let private allBut (excluded: int list) (setting: Setting) : int list =
    List.except excluded [ 1 .. setting.Nodes ]

let private joined
    (setting: Setting)
    (config: SwimConfig)
    (length: TimeSpan)
    (actions: (TimeSpan * ScenarioAction) list)
    : Scenario =
    { Scenario.quiet setting.Nodes config length with Beginning = Joined }
    |> Scenario.withActions actions

/// A violation unless member `holder` ends with that status for the current identity of member `subject`.
let private expect (outcome: Outcome) (status: MemberStatus) (holder: int) (subject: int) : string list =
    let identity = outcome.States[subject].Identity

    match
        State.allMembers outcome.States[holder]
        |> Seq.tryFind (fun record -> record.Identity = identity)
    with
    | Some record when record.Status = status -> []
    | Some record -> [ $"Member {holder} has {record}, but member {subject} should be {status}." ]
    | None -> [ $"Member {holder} has no record of member {subject}, which should be {status}." ]

let private day: TimeSpan = TimeSpan.FromDays 1.0

let completeness: Purpose =
    {
        Name = "Completeness"
        Sentence = "A crashed member is eventually Down everywhere."
        Scenario =
            fun setting ->
                let config = { setting.Config with RemoveDownAfter = day }

                [ periods 2 config, ScenarioAction.LoseMachine setting.Subject ]
                |> joined setting config (Verdict.settleTime config setting.Nodes)
        Violations =
            fun setting outcome ->
                allBut [ setting.Subject ] setting
                |> List.collect (fun holder -> expect outcome MemberStatus.Down holder setting.Subject)
    }

let accuracy: Purpose =
    {
        Name = "Accuracy"
        Sentence = "Without a fault, no running member is suspected."
        // R7.1: each member probes each other member within twice as many periods as there are members.
        Scenario =
            fun setting ->
                Scenario.quiet setting.Nodes setting.Config (periods (4 * setting.Nodes) setting.Config)
        Violations =
            fun _ outcome ->
                [
                    for holder, record in outcome.Stored do
                        if record.Status <> MemberStatus.Alive then
                            $"Member {holder} has stored {record}."
                ]
    }

/// The subject leaves while one member cannot reach it. That member has no syncs, and its own suspicion never expires, so only a
/// third member's gossip can tell it of the Down.
let dissemination: Purpose =
    {
        Name = "Dissemination"
        Sentence = "An update reaches a member that can hear of it only through the gossip of a third member."
        Scenario =
            fun setting ->
                let config =
                    { setting.Config with
                        Syncs = false
                        SuspectToDownAfter = day
                        RemoveDownAfter = day
                        // With few transmissions, gossip misses a member now and then, which is no fault.
                        MaxTransmissions = 255
                        TransmissionMultiplier = 0
                    }

                [
                    TimeSpan.Zero, ScenarioAction.Cut([ setting.Subject ], [ setting.Other ])
                    TimeSpan.Zero, ScenarioAction.Cut([ setting.Other ], [ setting.Subject ])
                    periods 2 config, ScenarioAction.Leave setting.Subject
                ]
                |> joined setting config (periods (8 * setting.Nodes) config)
        Violations = fun setting outcome -> expect outcome MemberStatus.Down setting.Other setting.Subject
    }

/// The subject restarts with an empty table, and asks one seed. It has no syncs and hears no other member, and the run ends before
/// the first probe fails, so only the Feed can name the others.
let join: Purpose =
    {
        Name = "Join"
        Sentence = "A new member learns the whole cluster from a Feed."
        Scenario =
            fun setting ->
                let config =
                    { setting.Config with
                        Syncs = false
                        MaxPacketSize = SwimConfig.Local().MaxPacketSize
                    }

                let others = allBut [ setting.Subject; setting.Other ] setting

                [
                    TimeSpan.Zero, ScenarioAction.Cut(others, [ setting.Subject ])
                    TimeSpan.Zero, ScenarioAction.RestartAlone setting.Subject
                    periods 1 config / 4.0, ScenarioAction.Announce(setting.Subject, setting.Other)
                ]
                |> joined setting config (periods 1 config / 2.0)
        Violations =
            fun setting outcome ->
                allBut [ setting.Subject ] setting
                |> List.collect (expect outcome MemberStatus.Alive setting.Subject)
    }

let all: Purpose list = [ completeness; accuracy; dissemination; join ]

let private anySetting: Gen<Setting> =
    gen {
        let! nodes = Draw.between 3 AnyAction.MostNodes
        and! config = AnyConfig.any 30
        and! subject = Draw.between 0 100
        and! distance = Draw.between 0 100
        and! randomSeed = Gen.integral (Range.constant 1 1_000_000) |> Gen.noShrink

        return
            {
                Nodes = nodes
                Config = config
                Subject = 1 + subject % nodes
                Other = 1 + (subject + 1 + distance % (nodes - 1)) % nodes
                RandomSeed = uint64 randomSeed
            }
    }

let private play (protocol: IProtocol) (scenario: Scenario) (randomSeed: uint64) : RunResult * Outcome =
    let states = Dictionary<int, State<NodeIdentity>>()
    let stored = List<int * MemberRecord<NodeIdentity>>()

    let observer =
        { new IRunObserver<NodeIdentity> with
            member _.Started(_, node) = states[node.Number] <- node.State
            member _.Stopped(_, _) = ()
            member _.Configured(_, _) = ()
            member _.Acted(_, _) = ()

            member _.Stepped(_, node, _, _, effects) =
                states[node.Number] <- node.State

                for effect in effects do
                    match effect with
                    | Notify event when event.HasAfter -> stored.Add((node.Number, event.After))
                    | _ -> ()
        }

    let options =
        { Run.options with
            Runner = protocol.Runner
            Observer = Some observer
            Checks = false
            Settles = false
        }

    let result = Run.scenario options scenario randomSeed
    result, { States = states; Stored = List.ofSeq stored }

/// Searches for a cluster that contradicts the property. `seen` is called with each run.
let search (purpose: Purpose) (protocol: IProtocol) (seen: RunResult -> unit) : Search<Setting> =
    {
        Name = purpose.Name.ToLowerInvariant()
        Cases = anySetting
        Print =
            fun setting ->
                $"# random seed {setting.RandomSeed}\n{ScenarioText.print (purpose.Scenario setting)}"
        Check =
            fun setting ->
                let result, outcome = play protocol (purpose.Scenario setting) setting.RandomSeed
                seen result

                match List.map string result.Failures @ purpose.Violations setting outcome with
                | [] -> None
                | violations ->
                    Some(
                        String.concat
                            "\n  "
                            ($"Broken: {purpose.Name}: {purpose.Sentence}" :: List.truncate 10 violations)
                    )
    }
