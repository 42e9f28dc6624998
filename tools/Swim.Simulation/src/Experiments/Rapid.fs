namespace Swim.Simulation

open System
open Swim

/// Two faults after the Rapid paper (Suresh and others, USENIX ATC 2018), in which three members have a bad network in
/// one direction only. A failure detector may then remove healthy members, or never stabilize.
[<RequireQualifiedAccess>]
module internal Rapid =

    [<Literal>]
    let private Members = 300

    [<Literal>]
    let private Seconds = 180

    let private faulty: int list = [ 100; 200; 300 ]

    let private at (seconds: int) : TimeSpan = TimeSpan.FromSeconds(int64 seconds)

    let private lossy: (TimeSpan * ScenarioAction) list =
        [ for node in faulty -> TimeSpan.Zero, ScenarioAction.Mute(node, 800_000) ]

    let private flapping: (TimeSpan * ScenarioAction) list =
        [
            for start in 0..40 .. Seconds - 20 do
                for node in faulty do
                    at start, ScenarioAction.Deafen(node, 1_000_000, [])

                at (start + 20), ScenarioAction.Heal
        ]

    /// The name of each fault in the keys of its runs, its words in the table, and its actions.
    let private faults: (string * string * (TimeSpan * ScenarioAction) list) list =
        [
            "loss", "lose 80% of what they send", lossy
            "flapping", "hear nothing for 20 s, every 40 s", flapping
        ]

    let private run (actions: (TimeSpan * ScenarioAction) list) (randomSeed: uint64) : Outcome =
        let scenario =
            { Scenario.quiet Members (SwimConfig.Lan()) (at Seconds) with
                Beginning = Joined
            }
            |> Scenario.withActions actions

        Measure.run (Measure.options IdentityScheme.node) scenario randomSeed |> Outcome.create

    /// All runs.
    let cases (randomSeed: uint64) (runs: int) : Case[] =
        [|
            for name, _, actions in faults do
                for index in 1..runs do
                    Case.create randomSeed $"rapid/{name}/{index}" (run actions)
        |]

    let private row (words: string) (runs: Outcome[]) : Cell list =
        let sum (count: Outcome -> int64) : int64 = Array.sumBy count runs
        let aboutFaulty = sum _.FalsePositives.Total - sum _.FalsePositives.AboutHealthy

        [
            Cell.Words words
            Cell.Whole runs.LongLength
            Table.ratio aboutFaulty runs.LongLength 0
            Cell.Whole(sum _.FalsePositives.AboutHealthy)
            Cell.Whole(sum _.FalsePositives.AtHealthy)
            Table.ratio (sum _.Traffic.Messages * TimeSpan.TicksPerSecond) (sum _.Traffic.MemberTime.Ticks) 1
        ]

    /// The table of the outcomes of these cases.
    let tables (finished: (Case * Outcome)[]) : Table list =
        let outcomes (name: string) : Outcome[] =
            [|
                for case, outcome in finished do
                    if case.Key.StartsWith($"rapid/{name}/", StringComparison.Ordinal) then
                        outcome
            |]

        [
            {
                Title = "Three of 300 members have a bad network for 180 s"
                Columns =
                    [
                        "the three members"
                        "runs"
                        "Downs about them, a run"
                        "Downs about healthy members"
                        "of these, at healthy members"
                        "packets of a member a second"
                    ]
                Rows = [ for name, words, _ in faults -> row words (outcomes name) ]
            }
        ]
