module Swim.Cli.Tests.KeysTests

open System.IO
open Expecto
open Swim.Cli.Tests.SwimProcess

/// The columns of the line about a key: its state, who accepts it, and who sends with it. Empty if there is no such line.
let private stateOf (agent: Agent) (id: string) : string list =
    (Tool.succeed $"keys list --agent {agent.Url}").Lines
    |> List.tryFind (fun line -> line.StartsWith id)
    |> Option.map (fun line ->
        line.Split("  ", System.StringSplitOptions.RemoveEmptyEntries)
        |> List.ofArray
        |> List.tail
        |> List.map _.Trim())
    |> Option.defaultValue []

/// The id at that place in what a step printed.
let private idIn (printed: Tool.Printed) (word: int) : string =
    printed.Output.Split([| ' '; ';'; '\n' |])[word]

/// The keys in a file. Each has its id behind it, as a comment.
let private keysIn (file: string) : string list =
    [
        for line in File.ReadAllLines file do
            match (line.Split('#')[0]).Trim() with
            | "" -> ()
            | key -> key
    ]

let tests =
    testList
        "keys"
        [
            long Tool.testInFolder "two agents get keys from keygen, and all steps of a rotation by hand"
            <| fun folder ->
                let key = (Tool.succeed "keygen").Lines |> List.exactlyOne
                let files = [ folder.File "first.keys"; folder.File "second.keys" ]
                files |> List.iter (fun file -> File.WriteAllText(file, key))
                // So long that it does not declare the second one down while that one is stopped.
                use first = new Agent($"suspect-to-down-after=60s --keys {files[0]}")
                use second = new Agent($"--join {first.EndPoint} --keys {files[1]}")
                let at = $"--agent {first.Url}"
                let everywhere state = [ state; "2 of 2"; "2 of 2" ]

                let old = (Tool.succeed $"keys list {at}").Lines[1].Split(' ')[0]

                eventually "both send with the first key" (fun () -> stateOf second old = everywhere "in use")

                // A member that cannot hear of the next key would be cut off.
                second.Run.Signal "STOP"
                let next = idIn (Tool.succeed $"keys install {at}") 1
                let early = Tool.run $"keys use {next} {at}"
                second.Run.Signal "CONT"
                Expect.equal early.Code 1 "refused"
                Expect.stringContains early.Error $"{next} cannot be used yet" "why"
                Expect.stringContains early.Error second.EndPoint "who would be cut off"

                eventually "both accept the next key" (fun () ->
                    stateOf first next = [ "installed"; "2 of 2"; "0 of 2" ])

                let inUse = Tool.run $"keys remove {old} {at}"
                Expect.stringContains inUse.Error $"{old} is in use" "it is no time to remove it"

                Tool.succeed $"keys use {next} {at}" |> ignore
                eventually "both send with the next key" (fun () -> stateOf second next = everywhere "in use")
                Tool.succeed $"keys remove {old} --agent {second.Url}" |> ignore
                eventually "no member accepts the old key" (fun () -> stateOf first old = [])

                let last = idIn (Tool.succeed $"keys rotate {at}") 7

                eventually "both have the last key alone" (fun () ->
                    stateOf first last = everywhere "in use" && stateOf first next = [])

                // They can join again after a restart.
                let keptIn file = keysIn file |> List.exactlyOne

                eventually "both files have one key" (fun () ->
                    files |> List.forall (fun file -> (keysIn file).Length = 1))

                Expect.equal (keptIn files[0]) (keptIn files[1]) "the same"
                Expect.notEqual (keptIn files[0]) key "and another one than at first"

                // What they say has ids, and never a key.
                for agent in [ first; second ] do
                    let said = String.concat "\n" (agent.Run.Lines @ agent.Run.Errors)

                    for secret in [ key; keptIn files[0] ] do
                        Expect.isFalse (said.Contains secret) "no key is printed"
        ]
