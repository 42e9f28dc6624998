/// The traces of default members prove little unless they contain what sets those members apart. These tests read the
/// kept traces, which are the ones that the model checker follows.
module Swim.Conformance.DefaultTraceTests

open System.Collections.Generic
open System.Text
open System.Text.Json
open Expecto
open Swim

/// A line, with the state in the previous line of the same member.
type private Step = { Op: string; Json: JsonElement; Before: JsonElement }

let private at (path: string) (json: JsonElement) =
    path.Split '.' |> Array.fold (fun (part: JsonElement) name -> part.GetProperty name) json

let private items path json = List.ofSeq ((at path json).EnumerateArray())
let private text path json = string (at path json)

let private stepsOf (name: string) =
    let states = Dictionary<string, JsonElement>()

    [
        for line in TraceReader.lines (Encoding.UTF8.GetString(Harness.followed Tables.folder name)) do
            if line.Op <> "Start" then
                { Op = line.Op; Json = line.Json; Before = states[line.At] }

            states[line.At] <- at "after" line.Json
    ]

let private steps =
    lazy
        [
            for name, _, _ in Harness.defaultRuns do
                yield! stepsOf name
        ]

let private receives kind step = step.Op = "Receive" && text "argument.k" step.Json = kind
let private sends kind step = items "out" step.Json |> List.exists (fun packet -> text "k" packet = kind)
let private has list kind step = items list step.Json |> List.exists (fun event -> string event[0] = kind)
let private votes state = items "suspicions" state |> List.sumBy (fun each -> each[2].GetInt32())
let private isConfirmed step = votes (at "after" step.Json) > votes step.Before
let private changes field step = text field step.Before <> text $"after.{field}" step.Json

/// Whether a record went from Down to Alive under the same generation.
let private isRevived step =
    (at "mem" step.Before).EnumerateObject()
    |> Seq.exists (fun old ->
        match (at "after.mem" step.Json).TryGetProperty old.Name with
        | true, now ->
            string old.Value[2] = "down"
            && string now[2] = "alive"
            && string now[0] = string old.Value[0]
        | _ -> false)

let private wanted: (string * (Step -> bool)) list =
    [
        "R14.2 a confirmation by another member", (fun step -> step.Op = "Receive" && isConfirmed step)
        "R14.2 a confirmation by a failed probe", (fun step -> step.Op = "Probe" && isConfirmed step)
        "R14.2 a suspicion that is extended", (fun step -> step.Op = "Expire" && sends "ping" step)
        "R14.2 a suspicion that expires", (fun step -> step.Op = "Expire" && has "notes" "down" step)
        "R14.1 a probe that fails by a Nack",
        (fun step -> receives "nack" step && has "changes" "suspected" step)
        "R14.4 a host that runs late", (fun step -> step.Op = "Health")
        "R14.7 a roll call that no member answers",
        (fun step -> step.Op = "Probe" && not (items "argument.silent" step.Json).IsEmpty)
        "R14.7 a roll call that an answer ends", (fun step -> receives "ack" step && changes "round" step)
        "R14.10 a roll call that a ping does not end",
        (fun step -> receives "ping" step && text "round" step.Before <> "0" && not (changes "round" step))
        "R14.10 a roll call that lasts for the longest time",
        (fun step ->
            step.Op = "Probe"
            && text "round" step.Before = "24"
            && not (items "argument.silent" step.Json).IsEmpty)
        "R14.9 a Down that a contact keeps out of the backlog",
        (fun step ->
            text "contact" step.Before = "True" && has "notes" "down" step && not (changes "up" step))
        "R14.13 a watcher that asks helpers", (fun step -> step.Op = "SuspectCrash" && sends "pingreq" step)
        "R14.13 a watcher without a helper", (fun step -> step.Op = "SuspectCrash" && has "notes" "down" step)
        "R14.13 a helper that agrees", (fun step -> step.Op = "PortClosed" && has "notes" "down" step)
        "R14.12 a closed port that proves nothing",
        (fun step -> step.Op = "PortClosed" && not (changes "mem" step))
        "R8.8 an update that is passed on at once", (fun step -> step.Op = "PassOn" && sends "gossip" step)
        "R8.8 a shared item that is passed on at once", (fun step -> step.Op = "PassOn" && sends "items" step)
        "R13.3 a member that refutes its Down",
        (fun step -> receives "turnundead" step && has "changes" "selfrefuted" step)
        "R13.3 a Down that a refutation replaces", isRevived
        "R16.1 a Down in our view alone that is forgotten",
        (fun step -> step.Op = "Forget" && changes "alone" step)
        "R16.3 a record that arrives by a sync",
        (fun step -> receives "syncrecords" step && changes "mem" step)
        "R16.3 a record that arrives by the reply of a sync",
        (fun step -> receives "syncreply" step && changes "mem" step)
        "R17.2 a shared item", receives "items"
    ]

let tests =
    testList
        "Traces of default members"
        [
            for subject, isShown in wanted do
                testCase $"{subject} is in a followed trace"
                <| fun () ->
                    Expect.exists
                        steps.Value
                        isShown
                        "Change a run of Harness.defaultRuns so that it happens."

            testCase "all runs but the one that forgets have a preset as it ships"
            <| fun () ->
                for name, _, scenario in Harness.defaultRuns do
                    let isPreset = List.contains scenario.Config [ SwimConfig.Lan(); SwimConfig.Local() ]
                    Expect.equal isPreset (name <> "local-forgotten") name

            testCase "R14.7 the rounds of a roll call are the probe periods of the shortest suspicion"
            <| fun () ->
                for config, rounds in [ SwimConfig.Lan(), 4; SwimConfig.Local(), 4; SwimConfig.Wan(), 6 ] do
                    Expect.equal (TraceExtras.settingsOf config).Value.Rounds rounds "rounds"

            testCase "a member that lacks a rule of the presets is refused by the name of the setting"
            <| fun () ->
                Expect.throwsC
                    (fun () -> TraceExtras.settingsOf { SwimConfig.Lan() with Syncs = false } |> ignore)
                    (fun error -> Expect.stringContains error.Message "Syncs off" "the setting")
        ]
